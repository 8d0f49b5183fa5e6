// A machine that was off for months doubts its clock, and still serves everything.

import { writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day } from '../../src/base/limits/measures.ts';
import { observe } from '../../src/roles/gateway/alarms/condition.ts';
import { S3User } from '../s3/s3-user.ts';
import { ServedCluster } from '../serve/served-cluster.ts';

test('while the clock is doubted, S3 keys, new links and new invitations work, until root confirms it', async () => {
  const cluster = await ServedCluster.up([]);
  try {
    writeFileSync(cluster.path('past.cjs'), `const { now } = Date;\nDate.now = () => now() - ${90 * day};\n`);
    await cluster.start('pc1', [], '', { NODE_OPTIONS: `--require=${cluster.path('past.cjs')}` });
    await cluster.must(['put', '-', '/file'], { stdin: 'text' });
    const key = JSON.parse((await cluster.must(['key', 'add', '--s3', '--json'])).stdout);
    await cluster.stop('pc1');
    await cluster.start('pc1');
    await cluster.waitForStatus(/CLOCK: the clock of pc1 is .* ahead .*`offshore clock confirm`/);
    const alarm = observe(JSON.parse((await cluster.run(['status', '--json'])).stdout));
    assert.match(`${alarm?.message.severity}: ${alarm?.message.text}`, /^warning: .*The clock of pc1 is wrong/);
    await new S3User(`http://127.0.0.1:${cluster.basePort + 100}`, key).must('PUT', '/bucket');
    const link = (await cluster.must(['share', '--expires', '1h', '/file'])).stdout.trim();
    assert.is(await (await fetch(link)).text(), 'text');
    await cluster.join('pc2');

    await cluster.must(['clock', 'confirm']);
    assert.not.match((await cluster.run(['status'])).stdout, 'CLOCK');
    assert.is(await (await fetch(link)).text(), 'text');
  } finally {
    await cluster.down();
  }
});

test.run();
