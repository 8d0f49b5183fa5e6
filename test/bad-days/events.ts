// What happens to a home. No event destroys the last copy of a file that the cluster has had time to copy.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { day, hour } from '../../src/base/limits/measures.ts';
import type { Rng } from '../../src/base/rng.ts';
import { pause } from '../cluster/live-cluster.ts';
import type { Files } from './files.ts';
import { type Home, Machine } from './home.ts';
import { system } from './host.ts';

export interface Scene {
  readonly home: Home;
  readonly files: Files;
  readonly rng: Rng;
}

export interface Event {
  readonly isPossible?: (home: Home) => boolean;
  readonly happen: (scene: Scene) => Promise<unknown>;
}

export function pick<Item>(rng: Rng, items: readonly Item[]): Item {
  return items[Math.floor(rng() * items.length)] as Item;
}

function choose({ home, rng }: Scene, what: string, count = 1): readonly [Machine, ...Machine[]] {
  const shuffled = home.machines.map((machine) => ({ machine, order: rng() })).sort((a, b) => a.order - b.order);
  const chosen = shuffled.slice(0, count).map(({ machine }) => machine);
  home.note(`${what}: ${chosen.map(({ name }) => name).join(', ')}`);
  return chosen as [Machine, ...Machine[]];
}

async function whileOff(machines: readonly Machine[], change: () => unknown): Promise<void> {
  await Promise.all(machines.map((machine) => machine.stop()));
  await change();
  await Promise.all(machines.map((machine) => machine.boot()));
}

async function loseMachines(scene: Scene, power: 'dead' | 'away'): Promise<void> {
  const count = pick(scene.rng, [1, scene.home.machines.length - 1]);
  for (const machine of choose(scene, power, count)) {
    machine.power = power;
    await machine.stop();
    if (power === 'dead') for (const disk of machine.host.disks) disk.erase();
  }
}

/** An image of a running machine. */
function copyDirectories(machine: Machine, targets: readonly string[]): void {
  machine.process?.child.kill('SIGSTOP');
  for (const [at, target] of targets.entries()) system('cp', '-a', machine.host.directories[at] ?? '', target);
  machine.process?.child.kill('SIGCONT');
}

function filesOf({ host }: Machine): readonly string[] {
  return host.directories
    .flatMap((directory) => readdirSync(directory, { recursive: true }).map((name) => `${directory}/${name}`))
    .filter((path) => !/\/(?:before-\d+\/|reserve$|LOG(?:\.old)?$)/.test(path))
    .filter((path) => statSync(path).isFile() && statSync(path).size > 0)
    .sort();
}

const hasOthers = (home: Home): boolean => home.machines.length > 1;
const hasCopies = (home: Home): boolean => home.diskCount > 1;

