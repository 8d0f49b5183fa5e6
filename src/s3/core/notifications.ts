// Parses the notification rules of a bucket, and writes events in the format of S3, with the fields that MinIO adds.

import { fromBinary } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import {
  type BucketEvent,
  bucketEventNames,
  type EventFilter,
  matchesEventName,
  webhookArn,
} from '../../model/bucket-event.ts';
import type { Pairs, Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import { encode } from './request.ts';
import { childOf, childrenOf, formatIsoTime, textOf, textsOf } from './xml.ts';

export interface NotificationRule extends EventFilter {
  readonly id: string;
  /** Empty if the ARN does not name a webhook. */
  readonly webhook: string;
}

/** Never throws, because a bucket's owner can store anything. */
export function notificationRulesOf(configuration: Xml | undefined): readonly NotificationRule[] {
  return childrenOf(configuration, 'QueueConfiguration')
    .slice(0, limits.notificationRulesMax)
    .map((rule) => {
      const filters = new Map(filterRulesOf(rule));
      return {
        id: (textOf(rule, 'Id') ?? '').slice(0, 255),
        webhook: /^arn:\w+:sqs:[\w.-]*:([\w-]+):webhook$/.exec(textOf(rule, 'Queue') ?? '')?.[1] ?? '',
        events: textsOf(rule, 'Event'),
        prefix: filters.get('prefix') ?? '',
        suffix: filters.get('suffix') ?? '',
      };
    });
}

/** Throws `InvalidArgument` for a rule that would have no effect. */
export function checkNotifications(configuration: Xml, webhooks: readonly string[]): void {
  const invalid = (message: string): S3Error => new S3Error('InvalidArgument', message);
  if (childrenOf(configuration).length > limits.notificationRulesMax)
    throw invalid(`A bucket cannot have more than ${limits.notificationRulesMax} notification rules`);
  for (const rule of childrenOf(configuration)) {
    const names = filterRulesOf(rule)
      .map(([name]) => name)
      .sort()
      .join();
    if (!['', 'prefix', 'suffix', 'prefix,suffix'].includes(names))
      throw invalid('A filter can have only one prefix and one suffix');
  }
  for (const { webhook, events } of notificationRulesOf(configuration)) {
    if (!webhooks.includes(webhook))
      throw invalid(
        `The queue must be ${webhookArn('NAME')}, for a webhook that root has added with: offshore webhook add NAME URL`,
      );
    const unknown =
      events.length === 0 ? 'A rule without an event' : events.find((pattern) => !isSupportedEvent(pattern));
    if (unknown !== undefined) throw invalid(`${unknown} is not supported. ${supportedEventsText}`);
  }
}

export const supportedEventsText =
  'The events must be s3:ObjectCreated or s3:ObjectRemoved (with mc: --event put,delete)';

export function isSupportedEvent(pattern: string): boolean {
  return bucketEventNames.some((name) => matchesEventName(pattern, name));
}

/** Webhooks get URL-encoded keys, as from AWS. Listeners get plain keys, as from MinIO, because `mc` does not decode them. */
export function toEventRecord(
  { name, bucket, region, owner, key, index, wallMs, user, versionId, object, requestId = '' }: BucketEvent,
  ruleId: string,
  keys: 'encoded' | 'plain',
): object {
  const headers = Object.fromEntries(object?.headers.map(toMinioHeader) ?? []);
  return {
    eventVersion: '2.0',
    eventSource: 'minio:s3',
    awsRegion: region,
    eventTime: formatIsoTime(wallMs),
    eventName: name,
    userIdentity: { principalId: user },
    // The log has no addresses, but strict parsers require one.
    requestParameters: { principalId: user, region, sourceIPAddress: '0.0.0.0' },
    responseElements: { 'x-amz-request-id': requestId, 'x-amz-id-2': '' },
    s3: {
      s3SchemaVersion: '1.0',
      configurationId: ruleId,
      bucket: { name: bucket, ownerIdentity: { principalId: owner }, arn: `arn:aws:s3:::${bucket}` },
      object: {
        key: keys === 'plain' ? key : encode(key).replaceAll('%20', '+'),
        ...(object && {
          size: object.bytes,
          eTag: object.etag,
          contentType: headers['content-type'],
          userMetadata: headers,
        }),
        versionId,
        sequencer: index.toString(16).toUpperCase().padStart(16, '0'),
      },
    },
  };
}

/** MinIO capitalizes the names of user metadata, and decodes the values. */
export function toMinioHeader([name, value]: Pairs[number]): Pairs[number] {
  return [
    name.startsWith('x-amz-meta-') ? name.replace(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase()) : name,
    decodeUtf8(fromBinary(value)) ?? value,
  ];
}

function filterRulesOf(rule: Xml): Pairs {
  return childrenOf(childOf(childOf(rule, 'Filter'), 'S3Key')).map((each) => [
    textOf(each, 'Name')?.toLowerCase() || '?',
    textOf(each, 'Value') ?? '',
  ]);
}
