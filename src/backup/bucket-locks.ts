// The object lock of a bucket that holds a backup. A lock counts as extended only once the server has reported its new
// date, and a refusal never counts as the absence of a lock.

import { hash } from 'node:crypto';
import { isOffshoreError, messageOf, OffshoreError } from '../base/errors.ts';
import { day } from '../base/limits/measures.ts';
import type { Xml } from '../model/s3.ts';
import { readResponse, type RemoteBucket } from '../s3/client/remote-bucket.ts';
import { isRefusedWith } from '../s3/client/remote-error.ts';
import { childOf, textOf, toDocument } from '../s3/core/xml.ts';
import { withSecondRead } from './store/objects.ts';
import type { ObjectLocks } from './target.ts';

export function bucketLocks(bucket: RemoteBucket): ObjectLocks {
  const { prefix } = bucket.address;
  // Object lock requires versioning, which a key can detect without the right to read the bucket's settings.
  const hasVersions = (signal: AbortSignal): Promise<boolean> =>
    bucket.request({ method: 'GET', key: `${prefix}README` }, signal, (response) =>
      readResponse(response).then(() => (response.headers.get('x-amz-version-id') ?? 'null') !== 'null'),
    );
  return {
    async rule(signal) {
      let denial: unknown;
      const settings = await withSecondRead(() =>
        bucket.readXml({ query: { 'object-lock': '' } }, 'ObjectLockConfiguration', signal).catch((error: unknown) => {
          if (!isOffshoreError(error, 'remote-refused')) throw error;
          if (isRefusedWith(error, 403)) denial = error;
          return undefined;
        }),
      );
      if (settings === undefined && denial !== undefined && (await hasVersions(signal))) throw denial;
      if (textOf(settings, 'ObjectLockEnabled') !== 'Enabled') return undefined;
      const rule = childOf(childOf(settings, 'Rule'), 'DefaultRetention');
      const days = Number(textOf(rule, 'Days') ?? 0) + 365 * Number(textOf(rule, 'Years') ?? 0);
      if (days > 0) return { mode: textOf(rule, 'Mode') ?? '', periodMs: days * day };
      throw new OffshoreError('remote-refused', {}, { message: 'The bucket has no default retention period' });
    },

    async extend(name, { mode, untilMs }, signal) {
      const request = { key: prefix + name, query: { retention: '' } };
      const until = new Date(untilMs).toISOString().replace(/\.\d+/, '');
      let [found, reason] = [undefined as Xml | undefined, ''];
      const noteRefusal = (error: unknown): undefined => {
        if (!isOffshoreError(error, 'remote-refused')) throw error;
        reason ||= `: ${messageOf(error)}`;
      };
      // A server also refuses to shorten a lock, or to weaken its mode.
      for (let attempt = 0; attempt < 2; attempt += 1) {
        const body = toDocument([
          'Retention',
          [
            ['Mode', textOf(found, 'Mode') === 'COMPLIANCE' ? 'COMPLIANCE' : mode],
            ['RetainUntilDate', until],
          ],
        ]);
        const headers = { 'content-md5': hash('md5', body, 'base64') };
        await bucket.read({ method: 'PUT', ...request, headers, body: [Buffer.from(body)] }, signal).catch(noteRefusal);
        found = await bucket.readXml(request, 'Retention', signal).catch(noteRefusal);
        if (Date.parse(textOf(found, 'RetainUntilDate') ?? '') >= Date.parse(until)) return;
      }
      throw new OffshoreError('remote-refused', {}, { message: `The lock of ${name} was not extended${reason}` });
    },
  };
}
