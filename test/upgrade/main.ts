// `npm run prove -- upgrade --from PROGRAM`: a cluster of the released executable PROGRAM becomes one of the present build, a node at a time, as
// docs/operations.md says, one of the older again, and the present one for good: then the format level rises. Meanwhile clients of both versions are at
// work, and after each step they write, and read what either wrote. Then the cluster is closed and opened again. At the end everything is there, and all
// trackers have identical states. With --closed the cluster is closed from the start (closed-cluster.ts).

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { sleep } from '../../src/async/sleep.ts';
import { limits } from '../../src/base/limits.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { supportedLevel } from '../../src/storage/meta/core/levels.ts';
import type { ShellHost } from '../access/shell-user.ts';
import { endNodes, nodeNames, startOffshore } from '../cluster/live-cluster.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { processClient } from '../support/process-client.ts';
import { withFolderKeptOnFailure } from '../support/temp-folder.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { flag, text, toldOptions } from '../support/told-options.ts';
import { upgradeClosedCluster } from './closed-cluster.ts';
import { closeAndOpen } from './closing.ts';
import { BackgroundWorkload } from './background-workload.ts';
import { featuresOfRoot, type Round, tryFeatures } from './new-features.ts';
import { mustBeRejected, mustWork, prepare } from './level-2.ts';
import { mustWorkWithoutLeases, mustWorkWithLeases } from './level-3.ts';
import { SmallFiles } from './small-files.ts';

const { from, closed } = toldOptions({ name: 'upgrade', about: 'Runs a rolling upgrade from an older release, and a rollback, while the cluster is in use.' }, { from: text('dist/offshore-linux-x64', 'executable of the older release'), closed: flag('upgrade a closed cluster of a later release, instead of an open cluster of the first release') });
const older = [resolve(from)] as const;
const newer = [process.execPath, resolve('dist/offshore')] as const;
if (!existsSync(older[0])) {
  process.stderr.write(`${older[0]} does not exist: specify a released executable with --from, or build one with npm run build:binary\n`);
  process.exit(2);
}

