// Tests scripts/unused-code.mjs, which reports unused modules and exports, including types.

import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const { unusedIn } = (await import(resolve('scripts/unused-code.mjs'))) as {
  readonly unusedIn: (
    texts: ReadonlyMap<string, string>,
    options: { readonly roots: readonly string[]; readonly allowlist: readonly string[] },
  ) => string[];
};

const program = {
  'src/main.ts': "import { run } from './run.ts';\nrun();\n",
  'src/run.ts': "import type { Step } from './step.ts';\nexport function run(): Step {\n  return { kind: 'one' };\n}\n",
  'src/step.ts': "export interface Step {\n  readonly kind: 'one';\n}\n",
};

const check = (extraFiles: Readonly<Record<string, string>>, allowlist: readonly string[] = []): string[] =>
  unusedIn(new Map(Object.entries({ ...program, ...extraFiles })), { roots: ['src/main.ts'], allowlist });

test('values and types that are reachable from the entry point count as used', () => {
  assert.equal(check({}), []);
});

test('an unreachable module is reported, even if it imports reachable modules', () => {
  const problems = check({ 'src/old.ts': "import { run } from './run.ts';\nexport const old = run;\n" });
  assert.is(problems.length, 1);
  assert.match(problems.join(), /^src\/old\.ts: /);
});

test('an unreferenced export is reported unless it is on the allowlist', () => {
  const step = { 'src/step.ts': `${program['src/step.ts']}\nexport interface Pause {}\n` };
  assert.match(check(step).join(), /^src\/step\.ts: .*Pause/);
  assert.equal(check(step, ['src/step.ts Pause']), []);
});

test.run();
