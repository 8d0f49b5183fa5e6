// The copy on a USB disk, and tracker backups: all trackers lose their data and are restored, while the seeders and a
// gateway keep running.

import { checkCluster, untilSeedersUp, untilTrackersReady, withOwnIdentity } from './cluster.ts';
import type { Site } from './site.ts';

export async function backups(site: Site): Promise<void> {
  await copyToUsbDisk(site);

  await site.inline('gc run --now', { input: 'y' });
  const link = await site.shell('offshore share /photos/sample');
  await site.block('backup');
  await site.shell('offshore mkdir /after-backup');
  await restoreTrackers(site, 1);
  await checkCluster(site);
  await site.shell('! offshore stat /after-backup');
  await site.until('curl -sSf "$(offshore share /photos/sample)" | cmp - sample');
  await site.shell(`! curl -sf -o /dev/null '${link}'`);
}

async function copyToUsbDisk(site: Site): Promise<void> {
  await site.block('usb');
  await site.shell(`copy=/media/usb/cluster/photos/sample; touch -r $copy time
echo damage | dd of=$copy conv=notrunc; touch -r time $copy
! offshore diff offshore:/ local:/media/usb/cluster`);
  await site.inline('offshore sync --checksum --force offshore:/ local:/media/usb/cluster');
  await site.shell('offshore rm /photos/sample');
  await site.inline('offshore sync local:/media/usb/cluster/photos /photos');
  await checkCluster(site);
}

/** A seeder misses a rotation that the backup lacks too, so it trusts the restored trackers only once it is invited. */
export async function oldBackup(site: Site): Promise<void> {
  const [, , on] = site.servers;
  await site.stop('seeder', on);
  await site.block('backup');
  await site.write('offshore.secret', await site.inline('secret rotate'));
  const number = Number(await site.shell('offshore secret --json | jq .number'));
  const hasRotated = `jq -e '.trust.authority.number == ${number}'`;
  for (const other of site.servers.slice(0, 2)) await site.until(`${hasRotated} /srv/offshore/disk1/trust.json`, other);
  await site.until(`${hasRotated} /var/lib/offshore/gateway/trust.json`, site.gateway);
  await restoreTrackers(site, number);

  await site.inline('offshore login', { input: await site.shell('cat offshore.secret') });
  await site.shell('rm /srv/offshore/disk1/trust.json', on);
  await site.run(site.manual.block('join')[0], { on, input: await site.shell('offshore invite seeder seeder-3') });
  await untilSeedersUp(site, 3);
  await checkCluster(site);
}

async function restoreTrackers(site: Site, secretNumber: number): Promise<void> {
  await Promise.all(site.servers.map((on) => site.stop('tracker', on)));
  for (const path of ['offshore.secret', '/backups/today.backup']) await site.distribute(path);
  for (const on of site.servers) {
    await site.shell('rm -r /var/lib/offshore/tracker', on);
    await site.block('restore', withOwnIdentity(on, { 'secrets/1': `secrets/${secretNumber}` }));
  }
  await untilTrackersReady(site);
}
