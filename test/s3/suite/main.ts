// `npm run prove -- s3-tests --suite DIR` runs test_s3.py from github.com/ceph/s3-tests against a live cluster. It
// exits with 0 if every test in passes.txt passes. later.txt and never.txt list the other tests, grouped by reason.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type LiveCluster, withCluster } from '../../cluster/live-cluster.ts';
import { encryptCluster } from '../../encryption/turn-on.ts';
import { flag, text, toldOptions, wrongUse } from '../../support/told-options.ts';
import { S3User } from '../s3-user.ts';
import { areaOf, areas } from './areas.ts';

const name = 's3-tests';
const options = toldOptions(
  { name, about: 'Runs ceph/s3-tests. Requires a clone of the suite and the packages in its requirements.txt.' },
  {
    suite: text(undefined, 'path to the clone of s3-tests'),
    python: text('python3', 'the Python interpreter that has the required packages'),
    only: text('', 'run only the tests whose names match this regular expression'),
    grow: flag('also run unlisted tests, and add them to passes.txt if they pass'),
  },
);

const file = 's3tests/functional/test_s3.py';
const suite = resolve(options.suite ?? wrongUse(name, '--suite is required'));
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
const selected = all.filter(
  (test) => (passes.includes(test) || (options.grow && unlisted.includes(test))) && new RegExp(options.only).test(test),
);

async function configuration(cluster: LiveCluster): Promise<string> {
  await encryptCluster(cluster);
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

/** Maps each failed test to the first line of its error. A parameterized test fails if any of its cases fails. */
function failuresIn(report: string): Map<string, string> {
  const failures = new Map(selected.map((test) => [test, 'it did not run']));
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

const failures = await withCluster({ s3: 1 }, async (cluster, signal) => {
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
    ...selected.map((test) => `${file}::${test}`),
  ];
  // The configuration has credentials for every client, so the SDK must not search for others.
  const env = {
    ...process.env,
    S3TEST_CONF: conf,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_DEFAULT_REGION: 'us-east-1',
    no_proxy: '127.0.0.1',
  };
  await once(spawn(options.python, args, { cwd: suite, env, stdio: 'inherit', signal }), 'exit');
  return failuresIn(readFileSync(report, 'utf8'));
});

const passed = selected.filter((test) => !failures.has(test));
if (options.grow)
  appendFileSync(
    listPath('passes'),
    passed
      .filter((test) => !passes.includes(test))
      .map((test) => `${test}\n`)
      .join(''),
  );
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
for (const [test, problem] of failures) print(`${passes.includes(test) ? 'FAIL' : 'not listed'} ${test}: ${problem}`);
print('area                 tests  passed  later  never');
for (const area of areas) {
  const counts = [all, passed, later, never].map((tests) =>
    String(tests.filter((test) => areaOf(test) === area).length).padStart(7),
  );
  print(`${area.padEnd(19)}${counts.join('')}`);
}
const failed = [...failures.keys()].filter((test) => passes.includes(test)).length;
print(`${passed.length} passed, ${failed} failed, of the suite's ${all.length}`);
process.exitCode = failed === 0 ? 0 : 1;
