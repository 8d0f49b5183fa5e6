// The systemd units and Compose files must give a node its full shutdown time before killing it.

import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';

/** The mount unit is excluded, because it may have to flush files of any size before it exits. */
const units = readdirSync('packaging/systemd').filter(
  (name) => name.endsWith('.service') && name !== 'offshore-mount.service',
);
const files = [
  ...units.map((name) => `packaging/systemd/${name}`),
  'packaging/compose/compose.yml',
  'cluster.compose.yml',
];

for (const file of files) {
  test(`the stop timeout in ${file} equals limits.nodeStopMsMax`, () => {
    const timeouts = [...readFileSync(file, 'utf8').matchAll(/^\s*(?:TimeoutStopSec=|stop_grace_period: )(.*)$/gm)].map(
      ([, time]) => time,
    );

    assert.equal(timeouts, [`${limits.nodeStopMsMax / 1000}s`]);
  });
}

test.run();
