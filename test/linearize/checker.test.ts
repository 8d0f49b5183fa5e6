// The checker against the definition of linearizability, on small histories of every model: they must always agree.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inlineFile } from '../meta/state-world.ts';
import { isLinearizable } from './brute-force.ts';
import { checkHistory } from './checker.ts';
import { correctHistories } from './correct-system.ts';
import type { History } from './history.ts';
import type { Model } from './model.ts';
import { appendListModel } from './models/append-list.ts';
import { type KeyValueInput, keyValueModel, type KeyValueOutput } from './models/key-value.ts';
import { namespaceModel } from './models/namespace.ts';
import { answer, contentOf, type NamespaceInput, type NamespaceOutput } from './models/namespace-rules.ts';
import { registerModel } from './models/register.ts';
import type { DirectoryNode } from './models/small-tree.ts';
import { swapRegisterModel } from './models/swap-register.ts';
import '../support/properties.ts';

/** Random times, many of them equal, and one answer in five lost. */
function histories<Input, Output>(answered: readonly (readonly [Input, Output])[]): fc.Arbitrary<History<Input, Output>> {
  const operation = fc.record({ client: fc.nat(9), pair: fc.constantFrom(...answered), calledAt: fc.nat(12), ms: fc.nat(6), lost: fc.nat(4) }).map(({ client, pair, calledAt, ms, lost }) => {
    const [input, output] = pair;
    return lost === 0 ? { client, input, output: undefined, calledAt, returnedAt: Infinity } : { client, input, output, calledAt, returnedAt: calledAt + ms };
  });
  return fc.array(operation, { minLength: 1, maxLength: 6 });
}

function agrees<State, Input, Output>(model: Model<State, Input, Output>, answered: readonly (readonly [Input, Output])[]): void {
  const count = { linearizable: 0, 'not-linearizable': 0, undecided: 0 };
  fc.assert(fc.property(histories(answered), (history) => {
    const { kind } = checkHistory(model, history);
    count[kind] += 1;
    assert.is(kind, isLinearizable(model, history) ? 'linearizable' : 'not-linearizable');
  }), { numRuns: 500 });
  assert.ok(count.linearizable > 50 && count['not-linearizable'] > 50, `both verdicts are tried: ${JSON.stringify(count)}`);
}

test('a register is judged as the definition says', () => agrees(registerModel, [
  [{ kind: 'read' }, { kind: 'value', value: undefined }], [{ kind: 'read' }, { kind: 'value', value: 1 }], [{ kind: 'read' }, { kind: 'value', value: 2 }],
  [{ kind: 'write', value: 1 }, { kind: 'written' }], [{ kind: 'write', value: 2 }, { kind: 'written' }],
]));

test('compare-and-swap is judged as the definition says', () => agrees(swapRegisterModel, [
  [{ kind: 'read' }, { kind: 'value', value: 1 }], [{ kind: 'read' }, { kind: 'value', value: 2 }], [{ kind: 'write', value: 1 }, { kind: 'written' }],
  [{ kind: 'swap', expected: 1, value: 2 }, { kind: 'swapped' }], [{ kind: 'swap', expected: 1, value: 2 }, { kind: 'differs' }],
  [{ kind: 'swap', expected: 2, value: 1 }, { kind: 'swapped' }], [{ kind: 'swap', expected: undefined, value: 1 }, { kind: 'swapped' }],
]));

test('names and values are judged as the definition says, though each name alone', () => agrees(keyValueModel, ['a', 'b'].flatMap((key) => [
  [{ kind: 'put', key, value: 'x' }, { kind: 'written' }], [{ kind: 'append', key, value: 'x' }, { kind: 'written' }], [{ kind: 'append', key, value: 'y' }, { kind: 'written' }],
  [{ kind: 'get', key }, { kind: 'value', value: '' }], [{ kind: 'get', key }, { kind: 'value', value: 'x' }], [{ kind: 'get', key }, { kind: 'value', value: 'xy' }],
] as const)));

