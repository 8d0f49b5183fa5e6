// docs/three-pcs.md includes complete unit files so that it is self-contained. They must match the packaged files.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const page = readFileSync('docs/three-pcs.md', 'utf8');

for (const unit of ['offshore.service', 'offshore-mount.service']) {
  test(`${unit} in the manual matches the packaged file`, () => {
    const [, shown] = new RegExp(`cat > /etc/systemd/system/${unit} <<'EOF'\n(.*?)EOF\n`, 's').exec(page) ?? [];

    assert.is(shown, readFileSync(`packaging/systemd/${unit}`, 'utf8'));
  });
}

test.run();
