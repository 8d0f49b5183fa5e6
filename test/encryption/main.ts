// `npm run prove -- encryption --old PROGRAM` counts the bytes that seeders read for small ranges, and runs an older
// release as a client of an encrypted cluster and on its disks.

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { type LiveCluster, startOffshore, withCluster } from '../cluster/live-cluster.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';
import { text, toldOptions, wrongUse } from '../support/told-options.ts';
import { encryptCluster } from './turn-on.ts';

const { old } = toldOptions(
  { name: 'encryption', about: 'Checks small reads and older releases on an encrypted cluster.' },
  { old: text(undefined, 'the executable of a release that supports closed clusters, but not encryption') },
);
const program = resolve(old ?? wrongUse('encryption', '--old is required'));
const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function readSmallRanges(cluster: LiveCluster): Promise<void> {
  mkdirSync(cluster.path('bundled'));
  for (let file = 0; file < 200; file += 1) writeFileSync(cluster.path(`bundled/${file}`), randomBytes(16_384));
  writeFileSync(cluster.path('large'), randomBytes(2 * limits.chunkBytesMax));
  const script = 's3 add data; cd /s3/data; mkdir ec; policy set ec=2+1 ec; put large ec/; put -r large bundled .';
  await cluster.must(['shell', '--fail-fast', '-c', script]);
  const s3 = new S3User(cluster.url('s3-1'), await addS3Key(cluster));
  const bytesRead = (): number =>
    [1, 2, 3].reduce(
      (sum, seeder) =>
        sum + Number(/rchar: (\d+)/.exec(readFileSync(`/proc/${cluster.pid(`seeder-${seeder}`)}/io`, 'utf8'))?.[1]),
      0,
    );
  for (const kind of ['large', 'ec/large', 'bundled']) {
    const counts = [];
    for (let step = 0; step < 9; step += 1) {
      const [key, start] = kind === 'bundled' ? [`bundled/${20 * step}`, 4096] : [kind, step * 819_200];
      const before = bytesRead();
      const { bytes } = await s3.must('GET', `/data/${key}`, { headers: { range: `bytes=${start}-${start + 4095}` } });
      counts.push(bytesRead() - before);
      assert.ok(bytes.equals(readFileSync(cluster.path(key.replace('ec/', ''))).subarray(start, start + 4096)));
    }
    const median = counts.sort((left, right) => left - right)[4] ?? 0;
    print(`${kind}: for a range of 4 KiB the seeders read ${median} bytes, including the request`);
    assert.is(Math.round(median / limits.blockBytes), 1);
  }
}

async function runOldClient(cluster: LiveCluster): Promise<void> {
  const script =
    'put -r bundled /old; cmp local:bundled/7 /old/7; cmp local:large /s3/data/ec/large; status; df; jobs; config; fsck; tracker backup old.backup';
  await cluster.must(['shell', '--fail-fast', '-c', script], { program });
  await cluster.must(['tracker', 'restore', 'old.backup']);
  print('the old client writes, reads, checks and backs up');
}

async function startOldNode(cluster: LiveCluster, node: string): Promise<void> {
  const command = readFileSync(`/proc/${cluster.pid(node)}/cmdline`, 'utf8').split('\0');
  const args = command.filter((word) => /^--(role|id|data|listen|peers|trackers)=/.test(word));
  await cluster.cluster('stop', node);
  // LevelDB creates LOCK and LOG before it looks at a directory.
  const checksums = () =>
    execFileSync('sh', ['-c', 'find . -type f ! -iname lock ! -name LOG | sort | xargs cksum'], {
      cwd: `${cluster.dir}/${node}`,
      encoding: 'utf8',
    });
  const before = checksums();
  const { code, stderr } = await startOffshore(args, { program, timeoutMs: 30_000 }).done;
  assert.ok(code !== 0 && code < 128, stderr);
  assert.fixture(checksums(), before);
  assert.is((await cluster.cluster('start', node)).code, 0);
  print(
    `the old program changes nothing on ${node}, and exits with ${code}: ${/^offshore: .*|"message":"[^"]*"/m.exec(stderr)}`,
  );
}

await withCluster({ s3: 1, capacity: '256M' }, async (cluster) => {
  await encryptCluster(cluster);
  await readSmallRanges(cluster);
  await runOldClient(cluster);
  for (const node of ['seeder-1', 'tracker-1']) await startOldNode(cluster, node);
  await cluster.must(['fsck']);
  print('all checks passed');
});
