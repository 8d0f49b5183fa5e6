// One seed: a home, a sequence of events while files are written, and an operator who puts each of them right.

import assert from 'node:assert/strict';
import { messageOf } from '../../src/base/errors.ts';
import { pause } from '../cluster/live-cluster.ts';
import { seededRng } from '../../src/base/rng.ts';
import { events, pick, waitForNameCopies } from './events.ts';
import { Files } from './files.ts';
import { Home } from './home.ts';
import { Operator } from './operator.ts';

export interface SeedOptions {
  readonly directory: string;
  readonly program: string;
  readonly events: number;
  /** These events in this order, instead of drawn ones. */
  readonly only: readonly string[];
  readonly patienceMs: number;
}

export interface SeedResult {
  readonly summary: string;
  readonly failure: string | undefined;
  readonly transcript: readonly string[];
  readonly remedies: ReadonlyMap<string, number>;
}

export async function runSeed(seed: number, options: SeedOptions): Promise<SeedResult> {
  const rng = seededRng(seed);
  // Twelve consecutive seeds have every combination.
  const [machines, encrypted, backup] = [1 + (seed % 3), seed % 2 === 1, seed % 4 >= 2];
  const network = {
    directory: `${options.directory}/${seed}`,
    bridge: `home${seed}`,
    program: options.program,
    diskSize: '1g',
  };
  const unlockFile = encrypted && (machines === 1 || seed % 8 < 4);
  const home = new Home(network, { encrypted, unlockFile, backup, asService: seed % 5 >= 2 });
  const [files, operator] = [new Files(home), new Operator(home, rng, options.patienceMs)];
  const disks = Array.from({ length: machines }, () => pick(rng, machines === 1 ? [1, 2, 2] : [1, 1, 2]));
  const happened: string[] = [];
  let failure: string | undefined;
  try {
    await home.setUp(disks);
    await home.must(['mkdir', '/files']);
    await operator.restoreHealth();
    const history = await writeHistory(home);
    for (let at = 0; at < (options.only.length || options.events); at++) {
      assert.equal(await files.write('60s'), undefined, 'a healthy cluster refused a file');
      await files.verify('none');
      const possible = Object.keys(events).filter((name) => events[name]?.isPossible?.(home) ?? true);
      const name = options.only[at] ?? pick(rng, possible);
      if (!possible.includes(name)) continue;
      await (home.machines.length === 1 && /disk|bit|rollback/.test(name)
        ? waitForNameCopies(home)
        : operator.restoreHealth());
      happened.push(name);
      home.note(`EVENT ${name}`);
      const recoveries = home.recoveries;
      const writing = pause(rng() * 300).then(async () => [await files.write(), await files.write()]);
      await pause(500);
      await events[name]?.happen({ home, files, rng });
      await writing;
      await operator.restoreHealth();
      // A scrub would find silent damage within weeks, which the next event does not leave it.
      if (name === 'flipped-bit') await home.run(['fsck', '--verify']).then(() => operator.restoreHealth());
      await files.verify(home.recoveries > recoveries ? 'recent' : 'none');
      assert.equal((await home.run(['cat', '/letter', '--at', history])).text, 'first', '--at found another version');
    }
  } catch (error) {
    failure = messageOf(error);
    for (const { name, process } of home.machines) home.note(`${name} printed:\n${process?.text().slice(-3000)}`);
  } finally {
    await home.close();
  }
  const kind = [
    `disks ${disks.join('+')}`,
    ...Object.keys(home.options).filter((key) => home.options[key as 'backup']),
  ];
  const summary = `seed ${seed} (${kind.join(', ')}): ${happened.join(', ')}; ${files.count} files`;
  return { summary, failure, transcript: home.transcript, remedies: operator.counts };
}

/** Returns a time between two versions of a file. */
async function writeHistory(home: Home): Promise<string> {
  await home.must(['config', 'set', 'history-thinning', 'off']);
  await home.must(['put', '-', '/letter'], 'first');
  await pause(1100);
  const time = new Date().toISOString();
  await pause(1100);
  await home.must(['put', '--force', '-', '/letter'], 'second');
  return time;
}
