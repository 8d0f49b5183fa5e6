// A standby of a cluster that turns on encryption, and is killed in the middle of its cycles.

import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freeBasePort } from '../support/free-ports.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { filesBelow, killAt, Sites } from './sites.ts';

const marker = 'A sentence that no disk of the standby may contain. ';

test('a standby follows a cluster into encryption, survives kills, and is promoted without the backup', () =>
  withTempFolder(async (folder) => {
    const [first, second] = [{ address: '127.0.0.2' }, { address: '127.0.0.3' }];
    const target = { url: `${folder}/backup`, env: {} };
    await using sites = new Sites({ folder, basePort: await freeBasePort(), first, second, disks: 3, target });
    const { second: standby } = sites;
    await sites.startFirst();
    await sites.change(100_000);
    const key = (await sites.first.must('key add reader')).trim();
    await sites.addTarget();
    await sites.backUp();
    await sites.startStandby().says(/Ready to take over/);

    await sites.encrypt();
    for (const [name, times] of [
      ['inline', 1],
      ['chunked', 5000],
    ] as const)
      writeFileSync(sites.path(`files/${name}`), marker.repeat(times));
    await sites.change(100_000);
    assert.equal([await sites.backUp()], [await sites.update()]);
    assert.match(await standby.must(`standby ${standby.home}`), 'each start asks for the secret');
    await standby.server?.kill();
    assert.match((await standby.serve().done).stderr, 'requires the cluster secret');
    await sites.startStandby([sites.unlockOption(standby)]).says(/Ready to take over/);

    for (const step of ['building the tracker', 'fetching chunks']) {
      await sites.change(100_000);
      await sites.backUp();
      await killAt(step, standby);
      if (step === 'building the tracker')
        await standby.serve([sites.unlockOption(standby)]).says(/Ready to take over/);
    }
    for (const name of filesBelow(sites.path('second'))) {
      const bytes = readFileSync(sites.path(`second/${name}`));
      assert.not.ok(bytes.includes(marker) || bytes.includes(sites.secret.trim()), name);
    }

    await sites.first.server?.kill();
    renameSync(sites.path('backup'), sites.path('burnt'));
    const promoted = await standby.run(`standby promote ${standby.home} --yes`);
    assert.match(promoted.stdout, `It becomes the cluster when you start`);
    await standby.serve([sites.unlockOption(standby)]).says(/OFFSHORE is running/);
    assert.is(await sites.pointOfSecond(key), Number(/has point (\d+)/.exec(promoted.stderr)?.[1]));
    assert.match(await standby.shell('repair -q --wait\nfsck\nencrypt wait'), /^OK: .*all copies present/);

    await standby.server?.kill('SIGTERM');
    await standby.serve([sites.unlockOption(standby)]).says(/OFFSHORE is running/);
    assert.is(await standby.must('cat /files/inline'), marker);
  }));

test.run();