export const events: Readonly<Record<string, Event>> = {
  'new-router': {
    happen: async ({ home, rng }) =>
      rng() < 0.5 ? home.replaceRouter() : whileOff(home.machines, () => home.replaceRouter()),
  },
  'new-address': { happen: async (scene) => scene.home.renumber(choose(scene, 'new address')[0].host) },
  'new-host-name': {
    happen: (scene) => {
      const [machine] = choose(scene, 'new host name');
      return whileOff([machine], () => machine.host.system(`hostname host${Math.floor(scene.rng() * 1000)}`));
    },
  },
  rename: {
    happen: async (scene) => {
      const [[machine], name] = [choose(scene, 'renamed'), scene.home.newName()];
      await scene.home.must(['machine', 'rename', machine.name, name]);
      machine.name = name;
    },
  },
  'power-cut': { happen: ({ home }) => whileOff(home.machines, () => pause(1000)) },
  'switched-off': {
    isPossible: hasOthers,
    happen: async (scene) => {
      const [machine] = choose(scene, 'switched off');
      machine.power = 'off';
      await machine.stop(pick(scene.rng, ['SIGTERM', 'SIGKILL']));
    },
  },
  'dead-machines': { isPossible: hasOthers, happen: (scene) => loseMachines(scene, 'dead') },
  'returning-machines': { isPossible: hasOthers, happen: (scene) => loseMachines(scene, 'away') },
  'dead-disk': {
    isPossible: hasCopies,
    happen: (scene) => {
      const [machine] = choose(scene, 'dead disk');
      const disk = pick(scene.rng, machine.host.disks);
      scene.home.note(disk.path);
      // Without a unit, nothing on that computer knows any more that it was a member.
      if (machine.host.disks.length === 1 && !scene.home.options.asService) machine.power = 'dead';
      return machine.power === 'dead' ? machine.stop() : whileOff([machine], () => disk.erase());
    },
  },
  'unplugged-disk': {
    isPossible: (home) => home.options.asService,
    happen: (scene) => {
      const [machine] = choose(scene, 'unplugged disk');
      return whileOff([machine], () => pick(scene.rng, machine.host.disks).unplug());
    },
  },
  'full-disk': {
    happen: async (scene) => {
      const [machine] = choose(scene, 'full disk');
      pick(scene.rng, machine.host.disks).fill();
      if (scene.rng() < 0.3) await whileOff([machine], () => undefined);
    },
  },
  'flipped-bit': {
    happen: (scene) => {
      const [{ home, rng }, [machine]] = [scene, choose(scene, 'flipped bit')];
      return whileOff([machine], () => {
        // On a single disk, the chunks have no other copy.
        const path = pick(
          rng,
          filesOf(machine).filter((each) => hasCopies(home) || !/seeder-\d+\/.*\//.test(each)),
        );
        const bytes = readFileSync(path);
        const at = Math.floor(rng() * (bytes.findLastIndex((byte) => byte !== 0) + 1));
        bytes[at] = (bytes[at] ?? 0) ^ (1 << Math.floor(rng() * 8));
        writeFileSync(path, bytes);
        home.note(`byte ${at} of ${path}`);
      });
    },
  },
  'wrong-clock': {
    happen: async (scene) => {
      const shiftMs = pick(scene.rng, [60_000 - Date.now(), -3 * hour, 10 * day, 400 * day]);
      const machines = choose(scene, `clock off by ${Math.round(shiftMs / hour)} h`, pick(scene.rng, [1, 1, 3]));
      const shift = (): void => {
        for (const { host } of machines) host.setClock(shiftMs);
      };
      await (scene.rng() < 0.5 ? shift() : whileOff(machines, shift));
      await scene.files.write();
    },
  },
  rollback: {
    // Nothing can notice that all disks of the only machine were rolled back.
    isPossible: hasCopies,
    happen: async (scene) => {
      const [{ home, files }, [machine]] = [scene, choose(scene, 'rolled back')];
      const disks = machine.host.disks.slice(0, hasOthers(home) ? undefined : 1);
      copyDirectories(
        machine,
        disks.map(({ path }) => `${path}/image`),
      );
      await files.write();
      // Only a change that has reached another disk can reveal the rollback.
      await (hasOthers(home) ? pause(3000) : waitForNameCopies(home));
      await whileOff([machine], () => {
        for (const disk of disks) {
          disk.erase();
          system('mv', `${disk.path}/image`, disk.directory);
        }
      });
    },
  },
  clone: {
    happen: async (scene) => {
      const [{ home }, [machine]] = [scene, choose(scene, 'cloned')];
      const clone = new Machine(machine.name, await home.newHost(machine.host.disks.length), home.options);
      copyDirectories(machine, clone.host.directories);
      system('cp', `${machine.host.home}/stick`, clone.host.home);
      await clone.serve([...clone.typedOptions(), ...clone.host.directories], '\n');
      assert.match(clone.exit?.text ?? `it runs: ${clone.process?.text()}`, /is a copy of/);
      await clone.host.destroy();
    },
  },
  grow: { isPossible: (home) => home.machines.length < 3, happen: ({ home, rng }) => home.grow(pick(rng, [1, 2])) },
  shrink: {
    isPossible: hasOthers,
    happen: async (scene) => {
      const [machine] = choose(scene, 'removed');
      await scene.home.must(['machine', 'remove', machine.name, '--yes']);
      await scene.home.discard(machine);
    },
  },
};

/** With one machine, the names of the files so far must reach its other disk. */
export async function waitForNameCopies(home: Home): Promise<void> {
  const [sinceMs, [machine]] = [Date.now(), home.machines];
  await home.run(['touch', '/mark']);
  const isCopied = (directory: string): boolean =>
    readdirSync(directory).some((name) => {
      const path = `${directory}/${name}/names.backup`;
      return existsSync(path) && statSync(path).mtimeMs > sinceMs;
    });
  while (!machine?.host.directories.every(isCopied)) {
    assert.ok(Date.now() - sinceMs < 900_000, 'the names were not copied within 15 minutes');
    await pause(300);
  }
}
