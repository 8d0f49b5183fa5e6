import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { disksOf } from './physical-disks.ts';

test('partitions, logical volumes, subvolumes and datasets lead to their disks', () => {
  const sys = mkdtempSync(`${tmpdir()}/offshore-sys-`);
  try {
    for (const each of ['dev/block', 'class/block', 'devices/dm-0/slaves'])
      mkdirSync(`${sys}/${each}`, { recursive: true });
    for (const [number, path] of Object.entries({ '8:1': 'sdx/sdx1', '8:2': 'sdx/sdx2', '8:17': 'sdy/sdy1' })) {
      mkdirSync(`${sys}/devices/${path}`, { recursive: true });
      writeFileSync(`${sys}/devices/${path}/partition`, '1');
      symlinkSync(`${sys}/devices/${path}`, `${sys}/dev/block/${number}`);
    }
    symlinkSync(`${sys}/devices/sdx/sdx2`, `${sys}/class/block/sdx2`);
    symlinkSync(`${sys}/devices/dm-0`, `${sys}/dev/block/253:0`);
    for (const path of ['sdx/sdx2', 'sdy/sdy1'])
      symlinkSync(`${sys}/devices/${path}`, `${sys}/devices/dm-0/slaves/${path.slice(4)}`);
    const mounts = [
      '/home btrfs 0:40 /dev/sdx2',
      '/home/usb vfat 8:17 /dev/sdy1',
      '/ ext4 8:1 /dev/sdx1',
      '/lvm xfs 253:0 /dev/mapper/both',
      '/tank zfs 0:41 tank/backup',
      '/nas nfs4 0:42 nas:/sdx2',
    ].map((line) => {
      const [path = '', type = '', device = '', source = ''] = line.split(' ');
      return { path, type, device, source };
    });
    assert.equal(
      ['/var', '/home/usb2', '/home/usb/backup', '/lvm', '/tank', '/nas'].map((path) =>
        disksOf(path, { mounts, sys }).join(),
      ),
      ['sdx', 'sdx', 'sdy', 'sdx,sdy', 'zfs tank', '0:42'],
    );
  } finally {
    rmSync(sys, { recursive: true });
  }
});

test.run();
