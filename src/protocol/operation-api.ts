// The wire form of namespace operations. Types and bounds are validated here; the state machine validates names, paths
// and preconditions.

import * as v from 'valibot';
import type { WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type {
  AttributeChange,
  BundleChunk,
  Expect,
  ExtendedChange,
  FileContent,
  NodeVersion,
  PublishedPage,
  JournalOperation,
  SingleOperation,
} from '../model/operation.ts';
import type { WriteBackInfo, JournaledFile } from '../model/tree-lease.ts';
import { changeName, manifestEntryOf, retention, treeQuota } from './schema/node-info.ts';
import { type KindsOf, kindsOf, typedAs, objectOf } from './schema/typed.ts';
import { chunkId, contentId, hex, ino, logIndex, pageId, path, text, whole } from './schema/values.ts';

/** `FileContent` with inline bytes in base64. */
export type WireFileContent =
  | Exclude<FileContent, { kind: 'inline' }>
  | { readonly kind: 'inline'; readonly base64: string; readonly storageClass?: string };
type Publish = Extract<SingleOperation, { kind: 'publish' }>;
export type WireSingleOperation =
  | Exclude<SingleOperation, { kind: 'publish' | 'journal' | 'copy-node' }>
  | Omit<Extract<SingleOperation, { kind: 'copy-node' }>, 'restored'>
  | (Omit<Publish, 'content'> & { readonly content: WireFileContent })
  | (Omit<JournalOperation, 'record'> & { readonly base64: string });
export type WireOperation =
  | WireSingleOperation
  | {
      readonly kind: 'together';
      readonly operations: readonly WireSingleOperation[];
      readonly done?: readonly WriteBackInfo[];
    };

const chunkBytes = v.pipe(whole, v.minValue(1), v.maxValue(limits.chunkBytesMax));
const time = typedAs<WallMillis>(v.pipe(v.number(), v.safeInteger()));
const owner = v.pipe(whole, v.maxValue(0xffff_ffff));
const mode = v.pipe(whole, v.maxValue(0o7777));
/** 32 random hex digits that the client generates. */
const randomId = hex(32);

export const parents = v.picklist(['must-exist', 'make']);
const replace = v.picklist(['allowed', 'never']);
const follow = v.picklist(['final-symlink', 'never', 'none']);
export const links = { follow: v.exactOptional(v.literal('none')) };
export const expect = v.exactOptional(
  kindsOf<Expect>({ absent: {}, version: { version: logIndex, ino: v.exactOptional(ino) } }),
);

const attributes = objectOf<AttributeChange>({
  mode: v.exactOptional(mode),
  uid: v.exactOptional(owner),
  gid: v.exactOptional(owner),
  mtimeMs: v.exactOptional(time),
});
const extendedValue = v.exactOptional(v.pipe(text, v.maxLength(2 * limits.extendedBytesMax)));

const entries = v.pipe(v.array(manifestEntryOf(chunkBytes)), v.minLength(1), v.maxLength(limits.pageEntriesMax));

const content = kindsOf<WireFileContent>({
  inline: {
    base64: v.pipe(v.string(), v.maxLength(2 * limits.loggedBodyBytesMax)),
    storageClass: v.exactOptional(text),
  },
  chunked: {
    bytes: whole,
    chunkBytes,
    storageClass: text,
    contentId,
    stamp: logIndex,
    upload: v.exactOptional(randomId),
    pages: v.pipe(
      v.array(kindsOf<PublishedPage>({ carried: { entries }, staged: { page: pageId } })),
      v.maxLength(limits.filePagesMax),
    ),
  },
  bundled: {
    bytes: whole,
    chunkBytes,
    storageClass: text,
    contentId,
    stamp: logIndex,
    bundle: objectOf<BundleChunk>({ chunk: chunkId, bytes: chunkBytes }),
    offset: whole,
  },
});

const singles: KindsOf<WireSingleOperation> = {
  'make-directory': {
    path,
    mode,
    parents,
    inherit: v.exactOptional(v.literal('group')),
    implied: v.exactOptional(v.literal(true)),
    ...links,
  },
  publish: {
    path,
    content,
    attributes,
    parents,
    expect,
    ...links,
    extended: v.exactOptional(v.array(objectOf<ExtendedChange>({ name: text, value: extendedValue }))),
  },
  'open-upload': { upload: randomId },
  stage: { upload: randomId, storageClass: text, entries, stamp: logIndex },
  'close-upload': { upload: randomId },
  rename: { from: path, to: path, replace: v.picklist(['allowed', 'never', 'exchange']), expect, ...links },
  copy: { from: path, to: path, replace, ...links },
  link: { from: path, to: path, replace, ...links },
  symlink: { path, target: path, ...links },
  remove: { path, what: v.picklist(['file', 'empty-directory', 'tree']), expect, ...links },
  'set-attributes': { path, change: attributes, follow, expect },
  'set-policy': { path, storageClass: v.exactOptional(text), ...links },
  'set-quota': { path, quota: v.exactOptional(treeQuota), expect, ...links },
  'set-retention': { path, retention: v.exactOptional(retention), expect, ...links },
  'set-extended': { path, name: text, value: extendedValue, follow, expect },
  'take-lock': { path, owner: randomId, mode: v.picklist(['exclusive', 'shared']) },
  'drop-lock': { path, owner: randomId },
  'edit-lock': {
    path,
    step: v.variant('kind', [
      v.object({
        kind: v.literal('take'),
        token: randomId,
        mode: v.picklist(['exclusive', 'shared']),
        depth: v.picklist(['itself', 'tree']),
        lastsMs: whole,
        note: text,
      }),
      v.object({ kind: v.literal('drop'), token: randomId }),
      v.object({ kind: v.literal('break') }),
      v.object({ kind: v.literal('heed'), change: v.picklist(['node', 'name']), tokens: v.array(randomId) }),
    ]),
  },
  'take-lease': { path, quota: v.exactOptional(v.literal('enforced')) },
  'renew-lease': { top: ino, granted: logIndex, after: v.exactOptional(ino) },
  'drop-lease': { top: ino },
  journal: {
    top: ino,
    granted: logIndex,
    file: v.exactOptional(objectOf<JournaledFile>({ path, ino, version: logIndex })),
    witnessed: v.exactOptional(v.literal(true)),
    base64: v.pipe(v.string(), v.maxLength(4 * Math.ceil(limits.journalRecordBytesMax / 3))),
  },
  'take-back': { change: changeName, conflicts: v.picklist(['refuse', 'overrule']) },
  'copy-node': {
    source: objectOf<NodeVersion>({ ino, version: logIndex, until: v.exactOptional(changeName) }),
    into: v.exactOptional(v.object({ directory: ino, name: text })),
    times: v.picklist(['kept', 'now']),
    link: v.exactOptional(v.literal(true)),
  },
  attach: { ino, path, replace, ...links },
  'make-snapshot': { name: text, at: v.exactOptional(logIndex) },
  'drop-snapshot': { name: text },
};

export const singleOperation = kindsOf<WireSingleOperation>(singles);

export const wireOperation = kindsOf<WireOperation>({
  ...singles,
  together: {
    operations: v.pipe(v.array(singleOperation), v.minLength(1), v.maxLength(limits.togetherOperationsMax)),
    done: v.exactOptional(
      v.pipe(
        v.array(objectOf<WriteBackInfo>({ wallMs: time, ino: v.exactOptional(ino) })),
        v.maxLength(limits.togetherOperationsMax),
      ),
    ),
  },
});
