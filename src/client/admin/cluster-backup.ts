// A backup of the trackers' state, streamed from one of them: a follower where there is one, so that the leader is left to its work.
// All pages come from the same held state; when its tracker goes, the backup fails and is begun anew by whoever wants it.

import { concatBytes } from '../../base/bytes.ts';
import { fromBase64 } from '../../base/base64.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { LogIndex, NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Sha256 } from '../../model/chunk.ts';
import { BackupWriter } from '../../protocol/backup-file.ts';
import { headerNames, jsonType } from '../../protocol/headers.ts';
import { encodeJson } from '../../protocol/json-body.ts';
import { backupStart } from '../../protocol/backup-api.ts';
import { pathTo, type RouteName } from '../../protocol/routes.ts';
import type { Schema, TypeOf } from '../../protocol/schema/typed.ts';
import type { Answer, Message, Send } from '../../protocol/send.ts';
import { type ClusterStatus, clusterStatus, type TrackerStatus } from '../../protocol/status-api.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import type { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { mustSucceed, sendWithin } from '../../rpc/send-within.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface BackupDeps {
  readonly trackers: TrackerClient;
  readonly identity: ClusterIdentity;
  readonly send: Send;
  readonly clock: Clock;
  readonly sha256: Sha256;
}

/** Bytes for the file, in order, with where they are from. */
export interface BackupPiece {
  readonly tracker: NodeName;
  readonly index: LogIndex;
  readonly bytes: Uint8Array;
}

export async function* backUp(deps: BackupDeps, signal: AbortSignal): AsyncGenerator<BackupPiece, void, undefined> {
  const { tracker, start } = await pinAtTracker({ route: 'beginBackup', body: {}, schema: backupStart }, deps, signal);
  const piece = (bytes: Uint8Array): BackupPiece => ({ tracker: tracker.name, index: start.index, bytes });
  const header = fromBase64(start.header);
  if (header === undefined) throw new OffshoreError('bad-answer', { node: tracker.name });
  try {
    const writer = new BackupWriter(deps);
    yield piece(concatBytes([writer.begin(), ...writer.frame(header)]));
    for (let after: string | undefined; ;) {
      const answer = await ask({ to: tracker.url, method: 'GET', path: pathTo('backupPage', { id: start.id }, { after }), headers: {}, body: [] }, deps, signal);
      after = answer.headers[headerNames.next];
      if (after === undefined) break;
      yield piece(concatBytes(writer.frame(concatBytes(answer.body))));
    }
    yield piece(concatBytes(writer.end()));
  } finally {
    // Its lease would end it too.
    await postToTracker(tracker.url, 'endBackup', { id: start.id }, deps, new AbortController().signal).catch(() => undefined);
  }
}

/** Followers that are up to date first, the leader last. */
function inOrder({ trackers }: ClusterStatus): readonly TrackerStatus[] {
  const rank = ({ role }: TrackerStatus): number => (role === 'follower' ? 0 : role === 'leader' ? 1 : 2);
  return trackers.filter((each) => each.role !== 'unreachable' && each.state !== 'differs').sort((left, right) => rank(left) - rank(right) || (left.lag ?? 0) - (right.lag ?? 0));
}

export async function pinAtTracker<Of extends Schema>(request: { readonly route: RouteName; readonly body: object; readonly schema: Of }, deps: BackupDeps, signal: AbortSignal): Promise<{ readonly tracker: TrackerStatus; readonly start: TypeOf<Of> }> {
  const candidates = inOrder(await deps.trackers.read('status', {}, clusterStatus, signal, 'lead'));
  let failure: unknown = new OffshoreError('no-leader');
  for (const tracker of candidates) {
    try {
      const answer = await postToTracker(tracker.url, request.route, request.body, deps, signal);
      return { tracker, start: mustParse(answer, request.schema, tracker.name) };
    } catch (error) {
      if (signal.aborted || !isOffshoreError(error)) throw error;
      failure = error;
    }
  }
  throw failure;
}

export function postToTracker(to: string, route: RouteName, body: object, deps: BackupDeps, signal: AbortSignal): Promise<Answer> {
  return ask({ to, method: 'POST', path: pathTo(route), headers: { [headerNames.contentType]: jsonType }, body: [encodeJson(body)] }, deps, signal);
}

async function ask(message: Message, deps: BackupDeps, signal: AbortSignal): Promise<Answer> {
  const answer = await sendWithin({ ...message, headers: { ...deps.identity.headers(), ...message.headers } }, limits.requestTimeoutMs, deps, signal);
  deps.identity.check(answer, message.to);
  return mustSucceed(answer, message.to);
}
