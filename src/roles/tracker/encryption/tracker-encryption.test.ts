import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PowerSwitch, switchedFiles, switchedKv } from '../../../../test/contract/chunk-store-disk.ts';
import { MemoryKvDisk } from '../../../../test/doubles/storage/kv-memory.ts';
import { ManualClock, settle } from '../../../../test/support/manual-clock.ts';
import { MemoryFileIo } from '../../../../test/support/memory-file-io.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { seededRng } from '../../../base/rng.ts';
import { encodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { drawSecret } from '../../../platform/node-crypto.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import type { Send } from '../../../protocol/send.ts';
import { diskKeyFile, readKeyFile } from '../../../storage/encryption/key-file.ts';
import { MetaMachine } from '../../../storage/meta/machine.ts';
import { initialTrust, PeerList } from '../../access/peer-list.ts';
import { SecretStore } from '../../access/secret-store.ts';
import type { TrackerIdentity } from '../access/tracker-identity.ts';
import type { TrackerRaft } from '../tracker-raft.ts';
import { HeldShares } from './held-shares.ts';
import { openWithShares } from './key-shares.ts';
import { TrackerEncryption } from './tracker-encryption.ts';
import { TrackerLock } from './tracker-lock.ts';

const { signal } = new AbortController();
const names = ['a', 'b', 'c'];

/** The disk of tracker a, and the shares that b and c hold for it. */
class TrackerDisk {
  readonly files = new MemoryFileIo({ tearing: 'torn' });
  readonly holders = new Map<string, HeldShares>();
  readonly list = new PeerList(initialTrust({ number: 0, key: '' }, 'closed'));
  power = new PowerSwitch();
  readonly #levels = new MemoryKvDisk();
  /** A directory that was removed gets a new store. */
  readonly #removals = new Map<string, number>();

  announce(generation: number, removed = ''): void {
    const nodes = names.map(
      (name) =>
        ({
          key: name,
          name,
          url: name,
          incarnation: name,
          role: 'tracker',
          state: name === removed ? 'removed' : 'seated',
        }) as const,
    );
    const encryption = {
      generation,
      seederGeneration: 0,
      phase: 'trackers',
      coverage: 'none',
      origin: 'start',
    } as const;
    this.list.update({ ...this.list.trust, changed: (this.list.trust.changed + 1) as LogIndex, nodes, encryption });
  }

  crash(seed: number): void {
    this.power.left = 0;
    this.power = new PowerSwitch();
    for (const part of [this.files, this.#levels]) part.crash(seededRng(seed));
  }

  /** Only `unlocker` responds while the tracker is locked. */
  async start(unlocker: string) {
    const { power, list } = this;
    for (const folder of ['/data/raft-log', '/data/witness']) await this.files.makeFolder(folder);
    for (const folder of ['/', '/data']) await this.files.syncFolder(folder);
    const send: Send = ({ to, method, body }) =>
      power.pass(async () => {
        const holder = this.holders.get(to) ?? (await HeldShares.open('', new MemoryFileIo()));
        this.holders.set(to, holder);
        if (method === 'POST') await holder.store('a', JSON.parse(Buffer.concat(body).toString()), signal);
        return { status: 200, headers: {}, body: [encodeJson({ shares: to === unlocker ? holder.of('a') : [] })] };
      });
    const removeFolder = (path: string) =>
      power.pass(() => {
        this.#removals.set(path, (this.#removals.get(path) ?? 0) + 1);
        return this.files.removeFolder(path);
      });
    const openKv = async (path: string) => {
      await this.files.makeFolder(path);
      return switchedKv(await this.#levels.open(`${path} ${this.#removals.get(path)}`), power, (value) => value);
    };
    const identity = { node: { list, key: 'a' }, secrets: new SecretStore('/nonexistent') } as TrackerIdentity;
    const deps = {
      files: { ...switchedFiles(this.files, power), removeFolder },
      openKv,
      send,
      identity,
      drawSecret,
      clock: new ManualClock(),
      log: silentLog,
    };
    const lock = await TrackerLock.open({ data: '/data', peers: [], advertise: 'a' }, deps);
    void lock.waitUntilUnlocked(signal);
    await settle();
    assert.not.ok(lock.isLocked, lock.reason);
    const encryption = new TrackerEncryption({ data: '/data' }, { ...deps, lock });
    const log = await encryption.stores.open('/data/raft-log');
    await encryption.stores.open('/data/witness');
    const machine = Object.assign(Object.create(MetaMachine.prototype), { releaseIdlePin: () => undefined });
    const status = { id: 'a', voters: names, members: names.map((id) => ({ id, incarnation: id })) };
    void encryption.run({ status: () => status, machine: () => machine } as unknown as TrackerRaft, signal);
    return { log, lock, encryption };
  }
}

test('after a power loss at any step of conversion or rotation, either peer unlocks the disk, and no write is lost', async () => {
  for (let steps = 0, isFinished = false; !isFinished; steps += 1) {
    const disk = new TrackerDisk();
    const before = await disk.start('b');
    const acknowledged: Uint8Array[] = [];
    const writeUntil = async (generation: number): Promise<void> => {
      while (before.encryption.report.generation < generation) {
        const key = encodeUtf8(`l/${acknowledged.length}`);
        await before.log.write([{ kind: 'put', key, value: key }], 'synced');
        acknowledged.push(key);
      }
    };
    disk.power.left = steps;
    void (async () => {
      for (const generation of [1, 2]) {
        disk.announce(generation);
        await writeUntil(generation);
      }
      isFinished = true;
    })();
    await settle();
    disk.crash(steps);
    const after = await disk.start(steps % 2 === 0 ? 'b' : 'c');
    await settle();
    assert.equal(await after.log.getMany(acknowledged), acknowledged, `after ${steps} steps`);
    assert.is(
      after.encryption.report.generation,
      disk.list.trust.encryption?.generation,
      after.encryption.report.problem,
    );
    assert.is(after.lock.keys?.diskKeys.length, 1);
    assert.is((await disk.files.list('/data/raft-log')).filter((name) => name.startsWith('key-')).length, 1);
  }
});

test("a removed tracker's share no longer opens the disk", async () => {
  const disk = new TrackerDisk();
  await disk.start('b');
  const opens = async (holder: string) =>
    openWithShares(
      (await readKeyFile(diskKeyFile, '/data', disk.files)) ?? [],
      disk.holders.get(holder)?.of('a') ?? [],
      undefined,
    ) !== undefined;
  disk.announce(1);
  await settle();
  assert.equal(await Promise.all(names.map(opens)), [false, true, true]);
  disk.announce(1, 'c');
  await settle();
  assert.equal(await Promise.all(names.map(opens)), [false, true, false]);
  assert.is(disk.holders.get('b')?.of('a').length, 1);
});

test.run();
