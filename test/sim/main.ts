// `npm run sim`: plays seeds on all cores, counts what went wrong in the simulated world and says how to see a failing seed again.

import { amount, flag, text, toldOptions, whole } from '../support/told-options.ts';
import { playOnWorkers, serveParent } from './fleet.ts';
import { Tally } from './tally.ts';
import { worlds, type WorldName } from './worlds.ts';

const options = toldOptions({ name: 'sim', about: 'Runs the deterministic simulator, and reports the seeds that violate an invariant.' }, {
  seeds: whole(undefined, 'number of seeds (default: 100, or as many as --minutes allows)'), first: whole(1, 'the first seed'), minutes: amount(undefined, 'start no new seeds after this many minutes'), jobs: whole(2, 'number of seeds to run in parallel'),
  seed: whole(undefined, 'run only this seed'), trace: flag('with --seed, print every event'), 'trackers-only': flag('simulate only trackers, with more frequent and harsher faults'),
  backup: flag('simulate off-site backups, with two runners and a failing target'),
  recovery: flag('simulate wrong clocks, and a recovery from one of three machines'),
  volumes: flag('simulate mounts that fill a volume, and a CSI controller that is killed'),
  encrypted: flag('simulate a closed cluster that encrypts its disks and rotates their keys'),
  closed: flag('simulate a closed cluster, which requires keys'), worker: text(undefined, 'internal: run as a worker for this kind of simulation'),
});

const world: WorldName = options['trackers-only'] ? 'trackers' : options.recovery ? 'recovery' : options.volumes ? 'volumes' : options.backup ? 'backup' : options.encrypted ? 'encrypted' : options.closed ? 'closed' : 'cluster';
/** Failing seeds after which a run is not worth going on. */
const failuresMax = 20;

async function playOne(seed: number): Promise<number> {
  const result = await worlds[world](seed, options.trace ? (line) => process.stdout.write(`${line}\n`) : undefined);
  process.stdout.write(`seed ${seed}: ${result.events} events, ${result.operations} operations, hash ${result.hash}\n${result.violation ?? 'no violation'}\n`);
  return result.violation === undefined ? 0 : 1;
}

async function playMany(): Promise<number> {
  const { first, jobs, minutes } = options;
  const tally = new Tally();
  const endMs = performance.now() + (minutes ?? Infinity) * 60_000;
  const count = options.seeds ?? (minutes === undefined ? 100 : Infinity);
  await playOnWorkers({
    world, jobs,
    next: (played) => (played < count && performance.now() < endMs && tally.failures.length < failuresMax ? first + played : undefined),
    done: (result) => {
      tally.add(result);
      if (result.problem !== undefined) process.stdout.write(`seed ${result.seed}: ${result.problem}\n`);
      if (tally.seeds % 500 === 0) process.stdout.write(`${tally.seeds} seeds, ${tally.failures.length} failed\n`);
    },
  });
  process.stdout.write(tally.report({ first, world }));
  return tally.failures.length === 0 ? 0 : 1;
}

if (options.worker !== undefined) serveParent(options.worker as WorldName);
else process.exitCode = await (options.seed === undefined ? playMany() : playOne(options.seed));
