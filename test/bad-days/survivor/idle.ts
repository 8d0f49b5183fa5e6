// Idle machines use less than 1 % of a core, and neither read nor write a disk that has only a seeder.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { pause } from '../../cluster/live-cluster.ts';
import type { Home } from '../home.ts';

export async function proveIdle(home: Home, seconds: number): Promise<string> {
  await home.must(['put', '-', '/file'], 'x'.repeat(50_000));
  // Memory is released, and the last copy of the names is written.
  await pause(90_000);
  const ticks = (): number[] =>
    home.machines.map(({ process }) => {
      const fields = readFileSync(`/proc/${process?.child.pid}/stat`, 'utf8')
        .replace(/^.*\) /, '')
        .split(' ');
      return Number(fields[11]) + Number(fields[12]);
    });
  const paths = home.machines.flatMap(({ host }) =>
    readdirSync(host.directories[1] ?? '', { recursive: true }).map((name) => `${host.directories[1]}/${name}`),
  );
  const times = (): string[] => paths.map((path) => `${path} ${statSync(path).atimeMs} ${statSync(path).mtimeMs}`);
  const [ticksBefore, timesBefore] = [ticks(), times()];
  await pause(1000 * seconds);
  const percents = ticks().map((each, at) => (each - (ticksBefore[at] ?? 0)) / seconds);
  assert.deepEqual(times(), timesBefore, 'a second disk was used');
  const text = `${percents.map((each) => `${each.toFixed(2)} %`).join(', ')} of a core, and no use of a second disk in ${seconds} s`;
  assert.ok(Math.max(...percents) < 1, text);
  return text;
}