await withFolderKeptOnFailure(async (folder) => {
  if (closed) return upgradeClosedCluster({ folder, older: older[0], say: (line) => process.stdout.write(`${line}\n`) });
  const dir = join(folder, 'disks');
  let last: Promise<unknown> = Promise.resolve();
  const must = (program: readonly string[], args: readonly string[], stdin = ''): Promise<string> => {
    const done = run([...program, ...args], { cwd: folder, stdin });
    last = done.catch(() => undefined);
    return done;
  };
  const written = new Map<string, string>();
  const writeAndRead = async (step: string): Promise<void> => {
    for (const [name, program] of [['older', older], ['newer', newer]] as const) {
      const text = randomBytes(150_000).toString('hex');
      written.set(`/${step}-${name}`, text);
      await must(program, ['put', '-', `/${step}-${name}`], text);
    }
    for (const program of [older, newer]) {
      const texts = await must(program, ['cat', ...written.keys()]);
      if (texts !== [...written.values()].join('')) throw new Error(`after ${step}: ${program.join(' ')} read the wrong content`);
    }
    process.stdout.write(`${step}: both releases can write, and read all files\n`);
  };

  /** Waits until each tracker says so itself: they compare hashes of their states every few seconds. */
  const equalStates = async (): Promise<string> => {
    for (;;) {
      const { trackers } = await library.files.status(new AbortController().signal);
      if (trackers.some(({ state }) => state === 'differs')) throw new Error(`states differ: ${JSON.stringify(trackers)}`);
      if (trackers.length === 3 && trackers.every(({ state }) => state === 'equal')) return `${trackers.map(({ name }) => name).join(', ')} have identical states`;
      await sleep(limits.stateCompareRestMs / 10, nodeClock, new AbortController().signal);
    }
  };

  process.stdout.write(`from ${(await must(older, ['version'])).trim()}\nto   ${(await must(newer, ['version'])).trim()}\n`);
  const basePort = await freeBasePort();
  await must(older, ['cluster', 'up', '--detach', '--dir', dir, '--base-port', String(basePort), '--capacity', '1G', '--timeout', '180s']);
  const clients = ([['older', older], ['newer', newer]] as const).map(([name, program]) => new BackgroundWorkload(name, (args, stdin) => run([...program, ...args], { cwd: folder, stdin: stdin ?? '' })));
  // The library of the present program, which asks for more than its commands do.
  const trackers = [0, 1, 2].map((at) => `http://127.0.0.1:${basePort + at}`);
  const library = processClient(trackers);
  const host: ShellHost = {
    trackerUrls: trackers, path: (name) => join(folder, name),
    run: (args, options) => startOffshore(args, { cwd: folder, ...options, env: { OFFSHORE_TRACKER: trackers.join() } }).done,
    must: (args, options) => host.run(args, options).then((ran) => (ran.code === 0 ? ran : Promise.reject(new Error(`${args.join(' ')} exited ${ran.code}\n${ran.stderr}`)))),
  };
  const useFeatures = async (title: string, leader: string, round: Round): Promise<void> => {
    await host.run(['tracker', 'transfer', leader]);
    if ((await library.files.status(new AbortController().signal)).leader !== leader) return useFeatures(title, leader, round);
    process.stdout.write(`${title}:\n${await tryFeatures(featuresOfRoot(host), round)}\n  ${await equalStates()}\n`);
  };
  await unlessTold(async (over) => {
    await writeAndRead('before');
    await prepare(library.files);
    const small = new SmallFiles();
    const both = [older, newer].map((program) => (args: readonly string[]) => must(program, args));
    await small.put((args) => must(older, args), folder);
    await small.check(both, 'before');
    for (const client of clients) client.start();
    // Seeders first; and back the other way round, so that no seeder is ever older than a tracker.
    const newerNodes = [...nodeNames].reverse();
    for (const [pass, to, program, nodes] of [['1', 'newer', newer, newerNodes], ['2', 'older', older, nodeNames], ['3', 'newer', newer, newerNodes]] as const) {
      for (const node of nodes) {
        over.throwIfAborted();
        await must(program, ['cluster', 'stop', node, '--dir', dir]);
        await must(program, ['cluster', 'start', node, '--dir', dir]);
        const repair = () => must(newer, ['repair', '--wait', '--quiet', '--timeout', '180s']);
        // It exits with 5 if it meets an election, which a busy machine can cause at any time.
        await repair().catch((error: unknown) => (String(error).includes('ended with 5') ? repair() : Promise.reject(error)));
        await writeAndRead(`${pass}-${node}-${to}`);
        await mustWorkWithoutLeases(library.files, trackers);
        if (pass === '1' && node === 'tracker-3') {
          await useFeatures('an old leader', 'tracker-1', { name: 'old', level: 'old', leader: 'old' });
          await useFeatures('a new leader and two old trackers', node, { name: 'new', level: 'old', leader: 'new' });
        }
      }
      await mustBeRejected(library.files);
    }
    const level = async (): Promise<string> => (await must(newer, ['config', 'get', 'format-level'])).trim();
    const before = await level();
    await must(newer, ['config', 'set', 'format-level', String(supportedLevel)]);
    if (await level() !== String(supportedLevel)) throw new Error('the format level was not raised');
    await writeAndRead(`level-${before}-to-${supportedLevel}`);
    await mustWork(library.files);
    await useFeatures(`level ${supportedLevel}`, 'tracker-2', { name: 'raised', level: 'newest', leader: 'new' });
    await mustWorkWithLeases(library.files, both, async () => {
      await must(newer, ['cluster', 'stop', 'tracker-1', '--dir', dir]);
      const said = await must(older, ['cluster', 'start', 'tracker-1', '--dir', dir]).then(() => 'it started', String);
      if (!/ended with 2: .*tracker-1 (?:ended|exited)/s.test(said)) throw new Error(`the older release must refuse to start as a tracker: ${said}`);
      await must(newer, ['cluster', 'start', 'tracker-1', '--dir', dir]);
    });
    process.stdout.write('the features of the new levels work; the older release refuses to start as a tracker\n');
    for (const client of clients) await client.stop();
    for (const [at, client] of clients.entries()) {
      const done = [await client.check((args) => must(older, args)), await client.check((args) => must(newer, args))];
      process.stdout.write(`all writes of the ${at === 0 ? 'older' : 'newer'} client are intact: ${done[0]}\n`);
    }
    await must(newer, ['config', 'set', 'collect-grace', '5s']);
    const reads = await small.readUntilBundled(library.files, both);
    await small.check(both, 'after');
    process.stdout.write(`small files of the older program share chunks, and were read ${reads} times meanwhile\n`);
    const keyless = (args: readonly string[], stdin = ''): Promise<string> => run([...older, '--tracker', trackers.join(), ...args], { cwd: folder, stdin });
    await closeAndOpen({ dir, offshore: (args, stdin) => must(newer, args, stdin), keyless, say: (line) => process.stdout.write(`${line}\n`) });
    await writeAndRead('open-again');
    process.stdout.write(`${await equalStates()}\n`);
  }, async () => {
    await Promise.all(clients.map((client) => client.stop().catch(() => undefined)));
    await library.close();
    // It may be starting a node.
    await last;
    await endNodes(dir);
  });
});
process.stdout.write(process.exitCode ? '0 passed, 1 failed\n' : '1 passed, 0 failed\n');

/** Its standard output. The folder's cluster is what it talks to. */
function run([file = '', ...args]: readonly string[], { cwd, stdin }: { readonly cwd: string; readonly stdin: string }): Promise<string> {
  return new Promise((done, reject) => {
    const child = spawn(file, args, { cwd, stdio: ['pipe', 'pipe', 'pipe'], env: { ...process.env, OFFSHORE_TRACKER: undefined, OFFSHORE_DISKS: join(cwd, 'disks') } });
    const output: Buffer[] = [];
    let errors = '';
    child.stdout.on('data', (part: Buffer) => output.push(part));
    child.stderr.on('data', (part: Buffer) => (errors += part.toString()));
    child.on('error', reject);
    child.on('close', (code) => (code === 0 ? done(Buffer.concat(output).toString()) : reject(new Error(`${[file, ...args].join(' ')} ended with ${code}: ${errors}`))));
    child.stdin.on('error', () => undefined);
    child.stdin.end(stdin);
  });
}
