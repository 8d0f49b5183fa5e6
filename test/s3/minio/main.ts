// `npm run prove -- minio-tests --suite DIR` runs functional_tests.go from github.com/minio/minio-go against a live
// cluster. It exits with 0 if the suite completes and every failed test is listed, with a reason, in known.txt.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { withCluster } from '../../cluster/live-cluster.ts';
import { encryptCluster } from '../../encryption/turn-on.ts';
import { flag, text, toldOptions, wrongUse } from '../../support/told-options.ts';
import { S3User } from '../s3-user.ts';

const name = 'minio-tests';
const options = toldOptions(
  { name, about: 'Runs the functional tests of minio-go. Requires Go and a clone of minio-go.' },
  {
    suite: text(undefined, 'path to the clone of minio-go'),
    program: text('', 'use this prebuilt binary instead of compiling functional_tests.go'),
    tls: flag('use HTTPS, which adds the SSE-C tests; over HTTP the client signs each chunk of a body'),
  },
);

const suite = resolve(options.suite ?? wrongUse(name, '--suite is required'));
if (!existsSync(join(suite, 'functional_tests.go'))) wrongUse(name, `${suite} has no functional_tests.go`);

const print = (line: string): boolean => process.stdout.write(`${line}\n`);

/** Maps each known failure to its reason, which is the comment above its group. */
const reasons = new Map(
  readFileSync('test/s3/minio/known.txt', 'utf8')
    .split('\n\n')
    .flatMap((group) => {
      const [comment = '', ...tests] = group.trim().split('\n');
      return tests.map((test) => [test, comment.replace(/^# /, '')] as const);
    }),
);

/** The first error of each test, or undefined if it passed. `NA`, reported after a 501, counts as a failure. */
const problems = new Map<string, string | undefined>();

function record(line: string): void {
  if (!line.startsWith('{')) return;
  const {
    name: reported = '',
    status,
    message = '',
    alert = '',
    error = '',
  } = JSON.parse(line) as Record<string, string>;
  const test = reported.replace('minio-go: ', '');
  const problem = status === 'PASS' ? undefined : `${status} ${alert} ${message} ${JSON.stringify(error)}`;
  if (problem !== undefined && problems.get(test) === undefined && !reasons.has(test))
    print(`FAIL ${test}: ${problem.slice(0, 300)}`);
  problems.set(test, problems.get(test) ?? problem);
}

const exitCode = await withCluster({ seeders: 1, s3: 1 }, async (cluster, signal) => {
  const program = options.program === '' ? cluster.path('functional') : resolve(options.program);
  if (options.program === '')
    execFileSync('go', ['build', '-o', program, 'functional_tests.go'], { cwd: suite, stdio: 'inherit' });
  await encryptCluster(cluster);
  await cluster.must(['config', 'set', 's3-public', 'on']);
  const { key, url } = await S3User.add(cluster, 'main');
  const env = {
    PATH: process.env['PATH'],
    SERVER_ENDPOINT: new URL(url).host,
    ACCESS_KEY: key?.id,
    SECRET_KEY: key?.secret,
    ENABLE_HTTPS: String(options.tls),
    SKIP_CERT_VALIDATION: 'true',
    MINT_MODE: 'full',
    RUN_ON_FAIL: '1',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  const child = spawn(program, [], { cwd: cluster.path(''), env, stdio: ['ignore', 'pipe', 'inherit'], signal });
  createInterface({ input: child.stdout }).on('line', record);
  return (await once(child, 'close'))[0] as number | null;
});

const failed = [...problems].filter(([, problem]) => problem !== undefined).map(([test]) => test);
for (const reason of new Set(reasons.values()))
  print(`${String(failed.filter((test) => reasons.get(test) === reason).length).padStart(3)}  ${reason}`);
for (const test of reasons.keys())
  if (problems.has(test) && !failed.includes(test)) print(`listed, but passes: ${test}`);
const unexplained = failed.filter((test) => !reasons.has(test)).length;
if (exitCode !== 0) print(`The suite stopped early, with exit code ${exitCode}`);
print(
  `${problems.size - failed.length} passed, ${failed.length - unexplained} failed for a listed reason, ${unexplained} failed unexpectedly`,
);
process.exitCode = exitCode === 0 && unexplained === 0 && problems.size > 0 ? 0 : 1;
