// The routes that read the namespace: nodes, directories, where the bytes of files are, and what bounds trees.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import type { LockHolder } from '../model/lock.ts';
import type { DirectoryEntry } from '../model/node-info.ts';
import type { RetentionRule, Retentions } from '../model/retention.ts';
import type { QuotaUse } from '../model/tree-quota.ts';
import { historyLoss } from './history-api.ts';
import { bundleChunk, manifestEntry, nodeInfo, retention, treeQuota } from './schema/node-info.ts';
import { queryHex, queryIndex, queryNumber, queryPath } from './schema/query.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { contentId, finite, ino, logIndex, whole } from './schema/values.ts';

/** As it was then. */
const at = v.optional(queryIndex);
/** `none` refuses a path through a symbolic link; otherwise all are followed. */
const links = { follow: v.exactOptional(v.literal('none')) };

export const nodeQuery = v.object({
  path: queryPath,
  at,
  follow: v.optional(v.picklist(['final-symlink', 'never', 'none']), 'final-symlink'),
});

export const nodeAnswer = v.object({
  index: logIndex,
  node: nodeInfo,
  /** `copies=3`: what a file made in this directory gets, inherited policies included. Only present directories have it. */
  newFileClass: v.exactOptional(v.string()),
});
export type NodeAnswer = TypeOf<typeof nodeAnswer>;

export const listQuery = v.object({
  path: queryPath,
  at,
  ...links,
  after: v.optional(v.string()),
  limit: v.optional(queryNumber),
  prefix: v.optional(v.string()),
});

export const listAnswer = v.object({
  index: logIndex,
  directory: nodeInfo,
  entries: v.array(objectOf<DirectoryEntry>({ name: v.string(), node: nodeInfo })),
  /** Name to pass as `after` for the next page; absent at the end. */
  next: v.exactOptional(v.string()),
});
export type ListAnswer = TypeOf<typeof listAnswer>;

export const manifestQuery = v.object({
  path: queryPath,
  at,
  ...links,
  version: v.optional(queryIndex),
  page: v.optional(queryNumber),
  pages: v.optional(queryNumber),
  /** The client reads small files out of chunks that they share. */
  bundled: v.optional(v.picklist(['too'])),
});

export const manifestAnswer = v.object({
  index: logIndex,
  node: nodeInfo,
  content: v.variant('kind', [
    v.object({ kind: v.literal('inline'), base64: v.string() }),
    v.object({
      kind: v.literal('chunked'),
      chunkBytes: v.pipe(whole, v.minValue(1)),
      storageClass: v.string(),
      pageCount: whole,
      firstPage: whole,
      /** From `firstPage` on, as many pages as were asked for and are there. */
      pages: v.array(v.array(manifestEntry)),
    }),
    v.object({
      kind: v.literal('bundled'),
      chunkBytes: v.pipe(whole, v.minValue(1)),
      storageClass: v.string(),
      bundle: bundleChunk,
      offset: whole,
    }),
  ]),
});
export type ManifestAnswer = TypeOf<typeof manifestAnswer>;

export const manifestsQuery = v.object({
  inos: v.pipe(
    v.string(),
    v.regex(/^\d{1,16}(,\d{1,16})*$/, 'is numbers with commas between them'),
    v.transform((text) => text.split(',').map(Number)),
    v.maxLength(limits.listPageMax),
  ),
  inline: v.optional(v.picklist(['too'])),
});

/** Of as many of the files asked about as fit, in their order. Those that are gone are left out, and those without chunks unless they were asked for. */
export const manifestsAnswer = v.object({
  index: logIndex,
  files: v.array(
    v.object({
      ino,
      version: logIndex,
      storageClass: v.string(),
      pageCount: whole,
      entries: v.array(manifestEntry),
      /** Its place in the chunk that it shares with others, which is its only entry. */
      bundled: v.exactOptional(v.object({ offset: whole, chunkBytes: whole, contentId })),
      /** The bytes of a file without chunks, in base64. */
      inline: v.exactOptional(v.string()),
    }),
  ),
  /** How many of the inodes asked about were dealt with. */
  done: whole,
});
export type ManifestsAnswer = TypeOf<typeof manifestsAnswer>;

export const contentsQuery = v.object({ prefix: queryHex });

export const contentsAnswer = v.object({
  index: logIndex,
  matches: v.array(v.object({ contentId, path: v.string(), node: nodeInfo })),
});
export type ContentsAnswer = TypeOf<typeof contentsAnswer>;

export const usageQuery = v.object({ path: queryPath });

export const usageAnswer = v.object({ index: logIndex, bytes: whole, inodes: whole });
export type UsageAnswer = TypeOf<typeof usageAnswer>;

/** Of the whole tree, or of one path. */
export const maybePathQuery = v.object({ path: v.optional(queryPath) });

export const quotasAnswer = v.object({
  index: logIndex,
  quotas: v.array(
    objectOf<QuotaUse>({ path: v.string(), version: logIndex, quota: treeQuota, bytes: whole, inodes: whole }),
  ),
});
export type QuotasAnswer = TypeOf<typeof quotasAnswer>;

/** With `plan`, the answer says what would expire if `path` had this rule, or none. */
export const retentionsQuery = v.object({
  path: v.optional(queryPath),
  plan: v.optional(v.picklist(['yes'])),
  ageMs: v.optional(queryNumber),
  versions: v.optional(queryNumber),
});

export const retentionsAnswer = v.object({
  index: logIndex,
  /** Of a plan that keeps less than before; only root is told. */
  expires: v.exactOptional(historyLoss),
  retentions: objectOf<Retentions>({
    usual: v.object({ ageMs: whole, versions: whole }),
    rules: v.array(objectOf<RetentionRule>({ path: v.string(), version: logIndex, retention })),
  }),
});
export type RetentionsAnswer = TypeOf<typeof retentionsAnswer>;

export const locksAnswer = v.object({
  index: logIndex,
  locks: v.array(
    objectOf<LockHolder>({
      path: v.string(),
      user: v.string(),
      mode: v.picklist(['exclusive', 'shared']),
      taken: logIndex,
      leftMs: finite,
    }),
  ),
});
export type LocksAnswer = TypeOf<typeof locksAnswer>;
