// The recipes that add, replace and remove trackers and seeders, and those that change where data is stored.
// Each scenario ends with a check that the cluster still reads and stores files.

import { checkCluster, untilSeedersUp } from './cluster.ts';
import type { Site } from './site.ts';

export async function trackers(site: Site): Promise<void> {
  await site.block('tracker-ls');
  await site.inline('tracker transfer [NAME]', { fill: { '[NAME]': '' } });
  await site.inline('tracker snapshot');
  await replaceTracker(site);

  const [invite, start, add, remove] = site.manual.block('add-tracker');
  await site.run(start, { on: site.spare, fill: { '…': await site.run(invite) } });
  await site.until('curl -sf http://10.0.0.4:7000/healthz');
  await site.run(add, { input: 'y' });
  await site.until('curl -sf http://10.0.0.4:7000/readyz');
  await site.run(remove, { input: 'y' });
  await site.until('! curl -sf http://10.0.0.4:7000/healthz');
  await site.shell('offshore secret --json | jq -e \'.copy != "saved"\'');
  await checkCluster(site);
}

async function replaceTracker(site: Site): Promise<void> {
  const [, on] = site.servers;
  await site.stop('tracker', on);
  await site.shell('rm -r /var/lib/offshore/tracker', on);
  const [invite, start, replace, save] = site.manual.block('replace-tracker');
  await site.run(start, { on, fill: { '…': await site.run(invite) } });
  await site.until('curl -sf http://10.0.0.2:7000/healthz');
  await site.run(replace, { input: 'y' });
  await site.run(save);
  await site.shell(`offshore secret --json | jq -e '.number > 1 and .copy == "saved"'`);
  await checkCluster(site);
}

export async function seeders(site: Site): Promise<void> {
  await site.block('seeder-ls');
  await replaceDisk(site);

  const [invite, add] = site.manual.block('machines');
  await site.run(add, { on: site.spare, input: await site.run(invite) });
  await untilSeedersUp(site, 4);
  const attic = { fill: { NAME: 'attic', RACK: 'rack-b' }, input: 'y' };
  await site.inline('seeder label NAME zone=RACK', attic);
  await site.inline('seeder maintenance NAME on', attic);
  await site.shell('offshore seeder maintenance attic off');
  await site.inline('seeder drain NAME', attic);
  await site.inline('seeder remove NAME', attic);
  await site.shell('systemctl stop offshore-seeder-attic', site.spare);

  for (const name of ['a', 'b', 'c']) {
    const input = await site.shell(`offshore invite seeder ${name}`);
    await site.run(add, { on: site.spare, input, fill: { disk1: name } });
    await site.until(`offshore seeder ls --json | jq -se 'any(.name == "${name}")'`);
  }
  await site.shell('offshore mkdir /archive; offshore put sample /archive/sample');
  await site.block('policy');
  await site.until('offshore stat --json /archive/sample | grep -F ec=4+2');
  await site.shell('offshore cat /archive/sample | cmp - sample');
  await site.inline('offshore config set balance off');
  await checkCluster(site);
}

async function replaceDisk(site: Site): Promise<void> {
  const [, on] = site.servers;
  const fill = { NAME: 'seeder-2' };
  await site.stop('seeder', on);
  await site.shell('rm -r /srv/offshore/disk1', on);
  await site.run(site.manual.block('join')[0], { on, input: await site.inline('invite seeder NAME', { fill }) });
  await site.until(`(offshore seeder ls --json || true) | jq -se 'any(.state == "wiped")'`);
  await site.inline('offshore seeder replace NAME', { fill, input: 'y' });
  await site.inline('repair --wait');
  await site.inline('offshore fsck');
}
