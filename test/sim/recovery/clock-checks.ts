// Wrong clocks, and what they must not do.

import { assert, mustExist } from '../../../src/base/assert.ts';
import { ignoreOffshoreError } from '../../../src/base/errors.ts';
import type { WallMillis } from '../../../src/base/ids.ts';
import { day, hour } from '../../../src/base/limits/measures.ts';
import { randomInt } from '../../../src/base/rng.ts';
import type { RemoteFiles } from '../../../src/client/remote-files.ts';
import type { OperationId } from '../../../src/model/operation.ts';
import { toAttribute, s3Attributes } from '../../../src/model/s3.ts';
import { Proposer } from '../../../src/roles/tracker/proposer.ts';
import { metaMachine } from '../../../src/roles/tracker/tracker-raft.ts';
import { setExtendedOperation } from '../../../src/s3/core/changes.ts';
import { readXml } from '../../../src/s3/read-xml.ts';
import { changeTable } from '../../../src/storage/meta/core/records/records-change.ts';
import { fileOf } from '../../support/fake-client.ts';
import type { Fault } from '../faults.ts';
import { firstWallMs, type World } from '../world.ts';
import type { WrittenFile } from './writer.ts';

const { signal } = new AbortController();

export const wrongClock: Fault = {
  name: 'wrong-clock',
  strike: (world, rng) => {
    const shiftMs = world.links.pick([-firstWallMs, -3 * hour, 3 * day, 10 * day, 400 * day]);
    const trackers = rng() < 0.4 ? world.trackers : [world.links.pick(world.trackers)];
    for (const tracker of trackers) tracker.setClock(shiftMs);
    world.later(randomInt(rng, 500, 8000), () => {
      for (const tracker of trackers) tracker.setClock(0);
    });
    return true;
  },
};

export async function checkHistoryOrder(world: World): Promise<void> {
  const { raft } = mustExist(world.trackers.find(({ leads }) => leads)?.tracker, 'a tracker leads');
  const changes = await metaMachine(raft).queries.pinned((view) => view.scan(changeTable, {}, 100_000));
  const early = changes.find(({ row }, at) => row.wallMs < (changes[at - 1]?.row.wallMs ?? 0));
  assert(
    changes.length > 0 && early === undefined,
    `time never runs backwards: a change has the time ${early?.row.wallMs}`,
  );
}

export async function checkPast(files: RemoteFiles, written: readonly WrittenFile[]): Promise<void> {
  for (const { path, begunMs } of written.filter((_, at) => at % 4 === 0)) {
    const wallMs = Math.floor(firstWallMs + begunMs - 1) as WallMillis;
    const found = await files
      .asOf({ kind: 'time', wallMs }, signal)
      .then((past) => past.stat(path, 'never', signal))
      .catch(ignoreOffshoreError);
    assert(found === undefined, `the past has no later file: ${path} is found before it was written`);
  }
}

/** Creates a bucket whose objects expire after a day, and returns the path of one. The cluster must be closed. */
export async function addExpiringObject(files: RemoteFiles, world: World): Promise<string> {
  const { tracker, process } = mustExist(
    world.trackers.find(({ leads }) => leads),
    'a tracker leads',
  );
  const proposer = new Proposer({ raft: mustExist(tracker, 'it runs').raft, clock: mustExist(process, 'it runs') });
  await files.upload(fileOf(new Uint8Array(10)), '/s3/logs/today', { parents: 'make', signal });
  const authority = mustExist(world.credentials, 'the cluster is closed').authorityKey;
  await proposer.one({ kind: 'access', change: { kind: 'keep-s3-key', authority, sealed: '00' } }, signal);
  const rule = '<L><Rule><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule></L>';
  const record = JSON.stringify({ lifecycle: readXml(Buffer.from(rule), 'L') });
  const by = { kind: 's3', id: '', as: 'upkeep' } as const;
  const operations = [setExtendedOperation('/s3/logs', toAttribute(s3Attributes.bucket, record))];
  await proposer.one({ kind: 'batch', operation: '1'.repeat(32) as OperationId, user: 'root', operations, by }, signal);
  return '/s3/logs/today';
}
