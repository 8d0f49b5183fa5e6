// Backs up all files to a local disk, as docs/operations.md describes under "Back up". Then verifies the backup,
// corrupts it, detects and repairs the damage, and restores from it.

import { mkdirSync, openSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync, writeSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from './live-cluster.ts';

const oddNames = [
  ' leading',
  'trailing ',
  '-rf',
  'it\'s "quoted"',
  'back\\slash',
  'line\nbreak',
  'tab\there',
  '漢字 🎄',
  '*?[x]',
  '$HOME',
  'a:b|c',
  '..hidden',
];

function createTree(root: string): void {
  for (let directory = 0; directory < 8; directory += 1) {
    mkdirSync(`${root}/${directory}`, { recursive: true });
    for (let file = 0; file < 100; file += 1) writeFileSync(`${root}/${directory}/${file}.txt`, `${directory}/${file}`);
  }
  mkdirSync(`${root}/odd/empty`, { recursive: true });
  for (const name of oddNames) writeFileSync(`${root}/odd/${name}`, name);
  symlinkSync('../0/1.txt', `${root}/odd/link`);
  writeFileSync(`${root}/film`, Buffer.alloc(9_000_000, 'film'));
}

test('diff verifies a backup by content, and detects a corrupted byte although size and mtime are unchanged', async () => {
  await withCluster({ trackers: 1, seeders: 1, shell: 'in-process' }, async (cluster) => {
    createTree(cluster.path('tree'));
    await cluster.must(['sync', `local:${cluster.path('tree')}`, 'offshore:/']);
    const usb = cluster.path('usb');
    const copy = ['--delete', '--force', 'offshore:/', `local:${usb}`];
    const compare = ['diff', 'offshore:/', `local:${usb}`];

    await cluster.must(['sync', ...copy]);
    assert.is((await cluster.must(compare)).stdout, '');

    const { atime, mtime } = statSync(`${usb}/film`);
    writeSync(openSync(`${usb}/film`, 'r+'), 'X', 5_000_000);
    utimesSync(`${usb}/film`, atime, mtime);
    rmSync(`${usb}/7/77.txt`);
    writeFileSync(`${usb}/odd/stranger`, '');
    const damaged = await cluster.run(compare);
    assert.is(damaged.code, 1);
    assert.equal(damaged.stdout.trimEnd().split('\n').sort(), [
      `Files /film and ${usb}/film differ`,
      'Only in /7: 77.txt',
      `Only in ${usb}/odd: stranger`,
    ]);

    await cluster.must(['sync', '--checksum', ...copy]);
    assert.is((await cluster.must(compare)).stdout, '');

    await cluster.must(['rm', '-r', '/odd']);
    await cluster.must(['sync', `local:${usb}/odd`, '/odd']);
    assert.is((await cluster.must(['diff', 'offshore:/odd', `local:${cluster.path('tree')}/odd`])).stdout, '');
  });
});

test.run();