test('a list that grows is judged as the definition says', () => agrees(appendListModel, [
  [{ kind: 'append', item: 'x' }, { kind: 'appended', length: 1 }], [{ kind: 'append', item: 'y' }, { kind: 'appended', length: 2 }], [{ kind: 'append', item: 'y' }, { kind: 'appended', length: 1 }],
  [{ kind: 'read' }, { kind: 'items', items: [] }], [{ kind: 'read' }, { kind: 'items', items: ['x'] }], [{ kind: 'read' }, { kind: 'items', items: ['x', 'y'] }],
]));

test('the namespace is judged as the definition says, though parts that no rename joins are alone', () => {
  const [ok, missing, there] = [{ ok: true }, { ok: false, code: 'not-found' }, { ok: false, code: 'exists' }] as const;
  const changes: readonly NamespaceInput[] = ['/a', '/b', '/a/c'].flatMap((path) => [
    { kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' }, { kind: 'remove', path, what: 'tree' }, { kind: 'rename', from: path, to: '/d', replace: 'allowed' },
  ]);
  const reads = ['/a', '/d', '/d/c'].flatMap((path) => [[{ kind: 'stat', path }, { ok: true, node: 'directory' }], [{ kind: 'stat', path }, missing]] as const);
  const answered: readonly (readonly [NamespaceInput, NamespaceOutput])[] = [
    ...changes.map((input) => [input, ok] as const), ...changes.slice(0, 2).map((input) => [input, there] as const), ...changes.slice(3, 5).map((input) => [input, missing] as const),
    ...reads, [{ kind: 'list', path: '/' }, { ok: true, entries: [['a', 'directory']] }], [inlineFile('/a/c', 'x'), ok], [{ ...inlineFile('/d/c', 'y'), parents: 'make' }, ok],
    [{ kind: 'stat', path: '/a/c' }, { ok: true, node: contentOf(inlineFile('', 'x').content) }], [{ kind: 'stat', path: '/d/c' }, { ok: true, node: contentOf(inlineFile('', 'y').content) }],
  ];
  agrees(namespaceModel, answered);
});

test('whatever a correct system answers is accepted, however calls overlap and answers get lost', () => {
  const key = fc.constantFrom('a', 'b');
  const value = fc.nat(99).map((number) => `${number} `);
  const keyValueInput: fc.Arbitrary<KeyValueInput> = fc.oneof(fc.record({ kind: fc.constantFrom('append', 'put'), key, value }), fc.record({ kind: fc.constant('get'), key }));
  const perform = (state: ReadonlyMap<string, string>, input: KeyValueInput): readonly [ReadonlyMap<string, string>, KeyValueOutput] => {
    const old = state.get(input.key) ?? '';
    if (input.kind === 'get') return [state, { kind: 'value', value: old }];
    return [new Map(state).set(input.key, input.kind === 'put' ? input.value : old + input.value), { kind: 'written' }];
  };
  fc.assert(fc.property(correctHistories({ initial: new Map(), perform }, keyValueInput), (history) => checkHistory(keyValueModel, history).kind === 'linearizable'), { numRuns: 80 });

  const path = fc.constantFrom('/a', '/a/b', '/a/b/c', '/a/d', '/e', '/e/f');
  const parents = fc.constantFrom('must-exist' as const, 'make' as const);
  const namespaceInput: fc.Arbitrary<NamespaceInput> = fc.oneof(
    fc.record({ kind: fc.constant('make-directory'), path, mode: fc.constant(0o755), parents }),
    fc.tuple(path, value, parents).map(([file, text, above]) => ({ ...inlineFile(file, text), parents: above })),
    fc.record({ kind: fc.constant('rename'), from: path, to: path, replace: fc.constantFrom('allowed', 'never') }),
    fc.record({ kind: fc.constant('remove'), path, what: fc.constantFrom('file', 'empty-directory', 'tree') }),
    fc.record({ kind: fc.constantFrom('stat', 'list'), path }),
  );
  const system = { initial: namespaceModel.initial, perform: (state: DirectoryNode, input: NamespaceInput) => { const { root, output } = answer(state, input); return [root, output] as const; } };
  fc.assert(fc.property(correctHistories(system, namespaceInput), (history) => checkHistory(namespaceModel, history).kind === 'linearizable'), { numRuns: 80 });
});

test.run();
