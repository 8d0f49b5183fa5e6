// What an administrator is told on a bad day, by real processes: a seeder dies, then every copy of a file rots, then trackers are gone.
// status, fsck, explain and what-if say the truth each time, in words and in exit codes.

import { open, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster, type LiveCluster, type Ran } from './live-cluster.ts';

const mark = 'bytes that can be found again on every disk ';

function says(ran: Ran, code: number, pattern: RegExp): void {
  assert.is(ran.code, code, `${ran.stdout}${ran.stderr}`);
  assert.match(ran.stdout, pattern);
}

/** One flipped bit in the only record of the file on this disk. */
async function rot(cluster: LiveCluster, seeder: string): Promise<void> {
  const folder = join(cluster.dir, seeder, 'store', 'segments');
  for (const name of await readdir(folder)) {
    const file = await open(join(folder, name), 'r+');
    const head = Buffer.alloc(8 << 20);
    await file.read(head, 0, head.length, 0);
    const at = head.indexOf(mark);
    if (at >= 0) await file.write(Uint8Array.of((head[at] ?? 0) ^ 1), 0, 1, at);
    await file.close();
    if (at >= 0) return;
  }
  throw new Error(`${seeder} has no such file`);
}

test('a dead seeder, rotten copies and lost trackers are told as they are', async () => {
  await withCluster({ shell: 'in-process' }, async (cluster) => {
    await writeFile(cluster.path('file'), mark.repeat(200));
    await cluster.must(['put', '--durability', '3', cluster.path('file'), '/file']);
    await cluster.comesToSay(['status'], 0, /^OK: /);
    says(await cluster.run(['fsck', '--verify']), 0, /^OK: 1 chunk /);

    await cluster.cluster('kill', 'seeder-2');
    await cluster.comesToSay(['status'], 1, /^DEGRADED: everything can be read; .* can survive only 1 further loss \(should survive 2 losses\)\. Not up: seeder-2\n/);
    says(await cluster.run(['fsck']), 1, /^\/file: survives 1 further loss\nDEGRADED: 1 chunk .*\n.*\nno response from: seeder-2\n/);
    says(await cluster.run(['explain', '/file']), 1, /: on seeder-1, seeder-3, .*\n +seeder-2 is not responding/);
    says(await cluster.run(['what-if', '--lose', 'seeder-1']), 0, /^\/file: survives no further loss\n/);
    says(await cluster.run(['what-if', '--lose', 'seeder-1', 'seeder-3']), 1, /^\/file: lost\n/);
    says(await cluster.run(['what-if', 'tracker-1', 'tracker-2']), 1, /trackers +1 of 3 left: NO QUORUM/);

    await cluster.cluster('start', 'seeder-2');
    await cluster.comesToSay(['fsck'], 0, /^OK: /);
    for (const seeder of ['seeder-1', 'seeder-2', 'seeder-3']) await rot(cluster, seeder);
    says(await cluster.run(['fsck', '--verify']), 9, /^\/file: lost\nDATA LOST: 1 chunk /);
    await cluster.comesToSay(['status'], 9, /^DATA LOST: /);
    says(await cluster.run(['explain', '/file']), 9, /no seeder has it/);

    await cluster.cluster('kill', 'tracker-1', 'tracker-2');
    await cluster.comesToSay(['status'], 5, /^NO LEADER: /);
    assert.is((await cluster.run(['fsck', '--timeout', '3s'])).code, 5);
  });
});

test.run();
