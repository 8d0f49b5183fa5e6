// The route that tells a client, before it sends a large file, whether the upload can succeed.

import * as v from 'valibot';
import { outcome } from './batch-api.ts';
import { expect, links, parents } from './operation-api.ts';
import type { TypeOf } from './schema/typed.ts';
import { className, path, whole } from './schema/values.ts';

export const checkUploadRequest = v.object({ path, parents, expect, ...links, storageClass: className });
export type CheckUploadRequest = TypeOf<typeof checkUploadRequest>;

/** The quota that leaves the least room. `fileBytesMax` includes the length of the file that would be replaced. */
const uploadQuota = v.object({ tree: v.string(), bytes: whole, fileBytesMax: whole });

export const checkUploadAnswer = v.object({
  /** What publishing an empty file there would do now. */
  outcome,
  /** Absent without a quota, and when the outcome is a refusal. */
  quota: v.exactOptional(uploadQuota),
  /** New bytes that the seeders could take, after history has given way. Absent while the leader has not heard all of them. */
  roomBytes: v.exactOptional(whole),
});
export type CheckUploadAnswer = TypeOf<typeof checkUploadAnswer>;
