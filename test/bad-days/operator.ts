// An owner who knows the hardware but not OFFSHORE. Every action needs a printed sentence that asks for it, and every
// command is run as it was printed. The only translation is that `service add` runs as `serve`.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import type { Rng } from '../../src/base/rng.ts';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import { pause } from '../cluster/live-cluster.ts';
import type { Home, Machine } from './home.ts';

type Action = () => Promise<unknown>;

interface Remedy {
  readonly pattern: RegExp;
  /** Undefined if the sentence's condition does not hold. `on` is the machine that printed it, if any. */
  readonly follow: (words: readonly string[], on: Machine | undefined) => Action | undefined;
}

export class Operator {
  /** How often each remedy was followed. */
  readonly counts = new Map<string, number>();
  readonly #home: Home;
  readonly #rng: Rng;
  readonly #patienceMs: number;

  constructor(home: Home, rng: Rng, patienceMs: number) {
    this.#home = home;
    this.#rng = rng;
    this.#patienceMs = patienceMs;
  }

  /** Returns when the cluster says that it is healthy, and the hardware is. Throws at a dead end or a circle. */
  async restoreHealth(): Promise<void> {
    const home = this.#home;
    const followed: string[] = [];
    for (let sinceMs = Date.now(), last = ''; ; await pause(1000)) {
      const isHealthy = await this.#isHealthy();
      const faults = this.#faults();
      if (isHealthy && faults.length === 0) return;
      const status = isHealthy && Date.now() - sinceMs < 5000 ? '' : (await home.run(['status', '--timeout=10s'])).text;
      const texts = home.machines
        .filter(({ power }) => power === 'on')
        .map((on) => ({
          on,
          text:
            on.exit?.text.slice(-1500) ??
            on.process
              ?.text()
              .match(/^offshore: .*/gm)
              ?.join('\n'),
        }));
      const headline = status.split('\n')[0] ?? '';
      if (headline !== last) home.note(`status: ${headline}`);
      last = headline;
      const found = [...texts, { on: undefined, text: status }].flatMap(({ on, text }) =>
        this.#actionsFor(text ?? '', on),
      )[0];
      if (found !== undefined) {
        home.note(`${found.on?.name ?? 'status'} says:\n${found.text}\n=> ${found.name}`);
        const key = `${found.name} ${found.on?.name} ${found.sentence}`;
        assert.ok(followed.filter((each) => each === key).length < 3, `a circle: ${key}`);
        followed.push(key);
        this.counts.set(found.name, (this.counts.get(found.name) ?? 0) + 1);
        await found.action();
        sinceMs = Date.now();
      } else if (Date.now() - sinceMs > this.#patienceMs) {
        home.note(status);
        assert.fail(
          isHealthy ? `healthy although ${faults.join(', ')}` : `a dead end: ${headline} (${faults.join(', ')})`,
        );
      }
    }
  }

