// The speed of large transfers through a tunnel, compared with the direct route and with a slow link's rate.

import assert from 'node:assert/strict';
import { Shaper } from '../support/shaper.ts';
import { publicAddress, publicName, shapedPort, type World } from './world.ts';

type Seconds = readonly [put: number, get: number];

/** The times include starting the command. New bytes each time, because the cluster stores equal chunks once. */
async function transfer(world: World, megabytes: number, OFFSHORE_GATEWAY: string): Promise<Seconds> {
  const script = `head -c ${megabytes}000000 /dev/zero | openssl enc -aes-128-ctr -K $(openssl rand -hex 16) -iv $(openssl rand -hex 16) >a
TIMEFORMAT=%R; { time offshore put -qf a /home/anna/a; time offshore get -q /home/anna/a b; } 2>&1; cmp a b; rm a b`;
  const [put = NaN, get = NaN] = (await world.laptop(script, { OFFSHORE_GATEWAY })).split('\n').map(Number);
  return [put, get];
}

function median(values: readonly number[]): number {
  return values.toSorted((left, right) => left - right)[Math.floor(values.length / 2)] ?? NaN;
}

export async function proveSpeed(world: World, megabytes: number, rounds: number): Promise<string> {
  await world.startProxy('nginx');
  await world.logIn();
  await world.killProxy();
  const times = {
    direct: [] as Seconds[],
    'port forward': [] as Seconds[],
    nginx: [] as Seconds[],
    caddy: [] as Seconds[],
  };
  for (let round = 0; round < rounds; round += 1) {
    world.setDirectRoute('open');
    times.direct.push(await transfer(world, megabytes, 'none'));
    world.setDirectRoute('dropped', '443, 7200');
    times['port forward'].push(await transfer(world, megabytes, `https://${publicName}:7200`));
    for (const proxy of ['nginx', 'caddy'] as const) {
      await world.startProxy(proxy);
      times[proxy].push(await transfer(world, megabytes, `https://${publicName}`));
      await world.killProxy();
    }
  }
  const speedsOf = (each: readonly Seconds[]) =>
    ([0, 1] as const).map((at) => megabytes / median(each.map((pair) => pair[at])));
  const direct = speedsOf(times.direct);
  const rows = Object.entries(times).map(([name, each]) => {
    const cells = speedsOf(each).map((speed, at) => ({ speed, ratio: speed / (direct[at] ?? NaN) }));
    const text = cells.map(
      ({ speed, ratio }, at) => `${['put', 'get'][at]} ${speed.toFixed(0)} MB/s (${ratio.toFixed(2)})`,
    );
    return { text: `\n  ${name.padEnd(13)}${text.join(', ')}`, isFast: cells.every(({ ratio }) => ratio >= 0.5) };
  });
  const report = rows.map(({ text }) => text).join('');
  assert.ok(
    rows.every(({ isFast }) => isFast),
    `below 0.5 of the direct speed:${report}`,
  );
  return report;
}

export async function proveLink(world: World, rounds: number): Promise<string> {
  const megabytes = 300;
  await world.logIn();
  await using shaper = new Shaper({ bitsPerSecond: 100e6, roundTripMs: 40 });
  await shaper.forward({ host: publicAddress, port: 443 }, { host: publicAddress, port: shapedPort });
  const times: Seconds[] = [];
  while (times.length < rounds) times.push(await transfer(world, megabytes, `https://${publicName}:${shapedPort}`));
  const ratios = ([0, 1] as const).map((at) => (8 * megabytes) / median(times.map((pair) => pair[at])) / 100);
  const report = `put ${ratios[0]?.toFixed(2)}, get ${ratios[1]?.toFixed(2)} of 100 Mbit/s with 40 ms`;
  assert.ok(
    ratios.every((ratio) => ratio >= 0.9),
    report,
  );
  return report;
}
