// Completes an edit without the trackers: the lease holder takes the stored version, and commits it with its other
// changes (docs/decisions/0174).

import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { contentIdOf, holesOf } from '../../model/manifest.ts';
import type { StoredContent } from '../../model/stored-version.ts';
import { chunkCount } from '../core/chunk-plan.ts';
import type { QueueVersion } from '../remote-files.ts';
import type { DraftBody } from './draft-body.ts';
import type { PublishedEdit } from './edit-publisher.ts';
import type { EditContext } from './file-base.ts';

/** Further pages would have to be staged at the trackers first. */
export function fitsOnePage({ bytes, base }: DraftBody): boolean {
  return bytes > limits.inlineBytesMax && chunkCount(bytes, base.chunkBytes) <= limits.pageEntriesMax;
}

/** The body must already have stored its writes. Undefined if the lease holder did not take the version. */
export async function handOver(
  { path, ino, body }: { readonly path: string; readonly ino: Ino; readonly body: DraftBody },
  queue: QueueVersion,
  context: EditContext,
  signal: AbortSignal,
): Promise<PublishedEdit | undefined> {
  const { base, bytes } = body;
  const { chunkBytes, storageClass } = base;
  const chunks = await body.chunks();
  const entries = await chunks.entries(bytes, signal);
  if (context.clock.wallMs() - chunks.startedMs > limits.handOverAgeMsMax) return undefined;
  if (!(await base.wasLiveAt(chunks.startedMs, path, signal))) return undefined;
  const contentId = contentIdOf({ bytes, chunkBytes, entries }, context.sha256);
  const metadata = { bytes, chunkBytes, storageClass };
  const { stamp } = chunks.grant;
  const content: StoredContent = {
    kind: 'chunked',
    ...metadata,
    contentId,
    pages: [{ kind: 'carried', entries }],
    stamp,
  };
  const version = await queue(
    { content, manifest: { ...metadata, entries, knownMs: context.clock.wallMs() } },
    base.expect,
  );
  if (version === undefined) return undefined;
  const reach = chunks.reach ?? context.trackerReach();
  return {
    receipt: {
      path,
      bytes,
      contentId,
      index: version,
      ...reach,
      ...holesOf(entries),
      bytesShared: Math.max(0, bytes - chunks.bytesSent),
    },
    base: base.after({ version, ino }, bytes, { kind: 'chunked', entries }),
  };
}
