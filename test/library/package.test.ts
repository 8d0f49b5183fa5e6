// The installed package, as programs use it: the manual's examples, its types, and its effect on the process.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { installLibrary } from './consumer.ts';

let cluster: LiveCluster;
let project: Awaited<ReturnType<typeof installLibrary>>;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  project = await installLibrary(cluster);
});

test.after(() => cluster.down());

test('the examples of the manual compile as strict TypeScript, print what they say, and exit', async () => {
  const examples = [...readFileSync('docs/library.md', 'utf8').matchAll(/```js\n(.*?)```/gs)].map(
    ([, code = '']) => code,
  );
  const preamble = "import { connect } from 'offshore';\nconst fs = await connect();\n";
  assert.ok(examples.length > 1);
  for (const [at, code] of examples.entries()) project.write(`${at}.mts`, at === 0 ? code : preamble + code);
  project.write('wrong.mts', `${preamble}await fs.writeFile('/a', 1);`);
  assert.match(String(await project.compile('wrong.mts').catch(String)), "'number' is not assignable");
  await project.compile(...examples.map((_, at) => `${at}.mts`));
  for (const [at, code] of examples.entries()) {
    const stdout = [...code.matchAll(/; \/\/ (.*\n)/g)].map(([, line]) => line).join('');
    assert.equal({ ...(await project.node(`${at}.mjs`)) }, { stdout, stderr: '' });
  }
});

test('requiring and using it changes no handler, global or V8 flag, and prints no warning', async () => {
  project.write(
    'quiet.cjs',
    `const settings = () => JSON.stringify([process.eventNames(), Reflect.ownKeys(globalThis).map(String), Error.stackTraceLimit,
      require('node:events').defaultMaxListeners, require('node:v8').cachedDataVersionTag(), process.env]);
    const before = settings();
    require('offshore').connect().then(async (fs) => {
      const { signal } = new AbortController();
      const store = (bytes, at) => fs.writeFile('/' + at, require('node:crypto').randomBytes(bytes), { signal });
      await Promise.all([9e6, ...Array(100).fill(5000)].map(store));
      await fs.readFile('/0');
      require('node:assert').strictEqual(settings(), before);
      console.log('unchanged');
    });`,
  );
  assert.equal({ ...(await project.node('quiet.cjs')) }, { stdout: 'unchanged\n', stderr: '' });
});

test.run();
