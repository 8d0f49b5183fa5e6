// Queued proposals are appended to the log as a batch, but each succeeds or fails independently.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../base/errors.ts';
import type { LogIndex, NodeId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { encodeConfChange } from '../core/conf-change-codec.ts';
import { ProposalDropped } from '../core/errors.ts';
import { Proposals, type ProposalKind } from './proposals.ts';
import { Proposer, type ProposerDeps } from './proposer.ts';

/** A proposer with a fake Raft core, which accepts up to `bytesMax` per call and records each batch. */
class World {
  readonly groups: number[][] = [];
  readonly proposals = new Proposals<string>();
  readonly proposer: Proposer<string>;
  #lastIndex = 10;

  constructor(bytesMax = Infinity) {
    const take = (sizes: readonly number[]): void => {
      if (sizes.reduce((sum, size) => sum + size, 0) > bytesMax) throw new ProposalDropped();
      this.groups.push([...sizes]);
      this.#lastIndex += sizes.length;
    };
    const core = {
      proposeAll: (data: readonly Uint8Array[]) => take(data.map(({ length }) => length)),
      proposeConfChange: () => take([0]),
      basicStatus: () => ({ lastIndex: this.#lastIndex, term: 3, role: 'leader', leadTransferee: 0 }),
    } as unknown as ProposerDeps<string>['core'];
    this.proposer = new Proposer({
      self: 1 as NodeId,
      core,
      proposals: this.proposals,
    } as unknown as ProposerDeps<string>);
  }

  add(length: number, kind: ProposalKind = 'data'): Promise<unknown> {
    const data =
      kind === 'data'
        ? new Uint8Array(length)
        : encodeConfChange({ kind: 'conf-change-v2', transition: 'auto', changes: [], context: new Uint8Array(0) });
    return this.proposals.add(kind, data, new AbortController().signal).catch((error: unknown) => error);
  }

  apply(index: number): void {
    this.proposals.applied(
      { index: index as LogIndex, term: 3 as never },
      { kind: 'command', result: `entry ${index}` },
    );
  }
}

test('queued proposals are appended as one batch, and each gets the result of its own entry', async () => {
  const world = new World();
  const results = [1, 2, 3].map((length) => world.add(length));

  world.proposer.proposeQueued();
  for (const index of [11, 12, 13]) world.apply(index);

  assert.equal(world.groups, [[1, 2, 3]]);
  assert.equal(
    await Promise.all(results),
    [11, 12, 13].map((index) => ({ index, term: 3, result: `entry ${index}` })),
  );
});

test('a proposal that the core drops does not fail the others', async () => {
  const world = new World(10);
  const results = [4, 11, 5].map((length) => world.add(length));

  world.proposer.proposeQueued();
  for (const index of [11, 12]) world.apply(index);

  const [before, refused, after] = await Promise.all(results);
  assert.equal(
    [before, after],
    [11, 12].map((index) => ({ index, term: 3, result: `entry ${index}` })),
  );
  assert.ok(isOffshoreError(refused, 'overloaded'));
});

test('a batch fits in one message, and a membership change is appended alone', () => {
  const world = new World();
  const half = limits.messageBytesMax / 2;
  for (const length of [half, half, 1]) void world.add(length);
  void world.add(0, 'membership');
  void world.add(2);

  world.proposer.proposeQueued();

  assert.equal(world.groups, [[half, half], [1], [0], [2]]);
});

test.run();
