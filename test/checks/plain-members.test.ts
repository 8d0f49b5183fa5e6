// Tests scripts/build/plain-members.mjs, which must rename private members without changing behaviour.

import { resolve } from 'node:path';
import { runInThisContext } from 'node:vm';
import { transform } from 'esbuild';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const { withPlainMembers } = await import(resolve('scripts/build/plain-members.mjs'));

async function run(source: string): Promise<string> {
  const { code } = await transform(withPlainMembers(source), { loader: 'ts', target: 'node20' });
  return runInThisContext(`(() => {${code}; return result;})()`);
}

const counter = `
class Counter<Step extends number> {
  static #made = 0;
  readonly #step: Step;
  readonly #format: (count: number) => string = (count) => '#count ' + count;
  #count = 0;

  constructor(step: Step) {
    this.#step = step;
    Counter.#made += 1;
  }

  get #text(): string {
    return this.#format(this.#count) + ' of ' + Counter.#made;
  }

  *#steps(): Generator<number> {
    yield this.#step;
  }

  add(other: Counter<Step>): string {
    for (const step of other?.#steps()) this.#count += step;
    return this.#text;
  }
}
`;

test('every kind of private member is renamed and still works, and strings are unchanged', async () => {
  assert.equal(withPlainMembers(counter).match(/#\w+/g), ['#count']);
  assert.is(await run(`${counter} const result = new Counter(1).add(new Counter(2));`), '#count 2 of 2');
});

test('a private member of a subclass does not collide with a member of its base class', async () => {
  const subclass = `
class Other<Step extends number> extends Counter<Step> {
  #count = 100;
}
`;
  assert.is(withPlainMembers(subclass), subclass);
  assert.is(await run(`${counter}${subclass} const result = new Other(1).add(new Other(2));`), '#count 2 of 2');
});

test('a reference that is not renamed fails the build', async () => {
  const source = 'class A {\n  #a = 1;\n  has(other: object) {\n    return #a in other;\n  }\n}\n';
  assert.match(await run(source).catch((error: Error) => error.message), 'must be declared in an enclosing class');
});

test.run();