  #actionsFor(text: string, on: Machine | undefined) {
    return Object.entries(this.#remedies).flatMap(([name, { pattern, follow }]) =>
      [...text.matchAll(pattern)].flatMap(([sentence, ...words]) => {
        const action = follow(words, on);
        return action === undefined ? [] : [{ name, on, text, sentence, action }];
      }),
    );
  }

  /** A cluster with fewer than three disks has fewer copies than its class, and is healthy with one on each disk. */
  async #isHealthy(): Promise<boolean> {
    const { stdout, code } = await this.#home.run(['status', '--json', '--timeout=10s']);
    const status: ClusterStatus | undefined = stdout.startsWith('{') ? JSON.parse(stdout) : undefined;
    if (status?.leader === undefined || status.clock?.doubted || status.secret?.copy === 'unsaved') return false;
    const { trackers, seeders, classes } = status;
    const disks = this.#home.diskCount;
    return (
      (code === 0 || disks < 3) &&
      seeders.length === disks &&
      trackers.length === this.#home.machines.length &&
      trackers.filter(({ seat }) => seat === 'voter').length === (trackers.length === 3 ? 3 : 1) &&
      trackers.every(({ role, disk, stalled }) => role !== 'unreachable' && disk === 'ample' && !stalled) &&
      seeders.every(({ state, condition, unlisted }) => state === 'up' && condition === 'open' && !unlisted) &&
      [...trackers, ...seeders].every(({ clockAheadMs }) => clockAheadMs === undefined) &&
      classes.every(
        ({ moving, behind, damaged, stale, survival }) =>
          moving + behind + damaged + stale === 0 &&
          survival.every(({ state, losses }) => state === 'readable' && losses >= Math.min(3, disks) - 1),
      )
    );
  }

  #faults(): readonly string[] {
    return this.#home.machines.flatMap(({ name, isRunning, host }) => [
      ...(isRunning ? [] : [`${name} is not running`]),
      ...(host.clockShiftMs === 0 ? [] : [`the clock of ${name} is wrong`]),
      ...host.disks.flatMap(({ state }) => (state === 'mounted' ? [] : `a disk of ${name} is ${state}`)),
    ]);
  }

  #machine(name: string | undefined): Machine | undefined {
    return this.#home.machines.find((each) => each.name === name?.replace(/-disk\d+$/, ''));
  }

  #isLost(name: string | undefined): boolean {
    return ['dead', 'away'].includes(this.#machine(name)?.power ?? '');
  }

  /** As the owner would judge it: most machines are up, or one has been made the cluster. */
  async #worksWithout(machine: Machine): Promise<boolean> {
    for (let tries = 0; tries < 4 && this.#home.running.some((each) => each !== machine); tries++)
      if ((await this.#home.run(['ls', '/', '--timeout=8s'])).code === 0) return true;
    return false;
  }

  /** Questions are answered with yes. */
  #run(command = ''): Promise<{ readonly stdout: string }> {
    const words = command.split(' ').slice(1);
    return this.#home.must(/ (?:remove|replace) /.test(command) ? [...words, '--yes'] : words, this.#home.secret);
  }

  async #serve(machine: Machine, command: string | undefined, input: string): Promise<void> {
    const words = (command ?? '').replace(/^(?:sudo )?offshore (?:serve|service add) /, '').split(' ');
    const args = words.flatMap((word) => (word === 'DIRECTORY…' ? machine.host.directories : word));
    const typed = machine
      .typedOptions()
      .filter((option) => !args.some((word) => word.startsWith(option.split('=')[0] ?? '')));
    await machine.serve([...typed, ...args], input);
    this.#home.note(
      `${machine.name}$ offshore serve ${args.join(' ')}\n${machine.exit?.text ?? machine.process?.text()}`,
    );
    const isRefused = /still alive|already been recovered/.test(machine.exit?.text ?? '');
    assert.ok(machine.isRunning || isRefused, `${command} failed: ${machine.exit?.text}`);
  }

  async #recover(machine: Machine, command: string | undefined): Promise<void> {
    this.#home.recoveries += 1;
    await this.#serve(machine, command, `${this.#home.secret.trim()}\ny\n`);
  }

  async #rejoin(machine: Machine, invite: string | undefined, join: string | undefined): Promise<void> {
    await this.#serve(machine, join, (await this.#run(invite?.replace('NAME', machine.name))).stdout);
  }

  async #replaceOrRemove(machine: Machine, replace: string | undefined, remove: string | undefined): Promise<void> {
    const home = this.#home;
    const isReplaced = this.#rng() < 0.5;
    const { stdout, text } = await home.must([...((isReplaced ? replace : remove) ?? '').split(' ').slice(1), '--yes']);
    await home.discard(machine);
    if (!isReplaced) return;
    const join = /`(offshore serve --join [^`]*)`/.exec(text)?.[1];
    await this.#serve(await home.newMachine(1 + Math.floor(2 * this.#rng()), machine.name), join, stdout);
  }

  /** In the order in which the owner prefers them. */
  readonly #remedies: Readonly<Record<string, Remedy>> = {
    'mount the disk': {
      pattern: /(\S+) is (?:not working|empty)\b.*[Mm]ount its disk|Mount the machine's first disk/g,
      follow: ([name], on) => {
        const machine = on ?? this.#machine(name);
        const disk = machine?.host.disks.find(({ state }) => state === 'unplugged');
        if (machine === undefined || disk === undefined) return undefined;
        return async () => {
          await machine.stop('SIGTERM');
          disk.restore();
          await machine.boot();
        };
      },
    },
    'free space': {
      pattern: /(\S+) is (?:nearly full|full|not working)\. Free some space.*|Free some space if the first disk/g,
      follow: ([name], on) => {
        const machine = on ?? this.#machine(name);
        const disk = machine?.host.disks.find(({ state }) => state === 'full');
        if (machine === undefined || disk === undefined) return undefined;
        return async () => {
          disk.restore();
          if (!machine.isRunning) await machine.boot();
        };
      },
    },
    'use a new disk, or do without': {
      pattern: /(\S+-disk(\d+)) is not working\. .* run the machine's setup command again, or run `([^`]+)`/g,
      follow: ([name, number, remove]) => {
        const machine = this.#machine(name);
        const disk = machine?.host.disks.find(({ path }) => path.endsWith(`disk${number}`));
        if (!machine?.isRunning || (disk !== undefined && existsSync(disk.directory))) return undefined;
        return async () => {
          if (disk !== undefined && this.#rng() < 0.6) return this.#serve(machine, 'offshore serve DIRECTORY…', '');
          await this.#run(remove);
          if (disk === undefined) return;
          machine.host.removeDisk(disk);
          await machine.boot();
        };
      },
    },
    restart: {
      pattern: /(\S+) is not working\. .* and restart OFFSHORE/g,
      follow: ([name]) => {
        const machine = this.#machine(name);
        return machine?.isRunning && Date.now() - machine.startedMs > 20_000 ? () => machine.boot() : undefined;
      },
    },
    'start the machine': {
      pattern: /(\S+) is not responding\. Start it|: start ([^.]+)\./g,
      follow: ([name, names]) => {
        const machine = (name ?? names)
          ?.split(', ')
          .map((each) => this.#machine(each))
          .find((each) => each?.power === 'off');
        return machine && (() => machine.boot());
      },
    },
    'set the clock': {
      pattern: /CLOCK: the clock of (\S+) /g,
      follow: ([name]) => {
        const host = this.#machine(name)?.host;
        return host?.clockShiftMs
          ? () =>
              pause(0)
                .then(() => host.setClock(0))
                .then(() => pause(3000))
          : undefined;
      },
    },
    'confirm the clock': {
      pattern: /CLOCK: the clock of (\S+) .* is right, (?:you may )?run `([^`]+)`/g,
      follow: ([name, command]) =>
        this.#machine(name)?.host.clockShiftMs === 0 ? () => this.#run(command) : undefined,
    },
    'rejoin or recover': {
      pattern:
        /If the cluster works without this machine, run `([^`]+)` .* to `([^`]+)` here\. Otherwise, run `([^`]+)`/g,
      follow: ([invite, join, recover], on) =>
        on &&
        (async () => ((await this.#worksWithout(on)) ? this.#rejoin(on, invite, join) : this.#recover(on, recover))),
    },
    rejoin: {
      pattern: /To (?:rejoin with its data|add this machine again), run `([^`]+)` .* to `([^`]+)` here/g,
      follow: ([invite, join], on) => on && (() => this.#rejoin(on, invite, join)),
    },
    'recover from the newer copy': {
      pattern:
        /from the newer copy of the names, run `([^`]+)`|newer changes, stop OFFSHORE on (\S+), and run `([^`]+)` there/g,
      follow: ([here, name, there], on) => {
        const machine = name === undefined ? on : this.#machine(name);
        return (
          machine && (() => this.#recover(machine, here ?? there).then(() => (on?.isRunning ? undefined : on?.boot())))
        );
      },
    },
    recover: {
      pattern: /If (.+) will never return, stop OFFSHORE on (\S+), and run `([^`]+)` there/g,
      follow: ([names = '', name, command]) => {
        const machine = this.#machine(name);
        const areLost = names.split(/, | and /).every((each) => this.#isLost(each));
        return machine && areLost ? () => this.#recover(machine, command) : undefined;
      },
    },
    'replace or remove the machine': {
      pattern: /(\S+) is not responding\. .* If it will not return, run `([^`]+)` for a new machine, or `([^`]+)`/g,
      follow: ([name, replace, remove]) => {
        const machine = this.#machine(name);
        if (machine?.power === 'away') return () => machine.boot();
        return machine?.power === 'dead' ? () => this.#replaceOrRemove(machine, replace, remove) : undefined;
      },
    },
    'replace the disk': {
      pattern: /(\S+) is empty\. If that is a new disk, run `([^`]+)`/g,
      follow:
        ([, command]) =>
        () =>
          this.#run(command),
    },
    'save the secret': { pattern: /SECRET NOT SAVED/g, follow: () => () => this.#home.saveSecret() },
    unlock: {
      pattern: /(offshore unlock(?: --tracker [\w:/.]+\d)?)/g,
      follow:
        ([command]) =>
        () =>
          this.#run(command),
    },
  };
}
