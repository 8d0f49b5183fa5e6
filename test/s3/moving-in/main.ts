// `npm run prove -- moving-in` checks what docs/from-minio.md promises, with real servers and clients.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { awsVariables, serverNames, withServer } from '../../backup/targets.ts';
import { until } from '../../cluster/cluster-status.ts';
import { type LiveCluster, pause, withCluster } from '../../cluster/live-cluster.ts';
import { some, toldOptions, whole } from '../../support/told-options.ts';
import type { S3User } from '../s3-user.ts';
import { Receiver, writeDuringKills } from './events.ts';
import { importDuringWrites } from './import.ts';

const options = toldOptions(
  {
    name: 'moving-in',
    about:
      'Imports buckets during writes, and delivers events during kills. Needs minio, garage, weed, mc, restic and aws on the PATH.',
    names: ['import', 'events'],
  },
  {
    sources: some(serverNames, 'import: the sources'),
    objects: whole(1200, 'import: writes before the import'),
    writes: whole(10_000, 'events: number of writes'),
  },
);

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** The programs get a new endpoint, and nothing else. */
async function continueWithOldKeys(cluster: LiveCluster, source: S3User): Promise<string> {
  const url = cluster.url('s3-1');
  const alias = url.replace('//', `//${source.key?.id}:${source.key?.secret}@`);
  const { AWS_CA_BUNDLE: _, ...keys } = awsVariables(source);
  const env = {
    ...process.env,
    ...keys,
    HOME: cluster.path(''),
    RESTIC_PASSWORD: 'test',
    AWS_DEFAULT_REGION: 'us-east-1',
    AWS_EC2_METADATA_DISABLED: 'true',
    MC_HOST_new: alias,
  };
  const run = async (script: string): Promise<string> =>
    (await promisify(execFile)('bash', ['-ec', script], { env })).stdout;
  await run(`export RESTIC_REPOSITORY=s3:${source.url}/restic; restic init; restic backup docs`);
  await cluster.must(['s3', 'import', `${source.url}/restic`, '--user', 'mover'], { env: keys });
  await run(
    `export RESTIC_REPOSITORY=s3:${url}/restic; restic restore latest --target ~/back; diff -r docs ~/back/docs; restic backup bench; restic forget --group-by host --keep-last 1 --prune; restic check --read-data`,
  );
  const [before, after] = await Promise.all(
    [source.url, url].map((each) => run(`aws --endpoint-url ${each} s3 ls --recursive s3://photos`)),
  );
  assert.is(after, before);

  await using receiver = await Receiver.add(cluster, 'primary');
  await run('mc event add new/photos arn:minio:sqs::primary:webhook --event put,delete; mc ready new');
  const watch = spawn('mc', ['watch', 'new/photos'], { env });
  const watched = Promise.race([watch.stdout, watch.stderr].map((each) => once(each, 'data'))).finally(() =>
    watch.kill(),
  );
  do await run(`aws --endpoint-url ${url} s3 cp README.md s3://photos/readme`);
  while (!(await Promise.race([watched, pause(1000)])));
  assert.match(String(await watched), /s3:ObjectCreated:Put .*photos\/readme/);
  await until('the webhook is called', 60, async () => receiver.records.length > 0 || 'no event');
  return 'restic restores, backs up, prunes and checks; aws lists the same and writes; mc event add and mc watch work';
}

for (const name of options.names.includes('import') ? options.sources : [])
  await withServer(name, (source) =>
    withCluster({ trackers: 1, seeders: 1, s3: 1, shell: 'in-process' }, async (cluster) => {
      print(
        `import, ${name}: ${await importDuringWrites(cluster, source, { objects: options.objects, isVersioned: name === 'minio' || name === 'offshore' })}`,
      );
      if (name === 'minio') print(`with the old key: ${await continueWithOldKeys(cluster, source)}`);
    }),
  );
if (options.names.includes('events'))
  print(
    `events: ${await withCluster({ seeders: 1, s3: 1, shell: 'in-process' }, (cluster) => writeDuringKills(cluster, { writes: options.writes, kills: 9 }))}`,
  );
print(`${options.names.length} passed, 0 failed`);
