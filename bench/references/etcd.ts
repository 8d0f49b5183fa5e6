// etcd with three members on this machine, spoken to through its HTTP gateway by the sockets that our own client uses.

import { OffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { encodeUtf8 } from '../../src/base/utf8.ts';
import { httpSend, type HttpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { pause } from '../../test/cluster/live-cluster.ts';
import { answerMsMax, type Bench } from '../harness/bench.ts';
import type { Groups } from '../harness/process-usage.ts';
import { Service } from '../harness/service.ts';
import { portsOfReferences } from './ports.ts';

export const etcdPackages = ['etcd-server'] as const;

export type EtcdOperation =
  | { readonly request_put: { readonly key: string; readonly value: string } }
  | { readonly request_delete_range: { readonly key: string } };

export interface Member {
  readonly name: string;
  readonly url: string;
  service: Service;
}

const names = ['etcd-1', 'etcd-2', 'etcd-3'] as const;
/** As many as our batches have. */
const transactionMax = limits.entryCommandsMax;

export class Etcd implements AsyncDisposable {
  readonly #bench: Bench;
  readonly #members: Member[] = [];
  readonly #send: HttpSend = httpSend({ timeoutMs: answerMsMax }, { clock: nodeClock });

  /** With the timeouts that our trackers have. */
  static async start(bench: Bench): Promise<Etcd> {
    const etcd = new Etcd(bench);
    try {
      // All at once: a member answers when a majority is there.
      const started = await Promise.allSettled(names.map(async (name) => {
        etcd.#members.push({ name, url: etcd.#clientUrl(name), service: await etcd.#startMember(name, 'new') });
      }));
      for (const each of started) if (each.status === 'rejected') throw each.reason;
      return etcd;
    } catch (error) {
      await etcd[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(bench: Bench) {
    this.#bench = bench;
  }

  get groups(): Groups {
    return new Map(this.#members.map(({ name, service }) => [name, service.group]));
  }

  get urls(): readonly string[] {
    return this.#members.map(({ url }) => url);
  }

  /** The member that leads: whoever else is asked asks it. */
  async leader(): Promise<Member> {
    for (let attempt = 0; attempt < 200; attempt += 1) {
      for (const member of this.#members) {
        const { leader, header } = await this.call<{ readonly leader?: string; readonly header?: { readonly member_id?: string } }>(member.url, 'maintenance/status', {}).catch(() => ({ leader: undefined, header: undefined }));
        if (leader !== undefined && leader === header?.member_id) return member;
      }
      await pause(50);
    }
    throw new Error('etcd has no leader');
  }

  async put(url: string, key: string, value: string, signal = this.#bench.signal): Promise<void> {
    await this.call(url, 'kv/put', { key: toBase64(key), value: toBase64(value) }, signal);
  }

  /** Answers how many were found; a whole directory by its prefix. */
  async read(url: string, key: string, what: 'one' | 'prefix'): Promise<number> {
    const answer = await this.call<{ readonly kvs?: readonly unknown[] }>(url, 'kv/range', { key: toBase64(key), ...(what === 'one' ? {} : { range_end: toBase64(`${key.slice(0, -1)}0`) }) });
    return answer.kvs?.length ?? 0;
  }

  async remove(url: string, key: string): Promise<void> {
    await this.call(url, 'kv/deleterange', { key: toBase64(key) });
  }

  async transact(url: string, operations: readonly EtcdOperation[]): Promise<void> {
    await this.call(url, 'kv/txn', { success: operations });
  }

  /** Throws when the answer is none of success. */
  async call<Answer>(url: string, path: string, body: object, signal = this.#bench.signal): Promise<Answer> {
    const answer = await this.#send({ to: url, method: 'POST', path: `/v3/${path}`, headers: { 'content-type': 'application/json' }, body: [encodeUtf8(JSON.stringify(body))] }, signal);
    const text = Buffer.concat(answer.body).toString();
    if (answer.status !== 200) throw new OffshoreError('bad-answer', {}, { message: `etcd returned ${answer.status}: ${text}` });
    return JSON.parse(text) as Answer;
  }

  async restart(member: Member): Promise<void> {
    member.service = await this.#startMember(member.name, 'existing');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#send.close();
    await Promise.all(this.#members.map(({ service }) => service.stop()));
  }

  async #startMember(name: string, state: 'new' | 'existing'): Promise<Service> {
    const [client, peer] = [this.#clientUrl(name), this.#peerUrl(name)];
    return Service.start({ name, program: 'etcd', log: `${this.#bench.folder}/${name}.log`, isReady: async () => {
      await this.call(client, 'kv/range', { key: toBase64('/') });
      return true;
    }, args: [
      `--name=${name}`, `--data-dir=${this.#bench.folder}/${name}`, `--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=${names.map((each) => `${each}=${this.#peerUrl(each)}`).join(',')}`, `--initial-cluster-state=${state}`, `--heartbeat-interval=${limits.tickMs * limits.heartbeatTicks}`,
      `--election-timeout=${limits.tickMs * limits.electionTicks}`, `--max-txn-ops=${transactionMax}`, '--log-level=error',
    ] });
  }

  #clientUrl(name: string): string {
    return `http://127.0.0.1:${portsOfReferences(this.#bench) + 10 + numberOf(name)}`;
  }

  #peerUrl(name: string): string {
    return `http://127.0.0.1:${portsOfReferences(this.#bench) + 20 + numberOf(name)}`;
  }
}

function numberOf(name: string): number {
  return Number(name.split('-').at(-1));
}

export function toBase64(text: string): string {
  return Buffer.from(text).toString('base64');
}
