// Creates the closed cluster of docs/operations.md, "Create a cluster", which most scenarios share. Also has the
// checks that show whether a cluster still works after a recipe.

import type { Machine } from '../three-pcs/home-network.ts';
import type { RunOptions, Site } from './site.ts';

export async function createCluster(site: Site): Promise<void> {
  await createSecret(site);
  for (const on of site.servers) await site.block('start-tracker', withOwnIdentity(on));
  await untilTrackersReady(site);
  const [foreground, service] = site.manual.block('join');
  await site.run(service, { input: await site.block('first-login') });
  for (const on of site.servers.slice(1))
    await site.run(foreground, { on, input: await site.shell(`offshore invite seeder seeder-${numberOf(on)}`) });
  await startGateway(site);
  await storeSample(site);
}

async function startGateway(site: Site): Promise<void> {
  const [invite, start] = site.manual.block('gateway');
  await site.run(start, { on: site.gateway, fill: { '…': await site.run(invite) } });
  await site.until('curl -sf http://10.0.0.9:7000/readyz');
}

export async function createSecret(site: Site): Promise<void> {
  await site.block('make-secret');
  await site.distribute('offshore.secret');
}

export function numberOf(machine: Machine): string {
  return machine.name.slice(-1);
}

/** Adapts an example for the first machine to another machine. */
export function withOwnIdentity(on: Machine, fill: RunOptions['fill'] = {}): RunOptions {
  const replacements = ['--id=tracker-', '--id=pc', '--listen=10.0.0.'].map((start) => [
    `${start}1`,
    start + numberOf(on),
  ]);
  return { on, fill: { ...Object.fromEntries(replacements), ...fill } };
}

export async function untilTrackersReady(site: Site): Promise<void> {
  for (const on of site.servers) await site.until(`curl -sf http://10.0.0.${numberOf(on)}:7000/readyz`);
}

export async function untilSeedersUp(site: Site, count: number): Promise<void> {
  await site.until(`offshore seeder ls --json | jq -se 'map(select(.state == "up")) | length == ${count}'`);
}

export async function storeSample(site: Site): Promise<void> {
  await untilSeedersUp(site, 3);
  await site.shell('head -c 2000000 /dev/urandom > sample; offshore mkdir /photos; offshore put sample /photos/sample');
  await checkCluster(site);
}

/** All nodes are healthy, old data is readable, new data can be stored, and a client without a key is refused. */
export async function checkCluster(site: Site): Promise<void> {
  await site.until('offshore status');
  await site.shell(`offshore cat /photos/sample | cmp - sample
head -c 100000 /dev/urandom | offshore put - /probe-$RANDOM$RANDOM
cd /; XDG_CONFIG_HOME=/tmp/no-keys offshore ls / && exit 1 || test $? = 6`);
}
