// One key of an import's destination: reads its versions, and writes versions with their original dates, by the same
// transactions as the S3 role. A transaction is refused if a program has written the key meanwhile.

import { createHash } from 'node:crypto';
import { mustExist } from '../../base/assert.ts';
import { toBase64 } from '../../base/base64.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { randomId } from '../../base/random-id.ts';
import type { UploadSource } from '../../client/remote-files.ts';
import { inMemory } from '../../client/write/joined-source.ts';
import type { FileContent, Outcome } from '../../model/operation.ts';
import { attributeText, isLocked, parseLock, s3Attributes, toAttribute } from '../../model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../protocol/s3-api.ts';
import { conflicts } from '../authorized-request.ts';
import { readResponse } from '../client/remote-bucket.ts';
import type { RemoteVersion } from '../client/remote-listing.ts';
import { objectMode } from '../core/acl.ts';
import {
  createDirectories,
  deleteKey,
  deleteVersion,
  type KeyChange,
  type NewObject,
  publishObjectOperation,
  updateRecord,
  writeMarker,
  writeObject,
} from '../core/changes.ts';
import { bytesOf, type KeyState, keyStateOf, type ObjectVersion } from '../core/key-state.ts';
import { isFolderMarker, locateObject, pathIn, versionsDirectoryNames } from '../core/keys.ts';
import { mustHaveLock } from '../core/lock-rules.ts';
import { versionIdOf, versionNamePattern } from '../core/versions.ts';
import { recordFor } from '../operations/store.ts';
import { importError, type ImportJob } from './import-job.ts';
import { type SourceObject, withSourceObject } from './source-object.ts';

export class LocalKey {
  /** The first reason why tags or a lock of a version may be missing. */
  gap: OffshoreError | undefined;
  readonly #job: ImportJob;
  readonly #key: string;
  #state: Promise<KeyState & { readonly storageClass: string }> | undefined;

  constructor(job: ImportJob, key: string) {
    this.#job = job;
    this.#key = key;
  }

