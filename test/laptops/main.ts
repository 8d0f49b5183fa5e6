// `npm run prove -- laptops [PART…]` uses a cluster from another network, as an ordinary user. Requires root.

import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { installPackages } from '../../bench/harness/packages.ts';
import { system } from '../bad-days/host.ts';
import { type ProgramName, programs } from '../programs/programs.ts';
import { pathOfProgram } from '../support/installed.ts';
import { some, text, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { proveKilledProxy, proveRouteChange, proveStranger } from './faults.ts';
import { proveManual } from './manual.ts';
import { jobs } from './on-laptop.ts';
import { proveLink, proveSpeed } from './speed.ts';
import { proveContract, proveFolders, proveMountFiles, provePosix, provePrograms } from './suites.ts';
import { createInternet, type ProxyName, World } from './world.ts';

interface Part {
  readonly name: string;
  readonly cluster: 'serve' | 'cluster up';
  /** Absent if the part starts its own. */
  readonly proxy?: ProxyName;
  readonly prove: (world: World) => Promise<string>;
}

const names = [
  'manual',
  'contract',
  'folders',
  'mount-files',
  'programs',
  'posix',
  'killed-proxy',
  'route-change',
  'stranger',
  'speed',
  'link',
];

async function main(): Promise<void> {
  const options = toldOptions(
    { name: 'laptops', names, about: 'Uses a cluster from a network that reaches only nginx, or only Caddy.' },
    {
      proxies: some<ProxyName>(['nginx', 'caddy'], 'the proxies'),
      seeds: whole(10, 'mount-files: number of seeds'),
      programs: some(Object.keys(programs) as ProgramName[], 'programs: the programs'),
      pjdfstest: text(undefined, 'posix: the directory in which pjdfstest was built'),
      megabytes: whole(500, 'speed: size of the file'),
      rounds: whole(3, 'speed, link: transfers on each route, of which the median counts'),
    },
  );
  const missing = ['nginx', 'caddy', 'nft', 'curl', 'openssl', 'fusermount3', 'chromium'].filter(
    (name) => !pathOfProgram(name),
  );
  if (missing.length > 0) wrongUse('laptops', `these programs are required: ${missing.join(', ')}`);
  if (options.names.includes('programs'))
    for (const name of options.programs) installPackages(programs[name].packages, console.log);
  await inIsolatedNetwork(async (directory) => {
    createInternet(directory);
    const suite = options.pjdfstest;
    const parts: Part[] = [
      { name: 'manual', cluster: 'serve', prove: (world) => proveManual(world, '/') },
      { name: 'manual', cluster: 'cluster up', prove: (world) => proveManual(world, '/files/') },
      ...options.proxies.flatMap((proxy): Part[] => [
        { name: 'contract', cluster: 'cluster up', proxy, prove: proveContract },
        { name: 'folders', cluster: 'serve', proxy, prove: proveFolders },
        { name: 'mount-files', cluster: 'cluster up', proxy, prove: (world) => proveMountFiles(world, options.seeds) },
        {
          name: 'programs',
          cluster: 'serve',
          proxy,
          prove: (world) => provePrograms(world, options.programs, copyNpmCache(world)),
        },
        { name: 'posix', cluster: 'serve', proxy, prove: (world) => provePosix(world, resolve(suite ?? '')) },
        { name: 'killed-proxy', cluster: 'serve', proxy, prove: (world) => proveKilledProxy(world, proxy) },
        { name: 'stranger', cluster: 'serve', proxy, prove: proveStranger },
        { name: 'link', cluster: 'serve', proxy, prove: (world) => proveLink(world, options.rounds) },
      ]),
      { name: 'route-change', cluster: 'serve', proxy: 'nginx', prove: proveRouteChange },
      { name: 'speed', cluster: 'serve', prove: (world) => proveSpeed(world, options.megabytes, options.rounds) },
    ];
    const counts = { passed: 0, failed: 0, skipped: 0 };
    for (const { name, cluster, proxy, prove } of parts.filter((part) => options.names.includes(part.name))) {
      const title = `${name} (${[cluster, ...(proxy ? [proxy] : [])].join(', ')})`;
      if (name === 'posix' && suite === undefined) {
        process.stdout.write(`SKIPPED ${title}: requires --pjdfstest\n`);
        counts.skipped += 1;
        continue;
      }
      await using world = new World(directory);
      try {
        await world.start(cluster);
        if (proxy !== undefined) await world.startProxy(proxy);
        process.stdout.write(`ok ${title}: ${await prove(world)}\n`);
        counts.passed += 1;
      } catch (error) {
        process.stdout.write(`FAILED ${title}: ${(error as Error).message}\n`);
        counts.failed += 1;
      }
    }
    const summary = `${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`;
    if (counts.failed > 0) throw new Error(summary);
    process.stdout.write(`${summary}\n`);
  });
}

/** The laptop has no registry, so it gets a copy of this machine's cache, which has the project's packages. */
function copyNpmCache({ directory }: World): string {
  const cache = execFileSync('npm', ['config', 'get', 'cache']).toString().trim();
  system(
    'sh',
    '-ec',
    `mkdir ${directory}/npm; cp -r ${cache}/_cacache ${directory}/npm; chown -R nobody ${directory}/npm`,
  );
  return `${directory}/npm`;
}

await (jobs[process.env['LAPTOP_JOB'] ?? ''] ?? main)(process.argv.slice(2));
