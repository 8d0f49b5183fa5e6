// The model of the namespace against the real state machine: what one answers, the other must explain, and nothing else.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../../src/base/errors.ts';
import { inlineFile, StateWorld } from '../../meta/state-world.ts';
import { namespaceModel, toListOutput, toNamespaceOutput, toStatOutput } from './namespace.ts';
import type { NamespaceInput, NamespaceOutput } from './namespace-rules.ts';
import '../../support/properties.ts';

const name = fc.constantFrom('a', 'b', 'c');
const path = fc.oneof(
  { weight: 60, arbitrary: fc.array(name, { minLength: 1, maxLength: 4 }).map((names) => `/${names.join('/')}`) },
  { weight: 2, arbitrary: fc.constant('/') },
  { weight: 1, arbitrary: fc.constantFrom('a', '/a/', '/a/../b', `/${'n'.repeat(256)}`, '/é') },
);
const parents = fc.constantFrom('must-exist' as const, 'make' as const);
const replace = fc.constantFrom('allowed' as const, 'never' as const);
const expect = fc.option(fc.constant({ expect: { kind: 'absent' as const } }), { nil: {}, freq: 8 });

const input: fc.Arbitrary<NamespaceInput> = fc.oneof(
  fc.record({ kind: fc.constant('make-directory' as const), path, mode: fc.constant(0o755), parents }),
  fc.tuple(path, fc.constantFrom('', 'x', 'y'), parents, expect).map(([file, text, above, condition]) => ({ ...inlineFile(file, text), parents: above, ...condition })),
  fc.tuple(fc.record({ kind: fc.constant('rename' as const), from: path, to: path, replace }), expect).map(([rename, condition]) => ({ ...rename, ...condition })),
  fc.tuple(fc.record({ kind: fc.constant('remove' as const), path, what: fc.constantFrom('file' as const, 'empty-directory' as const, 'tree' as const) }), expect)
    .map(([remove, condition]) => ({ ...remove, ...condition })),
  fc.record({ kind: fc.constantFrom('stat' as const, 'list' as const), path }),
);

async function answer(world: StateWorld, each: NamespaceInput): Promise<NamespaceOutput> {
  try {
    switch (each.kind) {
      case 'stat': return toStatOutput(await world.machine.queries.stat(each.path, 'never'));
      case 'list': return toListOutput((await world.machine.queries.list(each.path, { limit: 100 })).entries);
      default: return toNamespaceOutput(await world.do(each));
    }
  } catch (error) {
    if (isOffshoreError(error)) return { ok: false, code: error.code };
    throw error;
  }
}

/** Answers that the state machine did not give. */
function wrongAnswers(right: NamespaceOutput): readonly NamespaceOutput[] {
  if (!right.ok) return [{ ok: true }, { ok: false, code: right.code === 'exists' ? 'not-found' : 'exists' }];
  const wrong: NamespaceOutput[] = [{ ok: false, code: 'not-found' }];
  if (right.node !== undefined) wrong.push({ ok: true }, { ok: true, node: right.node === 'directory' ? '00' as typeof right.node : 'directory' });
  if (right.entries !== undefined) wrong.push({ ok: true }, { ok: true, entries: [...right.entries, ['z', 'directory']] });
  if (right.entries !== undefined && right.entries.length > 0) wrong.push({ ok: true, entries: right.entries.slice(1) });
  return wrong;
}

test('the model explains every answer of the state machine, and no other', async () => {
  await fc.assert(fc.asyncProperty(fc.array(input, { minLength: 1, maxLength: 60 }), async (inputs) => {
    const world = await StateWorld.ready(1);
    let state = namespaceModel.initial;
    for (const [i, each] of inputs.entries()) {
      const output = await answer(world, each);
      const step = `step ${i}: ${JSON.stringify(each)} → ${JSON.stringify(output)}`;
      for (const wrong of wrongAnswers(output)) assert.equal(namespaceModel.step(state, each, wrong), [], `${step} and not ${JSON.stringify(wrong)}`);
      const next = namespaceModel.step(state, each, output);
      assert.is(next.length, 1, step);
      if (namespaceModel.isRead?.(each, output) === true) assert.is(next[0]?.key, state.key, step);
      state = next[0] ?? state;
    }
  }), { numRuns: 60, interruptAfterTimeLimit: 4000, markInterruptAsFailure: false });
});

test.run();
