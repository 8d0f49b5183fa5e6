import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterId, StateWorld } from '../../../test/meta/state-world.ts';
import { mustExist } from '../../base/assert.ts';
import { DecodeError } from '../../base/codec.ts';
import { hintOf, OffshoreError } from '../../base/errors.ts';
import { encodeCommand, encodeEntry } from '../../storage/meta/core/codec/command-codec.ts';
import { foundedFact } from '../../storage/meta/core/records/records-facts.ts';
import { MetaMachine } from '../../storage/meta/machine.ts';
import { withCure } from './cure.ts';

test('the hint for an empty data directory first warns that the tracker may be running on another machine', () => {
  const own = { id: 'tracker-2', data: '/srv' } as never;
  const wiped = hintOf(withCure(new OffshoreError('wiped-member'), own));
  assert.match(
    wiped ?? '',
    /^If tracker-2 is running on another machine, give this tracker a different name .*1\. Move \/srv aside/,
  );
  assert.match(
    hintOf(withCure(new OffshoreError('log-damaged'), own)) ?? '',
    /^If the other trackers have a leader, they have all the metadata\. 1\. Move.* with --recover\.$/,
  );
});

const hintFor = (error: unknown): string =>
  hintOf(withCure(error as Error, { id: 'tracker-2', data: '/srv' } as never)) ?? '';
const upgrade = /^Upgrade offshore on this machine.*Keep \/srv as it is/;

test('whatever a newer program adds to the log, the advice is to upgrade and keep the data', async () => {
  const world = await StateWorld.ready();
  const failureOf = (command: Uint8Array): Promise<unknown> => {
    const data = encodeEntry({ wallMs: 1 as never, clusterAge: 1 as never }, [command]);
    return world.machine.apply([{ index: (world.index + 1) as never, term: 1 as never, data }]).then(
      () => assert.unreachable('applied'),
      (error: unknown) => error,
    );
  };
  const [accessTag = 0] = encodeCommand({ kind: 'access', change: { kind: 'close-restored', keys: 'all' } });
  const batch = encodeCommand({ kind: 'batch', operation: '0f'.repeat(16) as never, user: 'ann', operations: [] });
  const level = encodeCommand({ kind: 'raise-level', level: 99 });
  const newer = {
    command: Uint8Array.of(250),
    'access change': Uint8Array.of(accessTag, 0, 250),
    operation: Uint8Array.of(...batch.subarray(0, -1), 1, 250, 0),
    field: Uint8Array.of(...batch, 1),
    setting: encodeCommand({
      kind: 'found',
      cluster: clusterId,
      level: 1,
      settings: [{ name: 'new', value: '1' }],
    } as never),
    level,
  };
  for (const [what, command] of Object.entries(newer)) assert.match(hintFor(await failureOf(command)), upgrade, what);
  assert.match(hintFor(await failureOf(level.subarray(0, 1))), 'Move /srv aside');
});

test('a state with a newer level or row format needs an upgrade, and a damaged one a replacement', async () => {
  const world = await StateWorld.ready();
  const founded = mustExist(world.machine.rows.get(foundedFact, 'only'), 'founded');
  const failureOf = (row: Uint8Array | undefined): Promise<unknown> =>
    MetaMachine.open({ group: 1, cacheBytes: 1 << 20 }, { kv: { get: () => row } } as never).catch(
      (error: unknown) => error,
    );
  const row = mustExist(foundedFact.encode(founded), 'a row');
  assert.match(hintFor(await failureOf(foundedFact.encode({ ...founded, level: 99 }))), upgrade);
  assert.match(hintFor(await failureOf(Uint8Array.of(99, ...row.subarray(1)))), upgrade);
  const cause = new DecodeError('unknown configuration version');
  assert.match(hintFor(new OffshoreError('state-damaged', {}, { cause })), upgrade);
  assert.match(hintFor(new OffshoreError('state-damaged', { reason: cause.message }, { cause })), 'Move /srv aside');
});

test.run();
