// docs/three-pcs.md installs the packaged units, so the page and the units must use the same names.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const page = readFileSync('docs/three-pcs.md', 'utf8');

const unit = readFileSync('packaging/systemd/offshore-mount.service', 'utf8');

test('the guide writes the options file that the mount reads', () => {
  assert.match(page, `> ${/^EnvironmentFile=-?(.*)$/m.exec(unit)?.[1]}`);
});

test("the mount stops before the guide's service", () => {
  assert.match(unit, `After=${/^Started (\S+),/m.exec(page)?.[1]}`);
});

test.run();
