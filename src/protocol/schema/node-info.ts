// The schemas of namespace nodes and file chunks in responses.

import * as v from 'valibot';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import { grantEffects } from '../../model/grant.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { ChangeName, NodeInfo } from '../../model/node-info.ts';
import type { BundleChunk } from '../../model/operation.ts';
import type { Retention } from '../../model/retention.ts';
import type { TreeQuota } from '../../model/tree-quota.ts';
import { kindsOf, objectOf } from './typed.ts';
import { chunkId, contentId, ino, logIndex, wallMs, whole } from './values.ts';

export const changeName = objectOf<ChangeName>({ index: logIndex, position: whole });

export const treeQuota = objectOf<TreeQuota>({ bytes: v.exactOptional(whole), inodes: v.exactOptional(whole) });

export const retention = objectOf<Retention>({ ageMs: v.exactOptional(whole), versions: v.exactOptional(whole) });

export const nodeKind = v.picklist(['file', 'directory', 'symlink']);

export const nodeInfo = objectOf<NodeInfo>({
  ino,
  kind: nodeKind,
  version: logIndex,
  bytes: whole,
  holeBytes: v.exactOptional(whole),
  mode: whole,
  uid: whole,
  gid: whole,
  mtimeMs: wallMs,
  ctimeMs: wallMs,
  movedMs: v.exactOptional(wallMs),
  links: whole,
  contentId: v.exactOptional(contentId),
  storageClass: v.exactOptional(v.string()),
  target: v.exactOptional(v.string()),
  children: v.exactOptional(whole),
  treeBytes: v.exactOptional(whole),
  treeInodes: v.exactOptional(whole),
  quota: v.exactOptional(treeQuota),
  retention: v.exactOptional(retention),
  extended: v.exactOptional(v.array(objectOf<ExtendedAttribute>({ name: v.string(), value: v.string() }))),
  until: v.exactOptional(changeName),
  grant: v.exactOptional(v.picklist(grantEffects)),
});

export const bundleChunk = objectOf<BundleChunk>({ chunk: chunkId, bytes: v.pipe(whole, v.minValue(1)) });

export const manifestEntryOf = (bytes: v.GenericSchema<number>) =>
  kindsOf<ManifestEntry>({ chunk: { chunk: chunkId, bytes }, hole: { bytes } });
export const manifestEntry = manifestEntryOf(v.pipe(whole, v.minValue(1)));
