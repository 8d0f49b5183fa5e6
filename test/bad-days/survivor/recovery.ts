// Two of three machines lose power while files are written. The third is recovered, and later the two rejoin.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ClusterStatus } from '../../../src/protocol/status-api.ts';
import { pause } from '../../cluster/live-cluster.ts';
import type { Home, Machine } from '../home.ts';

export async function proveRecovery(home: Home, size: { files: number; megabytes: number }): Promise<string> {
  const local = home.laptop.home;
  let dataBytes = 0;
  const create = (path: string, bytes: number): void => {
    mkdirSync(dirname(`${local}/${path}`), { recursive: true });
    writeFileSync(`${local}/${path}`, randomBytes(bytes));
    if (path.startsWith('old/')) dataBytes += bytes;
  };
  for (let at = 0; at < size.files; at++) create(`old/${at % 200}/${at}`, 2000);
  for (let at = 0; at < size.megabytes / 10; at++) create(`old/large/${at}`, 10_000_000);
  const names = Array.from({ length: 3000 }, (_, at) => String(at));
  for (const name of names) create(`new/${name}`, 20_000);
  await home.must(['put', '-r', 'old', '/']);
  await home.must(['mkdir', '/new']);
  await home.waitUntilHealthy();

  const leader = (await statusOf(home)).leader;
  const survivor = home.machines.find(({ name }) => name !== leader) as Machine;
  const others = home.machines.filter((each) => each !== survivor);
  const writers = [0, 1, 2, 3].map((lane) => {
    const lines = names.filter((_, at) => at % 4 === lane).map((name) => `put --json new/${name} /new/${name}\n`);
    return home.laptop.start(['shell'], lines.join(''));
  });
  while (writers.some((each) => each.text().split('\n').length < 50)) await pause(50);
  await Promise.all(others.map((each) => each.stop()));
  await pause(2000);
  await home.laptop.killAll();
  const acknowledged: { path: string; index: number }[] = writers
    .flatMap((each) => each.text().match(/^\{.*"index".*\}$/gm) ?? [])
    .map((line) => JSON.parse(line));
  const commit = (await statusOf(home)).trackers.find(({ name }) => name === survivor.name)?.commit ?? 0;

  const startMs = Date.now();
  await survivor.serve(['--recover', '--yes', ...survivor.typedOptions(), ...survivor.host.directories], home.secret);
  await home.must(['put', '-', '/after'], 'x'.repeat(5000));
  const seconds = (Date.now() - startMs) / 1000;
  assert.ok(seconds < 120, `the recovery took ${seconds} s`);

  const missing = (await home.run(['fsck', '--all', '/new'])).text;
  const copied = await home.run(['get', '-r', '/new', 'copy']);
  const isWhole = (path: string): boolean =>
    existsSync(`${local}/copy${path.slice(4)}`) &&
    readFileSync(`${local}/copy${path.slice(4)}`).equals(readFileSync(`${local}${path}`));
  const inLog = acknowledged.filter(({ index }) => index <= commit);
  const named = inLog.filter(({ path }) => !isWhole(path));
  for (const { path } of named) assert.match(missing, new RegExp(`${path}\\b`), `${path} is not whole: ${copied.text}`);
  for (const name of readdirSync(`${local}/copy`)) assert.ok(isWhole(`/new/${name}`), `${name} has other contents`);
  await home.must(['diff', 'offshore:/old', 'local:old']);
  await home.must(['get', '-r', '/old', 'old-copy']);

  const before = others.map(({ host }) => host.receivedBytes);
  for (const machine of others) {
    await machine.boot();
    assert.match((await machine.process?.done)?.text ?? '', /recovered without this machine/);
    const { stdout } = await home.must(['invite', 'machine', machine.name]);
    await machine.serve(['--join', ...machine.typedOptions(), ...machine.host.directories], stdout);
  }
  await home.waitUntilHealthy();
  assert.equal((await statusOf(home)).trackers.filter(({ seat }) => seat === 'voter').length, 3);
  await home.must(['fsck']);
  const share = others.reduce((sum, { host }, at) => sum + host.receivedBytes - (before[at] ?? 0), 0) / dataBytes;
  assert.ok(share < 0.1, `rejoining transferred ${share} of the data`);
  return [
    `${size.files} files recovered in ${seconds.toFixed(0)} s`,
    `of ${acknowledged.length} acknowledged under load, the survivor had committed ${inLog.length}: ${inLog.length - named.length} whole, ${named.length} named by fsck`,
    `two machines rejoined with ${(100 * share).toFixed(1)} % of ${Math.round(dataBytes / 1e6)} MB`,
  ].join('; ');
}

async function statusOf(home: Home): Promise<ClusterStatus> {
  return JSON.parse((await home.run(['status', '--json'])).stdout);
}
