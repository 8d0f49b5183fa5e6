// `npm run prove -- s3-tests --suite FOLDER`: test_s3.py of github.com/ceph/s3-tests against a cluster of real processes. Exit 0: every test in passes.txt passes.
// later.txt and never.txt name the others, under their reasons.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type LiveCluster, withCluster } from '../../cluster/live-cluster.ts';
import { flag, text, toldOptions, wrongUse } from '../../support/told-options.ts';
import { S3User } from '../s3-user.ts';
import { areaOf, areas } from './areas.ts';

const name = 's3-tests';
const options = toldOptions(
  { name, about: 'Runs ceph/s3-tests, which is not part of this project: clone it, and install its requirements.txt.' },
  {
    suite: text(undefined, 'the folder of the suite'),
    python: text('python3', 'the Python that has its requirements'),
    only: text('', 'a pattern: only tests whose names match'),
    grow: flag('also run the tests that no list has, and add those that pass to passes.txt'),
  },
);

const file = 's3tests/functional/test_s3.py';
const suite = resolve(options.suite ?? wrongUse(name, '--suite is needed'));
if (!existsSync(join(suite, file))) wrongUse(name, `${suite} has no ${file}`);

const listPath = (list: string): string => `test/s3/suite/${list}.txt`;
const namesIn = (list: string): string[] =>
  readFileSync(listPath(list), 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('test_'));
const [passes, later, never] = [namesIn('passes'), namesIn('later'), namesIn('never')];
const all = [
  ...new Set([...readFileSync(join(suite, file), 'utf8').matchAll(/^def (test_\w+)/gm)].map(([, test = '']) => test)),
];
const unlisted = all.filter((test) => ![...passes, ...later, ...never].includes(test));
const chosen = all.filter(
  (test) => (passes.includes(test) || (options.grow && unlisted.includes(test))) && new RegExp(options.only).test(test),
);

async function configuration(cluster: LiveCluster): Promise<string> {
  await cluster.must(['config', 'set', 's3-public', 'on']);
  const { hostname, port } = new URL(cluster.url('s3-1'));
  let sections = `[DEFAULT]\nhost = ${hostname}\nport = ${port}\nis_secure = False\n[fixtures]\nbucket prefix = suite-{random}-\n`;
  for (const [user, names] of [
    ['main', ['s3 main']],
    ['alt', ['s3 alt']],
    ['third', ['s3 tenant', 'iam', 'iam root', 'iam alt root']],
  ] as const) {
    const { key } = await S3User.add(cluster, user);
    const fields = `access_key = ${key?.id}\nsecret_key = ${key?.secret}\nuser_id = ${user}\ndisplay_name = ${user}\nemail = ${user}@example.org\ntenant = none\napi_name = default\n`;
    sections += names.map((section) => `[${section}]\n${fields}`).join('');
  }
  return sections;
}

/** The first line of each failure, by the name of its test. A test with parameters fails when one of its cases does. */
function failuresIn(report: string): Map<string, string> {
  const failures = new Map(chosen.map((test) => [test, 'it did not run']));
  const cases = report
    .split('<testcase ')
    .slice(1)
    .map((each) => ({
      test: / name="(test_\w+)/.exec(each)?.[1] ?? '',
      problem: /<(?:failure|error|skipped)[^>]* message="([^"]*)/.exec(each)?.[1],
    }));
  for (const { test } of cases) failures.delete(test);
  for (const { test, problem } of cases)
    if (problem !== undefined) failures.set(test, problem.split('&#10;')[0]?.slice(0, 220) ?? '');
  return failures;
}

const failures = await withCluster({ s3: 1 }, async (cluster, over) => {
  const [conf, report] = [cluster.path('s3tests.conf'), cluster.path('report.xml')];
  writeFileSync(conf, await configuration(cluster));
  const args = [
    '-m',
    'pytest',
    '-q',
    '--tb=no',
    '-rN',
    '-W',
    'ignore',
    '-p',
    'no:cacheprovider',
    `--junitxml=${report}`,
    ...chosen.map((test) => `${file}::${test}`),
  ];
  // The suite has keys for every client that it makes; none may be looked for elsewhere.
  const env = {
    ...process.env,
    S3TEST_CONF: conf,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_DEFAULT_REGION: 'us-east-1',
    no_proxy: '127.0.0.1',
  };
  await once(spawn(options.python, args, { cwd: suite, env, stdio: 'inherit', signal: over }), 'exit');
  return failuresIn(readFileSync(report, 'utf8'));
});

const passed = chosen.filter((test) => !failures.has(test));
if (options.grow)
  appendFileSync(
    listPath('passes'),
    passed
      .filter((test) => !passes.includes(test))
      .map((test) => `${test}\n`)
      .join(''),
  );
const say = (line: string): boolean => process.stdout.write(`${line}\n`);
for (const [test, problem] of failures) say(`${passes.includes(test) ? 'FAIL' : 'not listed'} ${test}: ${problem}`);
say('area                 tests  passed  later  never');
for (const area of areas) {
  const counts = [all, passed, later, never].map((tests) =>
    String(tests.filter((test) => areaOf(test) === area).length).padStart(7),
  );
  say(`${area.padEnd(19)}${counts.join('')}`);
}
const failed = [...failures.keys()].filter((test) => passes.includes(test)).length;
say(`${passed.length} passed, ${failed} failed, of the suite's ${all.length}`);
process.exitCode = failed === 0 ? 0 : 1;
