// Clients of the simulated cluster: the production client library on a small tree that they fight over, one operation at a time each.
// Everything they saw is written down with its times, for the checker of linearizability.

import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { randomInt, seededRng, type Rng } from '../../src/base/rng.ts';
import { encodeUtf8 } from '../../src/base/utf8.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { DirectoryEntry } from '../../src/model/node-info.ts';
import type { HistoryOperation } from '../linearize/history.ts';
import { toListOutput, toNamespaceOutput, toStatOutput } from '../linearize/models/namespace.ts';
import type { NamespaceInput, NamespaceOutput } from '../linearize/models/namespace-rules.ts';
import { type Calls, openClient, requestSignal, type SimClient } from './client.ts';
import type { World } from './world.ts';

/** What a client is told when it may have happened; after any other error of a change nothing did. */
const unsure = ['outcome-unknown', 'timeout', 'aborted'] as const;
/** What the tree says to a read; other errors are the way's. */
const treeCodes = ['not-found', 'not-a-directory'] as const;

type Reply = { readonly kind: 'answer'; readonly output: NamespaceOutput } | { readonly kind: 'nothing' } | { readonly kind: 'unknown' };

interface Client extends SimClient {
  readonly rng: Rng;
}

export class Workload {
  readonly history: HistoryOperation<NamespaceInput, NamespaceOutput>[] = [];
  readonly #world: World;
  readonly #clients: readonly Client[];
  #state: 'working' | 'stopping' = 'working';
  #busy = 0;
  #made = 0;
  /** All clients work through this one, as users of a gateway do. They start together, and some hang up. */
  readonly #gateway: SimClient | undefined;
  thinkMsMax = 1000;

  constructor(options: { readonly clients: number; readonly timeoutMs: number; readonly calls?: Calls }, world: World) {
    this.#world = world;
    this.#clients = Array.from({ length: options.clients }, (_, at) => ({ ...openClient(`client-${at + 1}`, options, world), rng: seededRng(world.rng() * 2 ** 32) }));
    this.#gateway = options.calls === 'shared' ? this.#clients[0] : undefined;
  }

  start(): void {
    for (const at of this.#clients.keys()) void this.#work(at);
  }

  /** No further operation begins. */
  stop(): void {
    this.#state = 'stopping';
  }

  /** Every operation that began has ended. */
  get idle(): boolean {
    return this.#busy === 0;
  }

  async #work(at: number): Promise<void> {
    const client = this.#clients[at] as Client;
    while (this.#state === 'working') {
      await this.ask(at, this.#draw(client.rng));
      const thinkMs = this.#gateway === undefined ? client.rng() * this.thinkMsMax : this.thinkMsMax / 2 - (this.#world.nowMs % (this.thinkMsMax / 2)) + client.rng();
      await client.process.wait('think', thinkMs);
    }
  }

  async ask(client: number, input: NamespaceInput): Promise<void> {
    const own = this.#clients[client] as Client;
    const { files } = this.#gateway ?? own;
    const signal = requestSignal(this.#gateway ?? own, this.#gateway !== undefined && own.rng() < 0.02, own.rng);
    const calledAt = this.#world.nowMs;
    this.#busy += 1;
    const reply = await answerOf(files, input, signal);
    this.#busy -= 1;
    const returnedAt = reply.kind === 'unknown' ? Infinity : this.#world.nowMs;
    this.#world.trace.note(this.#world.nowMs, `client-${client + 1}`, input.kind, () => JSON.stringify({ ...input, reply }));
    if (reply.kind !== 'nothing') this.history.push({ client, input, output: reply.kind === 'answer' ? reply.output : undefined, calledAt, returnedAt });
  }

  #draw(rng: Rng): NamespaceInput {
    const name = (): string => pick(rng, ['a', 'b', 'c']);
    const path = (): string => (rng() < 0.5 ? `/${name()}` : `/${name()}/${name()}`);
    const dice = rng();
    if (dice < 0.2) return this.#publish(path());
    if (dice < 0.35) return { kind: 'stat', path: path() };
    if (dice < 0.5) return { kind: 'list', path: rng() < 0.5 ? '/' : `/${name()}` };
    if (dice < 0.65) return { kind: 'make-directory', path: path(), mode: 0o755, parents: 'must-exist' };
    if (dice < 0.8) return { kind: 'rename', from: path(), to: path(), replace: rng() < 0.7 ? 'allowed' : 'never' };
    return { kind: 'remove', path: path(), what: pick(rng, ['file', 'empty-directory', 'tree', 'tree']) };
  }

  /** Every content is written once, so that a lost or doubled write shows. */
  #publish(path: string): NamespaceInput {
    this.#made += 1;
    return { kind: 'publish', path, parents: 'must-exist', attributes: {}, content: { kind: 'inline', bytes: encodeUtf8(`content ${this.#made}`) } };
  }
}

function pick<const T>(rng: Rng, list: readonly T[]): T {
  return list[randomInt(rng, 0, list.length - 1)] as T;
}

async function answerOf(files: RemoteFiles, input: NamespaceInput, signal: AbortSignal): Promise<Reply> {
  try {
    if (input.kind === 'stat') return { kind: 'answer', output: toStatOutput(await files.stat(input.path, 'never', signal)) };
    if (input.kind === 'list') return { kind: 'answer', output: toListOutput(await collect(files.list(input.path, signal))) };
    const [outcome] = await files.run([input], { signal });
    return { kind: 'answer', output: toNamespaceOutput(mustExist(outcome, 'one outcome an operation')) };
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    if (input.kind !== 'stat' && input.kind !== 'list') return { kind: unsure.some((code) => error.code === code) ? 'unknown' : 'nothing' };
    return treeCodes.some((code) => error.code === code) ? { kind: 'answer', output: { ok: false, code: error.code } } : { kind: 'nothing' };
  }
}

async function collect(entries: AsyncIterable<DirectoryEntry>): Promise<readonly DirectoryEntry[]> {
  const all: DirectoryEntry[] = [];
  for await (const entry of entries) all.push(entry);
  return all;
}
