// What a laptop must survive: a proxy that dies, a route that comes and goes, and a stranger who takes all tunnels.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { pause } from '../cluster/live-cluster.ts';
import { type ProxyName, publicName, type World } from './world.ts';

const MB = 1_000_000;

/** Uploads 200 MB that arrive over 20 s, and verifies them. */
async function slowUpload(world: World, name: string): Promise<void> {
  const source = `for n in $(seq 100); do head -c ${2 * MB} /dev/urandom; sleep 0.2; done | tee ${name}`;
  await world.laptop(
    `${source} | offshore put - /home/anna/${name}; offshore cat /home/anna/${name} | cmp - ${name}; rm ${name}`,
  );
}

async function until(isDone: () => boolean, work: Promise<unknown>): Promise<void> {
  const tooEarly = work.then(() => assert.fail('the work ended too early'));
  tooEarly.catch(() => undefined);
  while (!isDone()) await Promise.race([pause(50), tooEarly]);
}

export async function proveKilledProxy(world: World, proxy: ProxyName): Promise<string> {
  await world.logIn();
  const upload = slowUpload(world, 'a');
  await until(() => world.bytes > 40 * MB, upload);
  await world.killProxy();
  await pause(5000);
  await Promise.all([world.startProxy(proxy), upload]);
  return 'an upload of 200 MB survived 5 s without the proxy';
}

export async function proveRouteChange(world: World): Promise<string> {
  world.setDirectRoute('open');
  await world.logIn();
  const copy = `head -c ${2 * MB} /dev/urandom >part; dd if=part of=mnt/$n conv=fsync status=none; cmp part mnt/$n; date +%s.%N`;
  await world.laptop('mkdir mnt; offshore mount --detach -o root=/home/anna mnt');
  const copying = world.laptop(`n=0; until test -e stop; do n=$((n + 1)); ${copy}; sleep 0.2; done`);
  const upload = slowUpload(world, 'a');
  await Promise.race([pause(8000), copying, upload]);
  assert.ok(world.bytes < MB, `${world.bytes} bytes passed the gateway at home`);
  world.setDirectRoute('dropped');
  await Promise.all([upload, until(() => world.bytes > 200 * MB, copying)]);
  world.setDirectRoute('open');
  const returnedMs = Date.now();
  let [bytes, lastMs] = [0, returnedMs];
  await until(() => {
    if (world.bytes !== bytes) [bytes, lastMs] = [world.bytes, Date.now()];
    return Date.now() - returnedMs > 80_000;
  }, copying);
  assert.ok(lastMs - returnedMs < 60_000, 'the gateway still carries bytes after a minute');
  assert.equal(await world.laptop('ss -Htn state established dport = 443; touch stop'), '');
  const times = (await copying).trim().split('\n').map(Number);
  await world.laptop('offshore umount mnt');
  const pauseMax = Math.max(...times.slice(1).map((time, at) => time - (times[at] ?? 0)));
  return `no error in an upload and ${times.length} copies to a mount; longest pause ${pauseMax.toFixed(1)} s; the gateway was silent ${((lastMs - returnedMs) / 1000).toFixed(0)} s after the route returned`;
}

export async function proveStranger(world: World): Promise<string> {
  await world.logIn();
  await world.laptop('mkdir mnt; offshore mount --detach -o root=/home/anna mnt');
  const reports: string[] = [];
  for (const [kind, addresses] of [
    ['asking', 1],
    ['asking', 5000],
    ['silent', 5000],
  ] as const) {
    const stranger = world.laptop(
      `ulimit -n hard; ${world.job('stranger')} https://${publicName} ${kind} ${addresses}`,
    );
    await until(() => existsSync(`${world.user.home}/full`), stranger);
    const startMs = Date.now();
    const work = `head -c ${50 * MB} /dev/urandom >a; offshore put -f a /home/anna/a; offshore cat /home/anna/a | cmp - a
dd if=a of=mnt/b conv=fsync bs=1M status=none; for n in $(seq 10); do offshore ls /home/anna >/dev/null; done`;
    await world.laptop(work).finally(() => world.laptop('touch stop'));
    const seconds = ((Date.now() - startMs) / 1000).toFixed(0);
    const { opened, closed } = JSON.parse(await stranger);
    await world.laptop('rm stop full');
    assert.ok(closed > 0 && opened - closed < 2100, `${opened} tunnels were opened, and ${closed} closed`);
    reports.push(`${opened} ${kind} tunnels from ${addresses} addresses: the user's work took ${seconds} s`);
  }
  await world.laptop('offshore umount mnt');
  return reports.join('; ');
}
