// One transaction can put several entries into the trash, and they all have its index.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { treeWorld } from '../support/tree-world.ts';
import { run } from './shell-run.ts';

async function withRemovedFiles() {
  const { world, connect } = await treeWorld();
  const purged: number[] = [];
  const accounts = { purge: async (ino: number) => void purged.push(ino) };
  const shell = (line: string) =>
    run(line.split(' '), { remote: Object.assign(connect(), { accounts }), cwd: '/', clock: world.clock });
  const inoOf = async (path: string) => JSON.parse((await shell(`stat --json ${path}`)).stdout).ino;
  await shell('touch /a /b /c');
  const inos = { a: await inoOf('/a'), b: await inoOf('/b'), c: await inoOf('/c') };
  await shell('rm /a /b /c');
  const rows = (await shell('trash --json')).stdout.trim().split('\n');
  const indexes = new Set(rows.map((row) => JSON.parse(row).index));
  assert.equal([rows.length, indexes.size], [3, 1]);
  return { shell, inoOf, inos, purged, index: [...indexes][0] };
}

test('an index and a target restore the entry that was at the target', async () => {
  const { shell, inoOf, inos, index } = await withRemovedFiles();
  assert.is((await shell(`trash restore ${index} /b`)).status, 0);
  assert.is(await inoOf('/b'), inos.b);
});

test('an index that could mean several entries is refused, and the path in the hint selects one', async () => {
  const { shell, inoOf, inos, purged, index } = await withRemovedFiles();
  for (const line of [`trash purge --yes ${index}`, `trash restore ${index} /other`]) {
    const { status, stderr } = await shell(line);
    assert.is.not(status, 0);
    assert.match(stderr, `3 entries in the trash have the index ${index}`);
    assert.match(stderr, `${index}:/b`);
  }
  assert.is((await shell(`trash purge --yes ${index}:/b`)).status, 0);
  assert.equal(purged, [inos.b]);
  assert.is((await shell(`trash restore ${index}:/a /other`)).status, 0);
  assert.is(await inoOf('/other'), inos.a);
  assert.match((await shell(`trash restore ${index + 1}:/c`)).stderr, 'is not in the trash');
});

test('an index alone restores the entries in turn, and the hint for a name in use selects the same entry', async () => {
  const { shell, inoOf, inos, index } = await withRemovedFiles();
  await shell('touch /c');
  const [hint = ''] = /trash restore .*/.exec((await shell(`trash restore ${index}`)).stderr) ?? [];
  assert.is((await shell(hint.replaceAll("'", ''))).status, 0, hint);
  await shell(`trash restore ${index}`);
  await shell(`trash restore ${index}`);
  assert.equal([await inoOf('/a'), await inoOf('/b'), await inoOf('/c.restored')], [inos.a, inos.b, inos.c]);
});

test.run();
