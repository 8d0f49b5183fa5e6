// A request to one seeder from the leader, or from a tracker on behalf of an old client. It is not retried.

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { headerNames, jsonType } from '../../protocol/headers.ts';
import { encodeJson } from '../../protocol/json-body.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Answer, Send } from '../../protocol/send.ts';
import type { SeederInfo } from '../../model/layout.ts';
import { mustSucceed, sendWithin } from '../../rpc/send-within.ts';
import type { TrackerRaft } from './tracker-raft.ts';

export interface SeederRequestDeps {
  readonly raft: Pick<TrackerRaft, 'status'>;
  readonly send: Send;
  readonly clock: Clock;
}

export interface SeederJsonRequest {
  readonly route: 'bundle' | 'convertChunk' | 'readParts' | 'wake';
  readonly body: object;
  readonly timeoutMs: number;
  readonly headers?: Readonly<Record<string, string>>;
}

export function postToSeeder(
  seeder: SeederInfo,
  { route, body, timeoutMs, headers }: SeederJsonRequest,
  deps: SeederRequestDeps,
  signal: AbortSignal,
): Promise<Answer> {
  const request = {
    method: 'POST',
    path: pathTo(route),
    headers: { [headerNames.contentType]: jsonType, ...headers },
    body: [encodeJson(body)],
    timeoutMs,
  } as const;
  return sendToSeeder(seeder, request, deps, signal);
}

export async function sendToSeeder(
  seeder: SeederInfo,
  { timeoutMs, ...request }: Omit<Parameters<Send>[0], 'to'> & { readonly timeoutMs: number },
  deps: SeederRequestDeps,
  signal: AbortSignal,
): Promise<Answer> {
  const { cluster } = deps.raft.status();
  if (cluster === undefined) throw new OffshoreError('starting');
  const message = { ...request, to: seeder.url, headers: { ...request.headers, [headerNames.cluster]: cluster } };
  return mustSucceed(await sendWithin(message, timeoutMs, deps, signal), seeder.name);
}

/**
 * Headers for storing chunks as an upload does, with a layout read at `stamp`. `everywhere`: every seeder of the
 * partition must store them.
 */
export function chunkWriteHeaders({
  layout,
  stamp,
  reach,
}: {
  readonly layout: number;
  readonly stamp: number;
  readonly reach: 'everywhere' | undefined;
}): Readonly<Record<string, string>> {
  return {
    [headerNames.purpose]: 'upkeep',
    [headerNames.layout]: String(layout),
    [headerNames.stamp]: String(stamp),
    ...(reach === undefined ? {} : { [headerNames.reach]: reach }),
  };
}
