// PUT. The bytes are stored first; then one transaction checks locks and conditions and publishes them.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { inMemory } from '../client/write/joined-source.ts';
import { checkedBody } from '../http/body-checksums.ts';
import type { HttpReply } from '../http/reply.ts';
import { readWholeBody } from '../http/request.ts';
import { checkUploadHeaders } from '../http/upload-headers.ts';
import type { Expect, FileContent, GroupedOperation, Outcome } from '../model/operation.ts';
import { OwnCloudChecksums, hasChecksums } from './checksums.ts';
import { type DavCall, mustRetry, mustSucceed } from './dav-call.ts';
import { DavError } from './dav-error.ts';
import { requestedMtime } from './properties.ts';

export async function put(call: DavCall): Promise<HttpReply> {
  const {
    request,
    deps: { files, recent },
  } = call;
  const { header, signal } = request;
  if (header('content-range') !== undefined) throw new DavError(400, 'Partial PUT (Content-Range) is not supported');
  checkUploadHeaders(header);
  const [mtimeMs, checked] = [requestedMtime(request), checkedBody(header, request.body)];
  let target = await call.find();
  const { path } = target;
  if (target.node?.kind === 'directory') throw new DavError(405, 'Cannot overwrite a directory with a file');
  let conditionResources = await call.checkPreconditions(target);
  const length = Number(header('content-length') ?? Number.NaN);
  const isSmall = length <= limits.wholeBodyBytesMax;
  if (!isSmall) await mustBeUnlocked(call, path);
  const checksums = checked.hasChecksum || hasChecksums(target.node) ? new OwnCloudChecksums() : undefined;
  // Finder announces the length of its chunked bodies, and behind some proxies they arrive empty.
  const expectedLength = header('x-expected-entity-length');
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    let bytes = 0;
    for await (const part of checked.body) {
      bytes += part.length;
      checksums?.add(part);
      yield part;
    }
    if (Number(expectedLength ?? bytes) !== bytes)
      throw new DavError(400, 'The length of the body does not match X-Expected-Entity-Length');
  }
  const publish = async (content: FileContent): Promise<Outcome> => {
    const sums = checksums?.toAttribute(
      content.kind === 'inline' ? await files.contents.idOf(content.bytes) : content.contentId,
    );
    for (let tries = 1; ; tries += 1) {
      const { node } = target;
      const expect: Expect =
        node === undefined ? { kind: 'absent' } : { kind: 'version', version: node.version, ino: node.ino };
      const file: GroupedOperation = {
        kind: 'publish',
        path,
        content,
        attributes: mtimeMs === undefined ? {} : { mtimeMs },
        parents: 'must-exist',
        ...(call.isConditional ? { expect } : {}),
        ...(sums === undefined ? {} : { extended: [sums] }),
      };
      // Explorer and Finder write an empty file first.
      const outcome = await call.run(
        [
          ...(await call.versionGuards(conditionResources)),
          call.checkLocks(path, node === undefined ? 'name' : 'node'),
          file,
        ],
        recent.operationId((node?.bytes ?? 0) === 0 ? 'add' : 'separate', path),
      );
      if (outcome.ok || outcome.code === 'reupload') return outcome;
      // A property change also creates a version, but keeps the entity tag.
      if (!mustRetry(outcome, tries)) mustSucceed(outcome);
      target = await call.find();
      conditionResources = await call.checkPreconditions(target);
    }
  };
  const bytes = [length, Number(expectedLength)].find((each) => Number.isSafeInteger(each) && each >= 0);
  const source = isSmall
    ? inMemory(await readWholeBody({ header, body: body() }, length))
    : ({ kind: 'stream', stream: body(), bytes } as const);
  const { contentId } = await files
    .upload(source, path, { signal, publish, precheck: 'all' })
    .catch((error: unknown) => {
      const isMissing = isOffshoreError(error, 'not-a-directory') || isOffshoreError(error, 'not-found');
      throw isMissing ? new DavError(409, 'The parent directory does not exist') : error;
    });
  recent.recordWrite(path);
  return {
    status: target.node === undefined ? 201 : 204,
    headers: { etag: `"${contentId.slice(0, 32)}"`, 'x-oc-mtime': mtimeMs === undefined ? undefined : 'accepted' },
  };
}

/** Fails early, so that a client does not send gigabytes for a locked file. */
async function mustBeUnlocked(call: DavCall, path: string): Promise<void> {
  const locks = (await call.relatedLocks(path)).filter((lock) => lock.path === path && lock.leftMs > 0);
  if (locks.length > 0 && !locks.some((lock) => call.owns(lock))) throw new OffshoreError('locked', { path });
}
