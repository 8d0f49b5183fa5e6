// Drives the production mount code without a kernel, simulating system calls on the files of one directory.

import { mustExist } from '../../../src/base/assert.ts';
import type { Clock } from '../../../src/base/clock.ts';
import type { Ino } from '../../../src/base/ids.ts';
import { seededRng } from '../../../src/base/rng.ts';
import type { RemoteFiles } from '../../../src/client/remote-files.ts';
import type { NodeInfo } from '../../../src/model/node-info.ts';
import { AttributeCalls } from '../../../src/mount/attribute-calls.ts';
import { type KernelNode, NodeTable } from '../../../src/mount/core/node-table.ts';
import { renameFlags } from '../../../src/mount/core/protocol.ts';
import { FileCalls } from '../../../src/mount/file-calls.ts';
import { MountContext } from '../../../src/mount/mount-context.ts';
import { NameCalls } from '../../../src/mount/name-calls.ts';
import { ReadBlocks } from '../../../src/mount/read-blocks.ts';

const { signal } = new AbortController();
const caller = { uid: 0, gid: 0, thread: 1 };
const device = {
  receive: async () => undefined,
  answer: () => undefined,
  notify: async () => undefined,
  processOf: () => 1,
  isDying: () => false,
};

export interface SimFile {
  readonly ino: Ino;
  read(start: number, end: number): Promise<Buffer>;
  write(offset: number, data: Uint8Array): Promise<void>;
  truncate(bytes: number): Promise<void>;
  chmod(mode: number): Promise<void>;
  stat(): Promise<NodeInfo>;
  setExtended(name: string): Promise<void>;
  listExtended(): Promise<string>;
  /** Equivalent to closing a duplicate of the file descriptor. */
  flush(): Promise<void>;
  fsync(): Promise<void>;
  close(): Promise<void>;
}

export class SimMount {
  readonly warnings: string[] = [];
  readonly #context: MountContext;
  readonly #files: FileCalls;
  readonly #attributes: AttributeCalls;
  readonly #names: NameCalls;
  #parent: KernelNode;

  /** `directory` is relative to the root. */
  static async start(directory: string, { files, process }: { files: RemoteFiles; process: Clock }, seed = 1) {
    const table = new NodeTable(await files.stat('/', 'never', signal));
    const deps = { remote: files, device, clock: process, rng: seededRng(seed), machineOf: () => '0123456789' };
    const mount: SimMount = new SimMount(
      new MountContext({ cacheMs: 0 }, table, { ...deps, warn: (text) => mount.warnings.push(text) }),
    );
    for (const name of directory.split('/')) mount.#parent = await mount.#lookup(name);
    return mount;
  }

  private constructor(context: MountContext) {
    this.#context = context;
    this.#files = new FileCalls(context, new ReadBlocks(signal));
    this.#attributes = new AttributeCalls(context, this.#files);
    this.#names = new NameCalls(context, this.#files, this.#attributes);
    this.#parent = context.table.root;
  }

  async create(name: string, writes: 'placed' | 'appended' = 'placed'): Promise<SimFile> {
    await this.#names.makeFile(this.#parent, { name, mode: 0o644 }, caller);
    return this.open(name, writes);
  }

  async open(name: string, writes: 'placed' | 'appended' = 'placed'): Promise<SimFile> {
    const files = this.#files;
    const node = await this.#lookup(name);
    const { handle } = await files.open(node, { access: 'write', writes, content: 'kept', existing: 'taken' }, signal);
    return {
      ino: node.ino,
      read: async (start, end) => Buffer.concat(await files.read(handle, { start, end }, signal)),
      write: (offset, data) => files.write(handle, { offset, data, origin: 'program', privileges: 'kept' }, 1),
      truncate: (bytes) => files.resize(node, bytes),
      chmod: async (mode) => void (await this.#attributes.set(node, { mode, privileges: 'kept' }, caller)),
      stat: async () => (await this.#names.attributes(node, signal)).info,
      setExtended: (name) => this.#attributes.setExtended(node, { name, value: Buffer.from('x'), flags: 0 }, signal),
      listExtended: async () => Buffer.from(await this.#attributes.extendedNames(node, signal)).toString(),
      flush: () => files.flush(handle, 1),
      fsync: () => files.sync(handle),
      close: () => files.flush(handle, 1).finally(() => files.release(handle)),
    };
  }

  rename(from: string, to: string, mode: keyof typeof renameFlags = 'never'): Promise<void> {
    const parent = this.#parent;
    return this.#names.rename({ parent, name: from }, { parent, name: to }, renameFlags[mode], caller);
  }

  async link(from: string, name: string): Promise<void> {
    await this.#names.link(await this.#lookup(from), { parent: this.#parent, name });
  }

  remove(name: string): Promise<void> {
    return this.#names.remove({ parent: this.#parent, name }, 'file', caller);
  }

  /** Gives a file a path that it no longer has, as a late report of an earlier move does. */
  mislocate({ ino }: SimFile, path: string): void {
    const { table } = this.#context;
    table.foundAt(mustExist(table.ofIno(ino), 'an open file is in the table'), path);
  }

  async fsyncDirectory(): Promise<void> {
    await this.#context.held?.sync(this.#parent.ino);
  }

  async #lookup(name: string): Promise<KernelNode> {
    const { node } = await this.#names.lookup(this.#parent, name, signal);
    return mustExist(this.#context.table.get(node), 'a lookup adds its node to the table');
  }
}
