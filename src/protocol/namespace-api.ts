// The routes that read the namespace: nodes, directories, manifests, quotas, retention rules and locks.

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

/** Reads the state as of this log index. */
const at = v.optional(queryIndex);
/** `none` refuses a path through a symbolic link; otherwise all are followed. */
const links = { follow: v.exactOptional(v.literal('none')) };

export const nodeQuery = v.object({
  path: queryPath,
  at,
  follow: v.optional(v.picklist(['final-symlink', 'never', 'none']), 'final-symlink'),
  /** Fails with `changed` unless the last name is looked up in the directory with this inode number. */
  directory: v.optional(queryNumber),
});

export const nodeAnswer = v.object({
  index: logIndex,
  node: nodeInfo,
  /**
   * The storage class that a new file in this directory gets, such as `copies=3`, including inherited policies. Absent
   * for historical reads and for other nodes.
   */
  newFileClass: v.exactOptional(v.string()),
});
export type NodeAnswer = TypeOf<typeof nodeAnswer>;

export const inoPathQuery = v.object({
  ino: queryNumber,
  near: v.optional(queryPath, '/'),
  /** A version of the inode. If a restore of the cluster has lost it, the number may belong to another file now. */
  version: v.optional(queryIndex),
});

/** Both fields are absent if the inode has no name that the caller may know. */
export const inoPathAnswer = v.object({
  index: logIndex,
  path: v.exactOptional(v.string()),
  removed: v.exactOptional(v.literal(true)),
});
export type InoPathAnswer = TypeOf<typeof inoPathAnswer>;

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
  /** Reads this inode instead of the path, even if it was removed. Not with `at`. */
  ino: v.optional(queryNumber),
  version: v.optional(queryIndex),
  page: v.optional(queryNumber),
  pages: v.optional(queryNumber),
  /** The client can read small files from bundles. */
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
      /** The requested pages from `firstPage` on, as far as they exist. */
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
    v.regex(/^\d{1,16}(,\d{1,16})*$/, 'must be a comma-separated list of numbers'),
    v.transform((text) => text.split(',').map(Number)),
    v.maxLength(limits.listPageMax),
  ),
  inline: v.optional(v.picklist(['too'])),
});

/**
 * The manifests of as many requested files as fit, in order. Deleted files are omitted, and so are inline files unless
 * they were requested.
 */
export const manifestsAnswer = v.object({
  index: logIndex,
  files: v.array(
    v.object({
      ino,
      version: logIndex,
      storageClass: v.string(),
      pageCount: whole,
      entries: v.array(manifestEntry),
      /** The file's position in its bundle, which is its only entry. */
      bundled: v.exactOptional(v.object({ offset: whole, chunkBytes: whole, contentId })),
      /** The bytes of a file without chunks, in base64. */
      inline: v.exactOptional(v.string()),
    }),
  ),
  /** How many of the requested inodes were processed. */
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

/** Selects one path, or by default the whole tree. */
export const maybePathQuery = v.object({ path: v.optional(queryPath) });

export const quotasAnswer = v.object({
  index: logIndex,
  quotas: v.array(
    objectOf<QuotaUse>({ path: v.string(), version: logIndex, quota: treeQuota, bytes: whole, inodes: whole }),
  ),
});
export type QuotasAnswer = TypeOf<typeof quotasAnswer>;

/** With `plan`, the response says what would expire if `path` had this rule, or no rule. */
export const retentionsQuery = v.object({
  path: v.optional(queryPath),
  plan: v.optional(v.picklist(['yes'])),
  ageMs: v.optional(queryNumber),
  versions: v.optional(queryNumber),
});

export const retentionsAnswer = v.object({
  index: logIndex,
  /** For a plan that retains less than the current rule. Sent only to root. */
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
