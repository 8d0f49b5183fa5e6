// The routes for bucket notifications: root's list of webhooks, and the events of a bucket for a listener.

import * as v from 'valibot';
import type { LogIndex } from '../base/ids.ts';
import { type BucketEvent, bucketEventNames } from '../model/bucket-event.ts';
import { targetName } from './backup-target-api.ts';
import { s3KeysQuery } from './s3-api.ts';
import { queryNumber } from './schema/query.ts';
import type { TypeOf } from './schema/typed.ts';
import { finite, logIndex, printable, webUrl, whole } from './schema/values.ts';

/** Stored in the vault. */
const webhookEndpoint = v.object({
  url: v.pipe(webUrl, v.regex(/^https?:\/\/[^/@]+(?:\/|$)/i, 'cannot contain a user or password; use --token')),
  /** The Authorization header. A single word is sent as a bearer token. */
  token: v.exactOptional(v.pipe(printable(4096), v.regex(/^[ -~]+$/, 'must consist of ASCII characters'))),
});
export type WebhookEndpoint = TypeOf<typeof webhookEndpoint>;

/** Without `endpoint`, removes the webhook and its queue. */
export const setWebhookRequest = v.object({ name: targetName, endpoint: v.exactOptional(webhookEndpoint) });
export type SetWebhookRequest = TypeOf<typeof setWebhookRequest>;

/** Only root gets `url` and `failure`. */
export const webhooksAnswer = v.object({
  webhooks: v.array(
    v.object({
      name: v.string(),
      queued: whole,
      dropped: whole,
      url: v.optional(v.string()),
      failure: v.optional(v.string()),
    }),
  ),
});
export type WebhookInfo = TypeOf<typeof webhooksAnswer>['webhooks'][number];

export const s3EventsQuery = v.object({ ...v.pick(s3KeysQuery, ['bucket', 'prefix']).entries, after: queryNumber });

export const s3EventsAnswer = v.object({
  index: logIndex,
  events: v.array(
    v.object({
      name: v.picklist(bucketEventNames),
      bucket: v.string(),
      region: v.string(),
      owner: v.string(),
      key: v.string(),
      index: whole,
      wallMs: finite,
      user: v.string(),
      requestId: v.exactOptional(v.string()),
      versionId: v.exactOptional(v.string()),
      object: v.exactOptional(
        v.object({ bytes: whole, etag: v.string(), headers: v.array(v.tuple([v.string(), v.string()])) }),
      ),
    }),
  ),
});
export type S3EventsAnswer = { readonly index: LogIndex; readonly events: readonly BucketEvent[] };
