// `--role=tracker --recover` in a cluster whose nodes were placed by hand.

import { existsSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster, pause, startOffshore } from '../cluster/live-cluster.ts';

test('one of three trackers continues, and the two others stop although they are a majority', async () => {
  const cluster = await LiveCluster.up();
  try {
    const content = 'before '.repeat(20_000);
    await cluster.must(['put', '-', '/file'], { stdin: content });
    await cluster.comesToSay(['tracker', 'ls'], 0, /(?: 0 +ample +equal.*\n.*){3}/);
    await cluster.cluster('stop', 'tracker-1', 'tracker-2');
    await cluster.comesToSay(['status'], 5, /stop tracker-3, and start it once with --recover/);
    await cluster.cluster('stop', 'tracker-3');
    const url = cluster.url('tracker-3');
    const args = [
      '--role=tracker',
      '--id=tracker-3',
      `--listen=${new URL(url).host}`,
      `--data=${cluster.dir}/tracker-3`,
    ];
    const env = { OFFSHORE_SECRET_FILE: `${cluster.dir}/tracker-3/secrets/1` };
    const survivor = startOffshore([...args, `--peers=tracker-3=${url}`, '--recover', '--yes'], {
      env,
      timeoutMs: 2 ** 31 - 1,
    });
    try {
      await cluster.must(['put', '-', '/after', '--timeout=200s'], { stdin: `${content}!` });
      assert.is((await cluster.must(['cat', '/file'])).stdout, content);
      await cluster.run(['cluster', 'start', 'tracker-1', 'tracker-2', '--dir', cluster.dir]);
      for (const name of ['tracker-1', 'tracker-2'])
        while (!existsSync(`${cluster.dir}/${name}/stopped`)) await pause(200);
      assert.match((await cluster.must(['tracker', 'ls'])).stdout, /^ *ID.*\n *\d+ +tracker-3 +leader.*\n$/);
    } finally {
      survivor.child.kill('SIGKILL');
      await survivor.done;
    }
  } finally {
    await cluster.down();
  }
});

test.run();
