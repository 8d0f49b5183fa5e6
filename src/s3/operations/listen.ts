// ListenBucketNotification, MinIO's extension behind `mc watch`: a response that never ends, with a line for each event.

import type { LogIndex } from '../../base/ids.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import { matchesEvent } from '../../model/bucket-event.ts';
import { s3EventsAnswer, type S3EventsAnswer } from '../../protocol/webhook-api.ts';
import { authorize } from '../authorized-request.ts';
import type { S3Call } from '../call.ts';
import { S3Error } from '../core/errors.ts';
import { isSupportedEvent, supportedEventsText, toEventRecord } from '../core/notifications.ts';

export async function listenToBucket(call: S3Call): Promise<HttpReply> {
  const {
    request: { bucket, query, parameters },
    signal,
  } = call;
  const [prefix = '', suffix = ''] = [query.get('prefix'), query.get('suffix')];
  // `mc watch` also subscribes to reads by default, so unsupported events cannot be refused one by one.
  const events = parameters.flatMap(([name, value]) => (name === 'events' && isSupportedEvent(value) ? [value] : []));
  if (events.length === 0) throw new S3Error('InvalidArgument', supportedEventsText);

  // Each poll is authorized again, so that a changed policy or key ends the response.
  const poll = async (after: LogIndex | undefined): Promise<S3EventsAnswer> => {
    const releases: (() => void)[] = [];
    try {
      const access = { prefix, right: 'list', need: 'list', action: 'ListBucket' } as const;
      const { client, state } = await authorize({ ...call, atEnd: (release) => releases.push(release) }, access);
      if (after !== undefined)
        return await client.files.trackerClient.read('s3Events', { bucket, prefix, after }, s3EventsAnswer, signal);
      // Only a tracker knows whether a grant covers the prefix, and a refusal must come before the status.
      await client.listKeys({ bucket, prefix, delimiter: '/', limit: 1 }, signal);
      return { index: state.place.index as LogIndex, events: [] };
    } finally {
      for (const release of releases) release();
    }
  };
  async function* lines(first: S3EventsAnswer): AsyncGenerator<Uint8Array, void, undefined> {
    for (let page = first; ; page = await poll(page.index)) {
      const records = page.events
        .filter((event) => matchesEvent({ events, prefix, suffix }, event))
        .map((event) => [toEventRecord(event, 'Config', 'plain')]);
      yield encodeUtf8(
        (records.length === 0 ? [null] : records).map((Records) => `${JSON.stringify({ Records })}\n`).join(''),
      );
    }
  }
  return {
    status: 200,
    headers: { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' },
    body: lines(await poll(undefined)),
  };
}
