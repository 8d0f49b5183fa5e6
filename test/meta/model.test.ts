// Every operation against a tree of plain objects, in batches of one entry each, through sessions that forget and restarts. At the end the
// rows are counted again, and say for every entry what the tree was.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import type { Ino, LogIndex, SessionId } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { FileContent, Operation, Outcome } from '../../src/model/operation.ts';
import type { SessionMark } from '../../src/storage/meta/core/command.ts';
import { utf8 } from '../../src/storage/meta/core/records/key.ts';
import { NamespaceModel } from '../contract/namespace-model.ts';
import { plain } from '../support/arbitraries.ts';
import { runs, sequence } from '../support/properties.ts';
import { type Claim, claim, operation, toSend } from './client-operations.ts';
import { audit } from './state-audit.ts';
import { StateRows } from './state-rows.ts';
import { StateWorld } from './state-world.ts';
import { treeOf } from './tree-lines.ts';

type Step =
  | { readonly kind: 'batch'; readonly operations: readonly (readonly [Operation, Claim])[]; readonly session: 'used' | 'none' }
  /** An answer was lost: the client asks again what it asked so many batches ago. */
  | { readonly kind: 'again'; readonly back: number }
  /** The session is not used for a day; `restart`: the tracker is. */
  | { readonly kind: 'expire' | 'restart' };

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 12, arbitrary: plain<StepOf<'batch'>>({ kind: fc.constant('batch'), operations: sequence(fc.tuple(operation, claim), 6), session: fc.constantFrom('used', 'none') }) },
  { weight: 3, arbitrary: plain<StepOf<'again'>>({ kind: fc.constant('again'), back: fc.nat(6) }) },
  { weight: 1, arbitrary: fc.constantFrom<Step>({ kind: 'expire' }, { kind: 'restart' }) },
);
type StepOf<Kind> = Extract<Step, { readonly kind: Kind }>;


interface Sent {
  readonly operations: readonly Operation[];
  readonly mark: SessionMark;
  readonly outcomes: readonly Outcome[];
}

test('any sequence of batches does what the model does, once, and history keeps every tree there was', async () => {
  await fc.assert(fc.asyncProperty(sequence(step, 40), async (steps) => {
    const world = await StateWorld.ready(1);
    const model = new NamespaceModel();
    const trees = new Map<number, readonly string[]>();
    const files = new Map<string, { readonly ino: Ino; readonly version: LogIndex; readonly content: FileContent }>();
    let session: SessionId | undefined;
    let [sequenceNumber, sent]: [number, Sent[]] = [1, []];
    const run: { readonly [Kind in Step['kind']]: (each: StepOf<Kind>) => Promise<void> } = {
      batch: async (each) => {
        if (each.session === 'used') session ??= await world.session();
        const [stamp, index] = [world.index, world.index + 1];
        // What a claim is about may change within the batch, so each operation is made for the tree that it will meet.
        const operations: Operation[] = [];
        const expected = each.operations.map(([wanted, claimed]) => {
          operations.push(toSend(wanted, claimed, { model, stamp }));
          return model.perform(mustExist(operations.at(-1), 'just made'), index);
        });
        const mark = each.session === 'used' && session !== undefined ? { id: session, firstSequence: sequenceNumber, firstUnacked: Math.max(1, sequenceNumber - 12) } : undefined;
        const outcomes = await world.run(operations, mark);
        assert.equal(outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.code)), expected, JSON.stringify(operations));
        outcomes.forEach((outcome, at) => {
          const done = mustExist(operations[at], 'one outcome an operation');
          // Any of them may have written any file once more.
          if (outcome.ok && done.kind === 'together') for (const [name, file] of files) if (file.version === outcome.index) files.delete(name);
          if (!outcome.ok || outcome.ino === undefined || outcome.version === undefined) return;
          const { ino, version } = outcome;
          if (done.kind === 'publish') files.set(`${ino} ${version}`, { ino, version, content: done.content });
          else if (done.kind === 'copy') files.delete(`${ino} ${version}`);
        });
        if (mark !== undefined) sent.push({ operations, mark, outcomes });
        sequenceNumber += operations.length;
      },
      again: async ({ back }) => {
        const earlier = sent.at(-1 - back);
        if (earlier === undefined) return;
        const acked = mustExist(sent.at(-1), 'there is one').mark.firstUnacked;
        const outcomes = await world.run(earlier.operations, earlier.mark);
        const known = (at: number): boolean => earlier.mark.id === session && earlier.mark.firstSequence + at >= acked;
        outcomes.forEach((outcome, at) => (known(at) ? assert.equal(outcome, earlier.outcomes[at]) : assert.is(outcome.ok || outcome.code, 'outcome-unknown')));
      },
      expire: async () => {
        if (session === undefined) return;
        world.age += limits.sessionAgeMsMax;
        assert.equal(await world.command({ kind: 'expire-sessions', sessions: [session] }), { kind: 'counted', accepted: 1, skipped: 0 });
        session = undefined;
      },
      restart: () => world.restart(),
    };
    for (const each of steps) {
      await run[each.kind](each as never);
      trees.set(world.index, model.dump());
    }
    const { queries } = world.machine;
    assert.equal(await treeOf(queries), model.dump());
    const rows = await StateRows.of(world.machine);
    assert.equal(audit(rows), []);
    for (const [index, tree] of trees) assert.equal(rows.treeAt(index), tree, `tree at ${index}`);
    // Each takes a hundred questions: a few of the trees, other ones in each run.
    for (const [index, tree] of [...trees].filter((_, i) => i % 9 === steps.length % 9)) assert.equal(await treeOf(queries, index as LogIndex), tree, `answers about ${index}`);
    for (const file of files.values()) await assertReadable(world, file);
  }), runs(50));
});

/** A reader goes on with the version it began, unless it was replaced in the entry that made it. */
async function assertReadable(world: StateWorld, { ino, version, content }: { readonly ino: Ino; readonly version: LogIndex; readonly content: FileContent }): Promise<void> {
  const { body, node } = await world.machine.queries.manifest({ kind: 'ino', ino }, { fromPage: 0, pages: 1, version });
  assert.is(node.version, version);
  if (content.kind === 'inline' && body.kind === 'inline') assert.equal(body.bytes, content.bytes);
  else assert.is(node.contentId, content.kind === 'chunked' ? content.contentId : undefined);
}

test('names that are not ASCII keep their order and their text', async () => {
  const world = await StateWorld.ready(1);
  const names = ['é', 'z', 'a', '漢', '😀', 'ß', '\u007f', '～'];
  for (const each of names) await world.put(`/${each}`, '');
  const listed = (await world.machine.queries.list('/', { limit: 100 })).entries.map((entry) => entry.name);
  assert.equal(listed, [...names].sort((left, right) => (utf8(left) < utf8(right) ? -1 : 1)));
});

test.run();
