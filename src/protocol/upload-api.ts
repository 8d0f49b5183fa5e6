// The route with which a client checks, before it sends a large file, whether the upload can succeed.

import * as v from 'valibot';
import { outcome } from './batch-api.ts';
import { expect, links, parents } from './operation-api.ts';
import type { TypeOf } from './schema/typed.ts';
import { className, path, whole } from './schema/values.ts';

export const checkUploadRequest = v.object({ path, parents, expect, ...links, storageClass: className });
export type CheckUploadRequest = TypeOf<typeof checkUploadRequest>;

/** The quota with the least space left. `fileBytesMax` includes the length of the file that would be replaced. */
const uploadQuota = v.object({ tree: v.string(), bytes: whole, fileBytesMax: whole });

export const checkUploadAnswer = v.object({
  /** The outcome that publishing an empty file there would currently have. */
  outcome,
  /** Absent without a quota, and when the outcome is an error. */
  quota: v.exactOptional(uploadQuota),
  /**
   * How many new bytes the seeders could store after discarding history. Absent until all seeders have reported to the
   * leader.
   */
  roomBytes: v.exactOptional(whole),
});
export type CheckUploadAnswer = TypeOf<typeof checkUploadAnswer>;
