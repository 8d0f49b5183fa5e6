// The other ways to get a closed cluster: the packaged units with an upgrade and a restore, several roles in one
// process, closing an open cluster, and a local cluster.

import { supportedLevel } from '../../src/storage/meta/core/levels.ts';
import type { Machine } from '../three-pcs/home-network.ts';
import {
  checkCluster,
  createSecret,
  numberOf,
  storeSample,
  untilSeedersUp,
  untilTrackersReady,
  withOwnIdentity,
} from './cluster.ts';
import type { Site } from './site.ts';

export async function systemd(site: Site, programs: { readonly from: string; readonly to: string }): Promise<void> {
  await createSecret(site);
  for (const on of site.servers) {
    await site.download(programs.from, on);
    await site.block('install', { on });
    await site.shell(`sed -i -E '/^OFFSHORE_(ID|LISTEN)=/s/([-.])1/\\1${numberOf(on)}/' packaging/systemd/*.env`, on);
    await site.block('units', { on });
  }
  await untilTrackersReady(site);
  for (const on of site.servers) {
    const invitation = await site.block('first-login', { on, fill: { 'seeder-1': `machine-${numberOf(on)}-disk1` } });
    await site.shell(
      `echo OFFSHORE_INVITE=${invitation} >> packaging/systemd/seeder.env
mkdir -p /srv/offshore/disk1; mount -t tmpfs -o mode=755 disk /srv/offshore/disk1`,
      on,
    );
    await site.block('seeder-unit', { on });
  }
  await storeSample(site);
  await upgrade(site, programs.to);

  await site.block('backup');
  await site.distribute('/backups/today.backup');
  for (const on of site.servers)
    await site.shell('systemctl stop offshore-tracker; rm -r /var/lib/offshore/tracker/*', on);
  for (const on of site.servers) await site.block('restore-unit', { on });
  await untilTrackersReady(site);
  await checkCluster(site);
}

async function upgrade(site: Site, program: string): Promise<void> {
  const [backup, install, restartSeeder, restartTracker] = site.manual.block('upgrade');
  await site.run(backup);
  for (const on of site.servers) {
    await site.download(program, on);
    await site.run(install, { on });
    await site.run(restartSeeder, { on });
  }
  for (const on of site.servers) {
    await site.run(restartTracker, { on });
    await untilTrackersReady(site);
  }
  const [get, set] = site.manual.block('level');
  const before = await site.run(get);
  await site.run(set);
  const after = await site.run(get);
  if (Number(after) !== supportedLevel) throw new Error(`The format level must be ${supportedLevel}, but is ${after}`);
  process.stdout.write(`  format level: ${before} before, ${after} after\n`);
  await checkCluster(site);
}

export async function severalRoles(site: Site): Promise<void> {
  await createSecret(site);
  const trackerOnly = { 'tracker,seeder': 'tracker', '/var/lib/offshore': '/var/lib/offshore/tracker' };
  for (const on of site.servers) {
    await site.run(site.manual.block('start-tracker')[0], { on });
    await site.block('several-roles', withOwnIdentity(on, trackerOnly));
  }
  await untilTrackersReady(site);
  await site.block('first-login');
  await inviteSeeders(site);
  await storeSample(site);
}

export async function closing(site: Site): Promise<void> {
  for (const on of site.servers) await site.block('several-roles', withOwnIdentity(on));
  await site.run(site.manual.block('first-login')[0]);
  await untilSeedersUp(site, 3);
  await site.inline('offshore secure');
  const secret = await site.inline('offshore secret make');
  for (const on of site.servers) {
    await site.write('/var/lib/offshore/tracker/secrets/1', secret, on);
    await restartWithBothRoles(site, on);
  }
  await site.until('offshore secure --json | jq -e .secret');
  await site.inline('offshore login', { input: secret });
  await inviteSeeders(site);
  await site.until(`offshore secure --json | jq -e '.nodes | all(.identity == "listed")'`);
  await site.inline('offshore secure on', { input: 'y' });
  await storeSample(site);
  await site.inline('offshore secure off', { input: 'y' });
  await site.until('offshore --tracker http://10.0.0.1:7000 ls /photos', site.spare);
}

async function inviteSeeders(site: Site): Promise<void> {
  for (const on of site.servers) {
    const invitation = await site.inline('offshore invite seeder NAME', { fill: { NAME: on.name } });
    await site.write('/var/lib/offshore/seeder/invitation', invitation, on);
    await restartWithBothRoles(site, on);
  }
}

async function restartWithBothRoles(site: Site, on: Machine): Promise<void> {
  await site.stop('tracker', on);
  await site.block('several-roles', withOwnIdentity(on));
  await untilTrackersReady(site);
}

export async function local(site: Site): Promise<void> {
  await site.inline('offshore cluster up', { fill: { up: 'up --detach' } });
  await site.shell('echo export OFFSHORE_TRACKER=http://127.0.0.1:7001,http://127.0.0.1:7003 >> exports');
  await storeSample(site);
  await site.shell('offshore cluster kill tracker-2');
  await site.inline('offshore cluster start tracker-2 --join');
  // The leader takes 5 s to notice that the old seeder has stopped.
  await site.shell('offshore tracker replace tracker-2 --yes; offshore cluster kill seeder-2; sleep 6');
  await site.inline('offshore cluster start NAME --join', { fill: { NAME: 'seeder-2' } });
  await site.inline('seeder replace NAME', { fill: { NAME: 'seeder-2' }, input: 'y' });
  await site.block('backup');
  await site.shell('offshore mkdir /after-backup; offshore cluster down');
  await site.inline('offshore cluster up --detach --restore FILE', { fill: { FILE: '/backups/today.backup' } });
  await site.inline('config set chunks tls');
  await checkCluster(site);
  await site.shell('! offshore stat /after-backup');
}