  /** Newest first. */
  async versions(): Promise<readonly ObjectVersion[]> {
    const { current, older } = await this.#read();
    const versions = current === undefined ? [] : [current];
    if (this.#job.versions === 'current') return versions;
    if (older.length < 2) return [...versions, ...older];
    const directory = pathIn(this.#job.bucket, versionsDirectoryNames(this.#key));
    for await (const { name, node } of this.#job.client.files.list(directory, this.#job.signal, undefined, 'none'))
      if (versionNamePattern.test(name))
        versions.push({ name, node, path: `${directory}/${name}`, record: objectRecordOf(node) ?? {} });
    return versions;
  }

  /** Makes it the newest version, or an older one with the given name. */
  async copy(version: RemoteVersion, olderName?: string): Promise<void> {
    const {
      client: { files },
      bucket,
      owner: { uid },
      signal,
      operationId,
      rng,
      listener,
    } = this.#job;
    const withDate = (change: KeyChange): KeyChange => ({
      ...change,
      operations: change.operations.map((each) =>
        each.kind === 'publish'
          ? { ...each, attributes: { ...each.attributes, uid, mtimeMs: version.modifiedMs as WallMillis } }
          : each,
      ),
    });
    const write = (object: NewObject): Promise<Outcome> =>
      this.#commit((state) => {
        if (olderName !== undefined) return withDate(insertVersion(state, olderName, object));
        const versioned = this.#job.versions === 'all' ? withVersioningEnabled(state) : state;
        return withDate(
          version.isDeleteMarker ? deleteKey(versioned, randomId(rng)) : writeObject(versioned, object, randomId(rng)),
        );
      });
    const empty: NewObject = {
      content: { kind: 'inline', bytes: emptyBytes },
      record: {},
      mode: objectMode(),
      lock: undefined,
      uid,
    };
    if (version.isDeleteMarker) return void (await write(empty));
    await withSourceObject(
      this.#job,
      'GET',
      { remote: version, local: undefined },
      async ({ record, lock, gap, body }) => {
        this.gap ??= gap;
        const { storageClass, place } = await this.#read();
        if (lock !== undefined && isLocked(parseLock(lock), this.#job.clock.wallMs())) mustHaveLock({ place });
        const whole = version.bytes <= limits.wholeBodyBytesMax ? await readResponse({ body }) : undefined;
        if (isFolderMarker(this.#key)) {
          if (whole === undefined || whole.length > limits.inlineBytesMax)
            throw importError('A key that ends with a slash cannot hold more than 1 KiB', 'file-too-large');
          return this.#commit((state) =>
            writeMarker(state, { ...record, body: toBase64(whole), writtenMs: version.modifiedMs }),
          );
        }
        const source: UploadSource =
          whole === undefined ? { kind: 'stream', stream: body, bytes: version.bytes } : inMemory(whole);
        const publish = async (content: FileContent) =>
          write({ ...empty, content, lock, record: (await recordFor(content, record, files)).record });
        return files.upload(source, pathIn(bucket, locateObject(this.#key, place.way).names), {
          signal,
          operationId,
          storageClass,
          publish,
        });
      },
    );
    listener.onProgress(version.bytes);
  }

  async update(version: ObjectVersion, { record, lock }: SourceObject): Promise<void> {
    const isSameLock = lock === attributeText(version.node, s3Attributes.lock) || version.node.kind !== 'file';
    const attribute = lock === undefined ? { name: s3Attributes.lock } : toAttribute(s3Attributes.lock, lock);
    await this.#commit((state) => updateRecord(state, version, record, isSameLock ? [] : [attribute]));
  }

  /** Without `--versions`, this is a plain S3 delete, which leaves a marker in a versioned bucket. */
  async delete({ name }: ObjectVersion): Promise<void> {
    const id = this.#job.versions === 'all' && !isFolderMarker(this.#key) ? versionIdOf(name) : undefined;
    if (id !== undefined) this.#state = undefined;
    await this.#commit(
      (state) => (id === undefined ? deleteKey(state, randomId(this.#job.rng)) : deleteVersion(state, id)),
      id,
    );
  }

  async hasBytes(version: ObjectVersion, body: SourceObject['body']): Promise<boolean> {
    const { client, signal } = this.#job;
    const own =
      version.node.kind === 'file'
        ? (await client.files.open(version.path, signal, 'none')).read({ start: 0, end: bytesOf(version) }, { signal })
        : [Buffer.from(version.record.body ?? '', 'base64')];
    const digests = await Promise.all(
      [own, body].map(async (parts) => {
        const hash = createHash('sha256');
        for await (const part of parts) hash.update(part);
        return hash.digest('hex');
      }),
    );
    return digests[0] === digests[1];
  }

  #read(version?: string): Promise<KeyState & { readonly storageClass: string }> {
    const [{ client, bucket, signal }, key] = [this.#job, this.#key];
    this.#state ??= client.lookUp({ bucket, key, version, denials: 'obeyed' }, signal).then((place) => ({
      ...keyStateOf({ bucket, key, place, settings: bucketRecordOf(place.bucket) }, objectRecordOf),
      storageClass: place.storageClass,
    }));
    return this.#state;
  }

  /** Other keys of the import may create the same directories first. Returns a failed outcome only for `reupload`. */
  async #commit(plan: (state: KeyState) => KeyChange, version?: string): Promise<Outcome> {
    const { client, signal, operationId } = this.#job;
    const newestOf = ({ current, older }: KeyState): number | undefined => (current ?? older[0])?.node.version;
    const expected = newestOf(await this.#read(version));
    for (let attempt = 1; ; attempt += 1) {
      const state = await this.#read(version);
      if (newestOf(state) !== expected && !isFolderMarker(this.#key))
        throw importError('It was written in this cluster during the import, and was left as it is');
      const { operations, isPartial } = plan(state);
      if (operations.length === 0) return { ok: true, index: state.place.index as LogIndex };
      const outcome = mustExist(
        (await client.files.run([{ kind: 'together', operations }], { signal, operationId }))[0],
        'an operation has an outcome',
      );
      if (!outcome.ok && outcome.code === 'reupload') return outcome;
      this.#state = undefined;
      if (outcome.ok && !isPartial) return outcome;
      if (!outcome.ok && (!conflicts.includes(outcome.code) || attempt >= limits.s3AttemptsMax))
        throw new OffshoreError(outcome.code, outcome.details);
    }
  }
}

/** While versioning is suspended, each new version would replace the one before. */
function withVersioningEnabled(state: KeyState): KeyState {
  return {
    ...state,
    settings: { ...state.settings, versioning: { since: 0, ...state.settings.versioning, status: 'Enabled' } },
  };
}

function insertVersion(state: KeyState, name: string, object: NewObject): KeyChange {
  const names = versionsDirectoryNames(state.key);
  const parents = createDirectories(state, names, state.place.olderWay);
  return parents.isPartial
    ? parents
    : { operations: [...parents.operations, publishObjectOperation(pathIn(state.bucket, [...names, name]), object)] };
}
