// docs/three-pcs.md installs the packaged units, so the page and the units must use the same names.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const page = readFileSync('docs/three-pcs.md', 'utf8');

for (const unit of ['offshore-tracker.service', 'offshore-mount.service']) {
  test(`the guide writes the options file that ${unit} reads`, () => {
    const [, file] = /^EnvironmentFile=-?(.*)$/m.exec(readFileSync(`packaging/systemd/${unit}`, 'utf8')) ?? [];

    assert.ok(page.includes(`> ${file}`));
  });
}

test("the mount stops before each of the guide's seeders", () => {
  const unit = readFileSync('packaging/systemd/offshore-mount.service', 'utf8');

  const seeders = [...unit.matchAll(/offshore-seeder-(\w+)\.service/g)].map(([, name]) => name);

  assert.equal(seeders, page.match(/\w+(?==http:)/g));
});

test.run();
