// A machine that reaches the cluster over a link of its own, and counts the bytes on that link.

import { execFileSync } from 'node:child_process';
import * as assert from 'uvu/assert';
import { type LinkShape, Shaper } from '../support/shaper.ts';
import { Machine } from '../three-pcs/home-network.ts';

/**
 * `kernel`: a token bucket that drops packets, as a router does. It has no delay of its own. `proxy`: the shaper, whose
 * sockets accept megabytes at once, as those of a VPN or a reverse proxy do.
 */
export interface Link extends LinkShape {
  readonly kind: 'kernel' | 'proxy';
  /** For a proxy: only these ports are slow. */
  readonly ports?: readonly number[];
}

export interface Site {
  readonly directory: string;
  /** A directory like `dist`. */
  readonly program: string;
  readonly address: string;
  readonly ports: readonly number[];
  readonly key: string;
}

export const bridgeAddress = '192.168.1.1';

let laptops = 0;

export async function startMachine(site: Pick<Site, 'directory' | 'program'>, name: string, address: string) {
  const machine = new Machine(name, address, site.directory);
  await machine.powerOn();
  await machine.must(`cp -r ${site.program} /opt/offshore; ln -s /opt/offshore/offshore /usr/local/bin/offshore`);
  return machine;
}

export class Laptop {
  readonly #machine: Machine;
  readonly #site: Site;
  #shaper: Shaper | undefined;

  static async start(site: Site, link: Link | undefined): Promise<Laptop> {
    laptops += 1;
    const laptop = new Laptop(await startMachine(site, `laptop${laptops}`, `192.168.1.${100 + laptops}`), site);
    if (link?.kind === 'kernel') await laptop.#addBuckets(link);
    if (link?.kind === 'proxy') await laptop.#addProxy(link);
    return laptop;
  }

  private constructor(machine: Machine, site: Site) {
    this.#machine = machine;
    this.#site = site;
  }

  must(commands: string): Promise<string> {
    return this.#machine.must(`set -eo pipefail; export OFFSHORE_KEY=${this.#site.key}; ${commands}`);
  }

  /** `up` and `down` include TLS, and on a kernel link the headers of packets. */
  async measure(commands: string): Promise<{ readonly seconds: number; readonly up: number; readonly down: number }> {
    const before = await this.#bytes();
    const startMs = performance.now();
    const output = await this.must(commands);
    assert.ok(!output.includes('offshore:'), output);
    const seconds = (performance.now() - startMs) / 1000;
    const after = await this.#bytes();
    return { seconds, up: after.up - before.up, down: after.down - before.down };
  }

  async stop(): Promise<void> {
    await this.#machine.powerOff();
    this.#machine.wipeDisk();
    await this.#shaper?.[Symbol.asyncDispose]();
  }

  async #bytes(): Promise<{ readonly up: number; readonly down: number }> {
    if (this.#shaper !== undefined) return this.#shaper.bytes;
    const counters = (await this.must('grep eth0: /proc/net/dev')).split(':')[1]?.trim().split(/\s+/) ?? [];
    return { down: Number(counters[0]), up: Number(counters[8]) };
  }

  async #addBuckets({ bitsPerSecond, queueMs = 100 }: Link): Promise<void> {
    const bucket = `root tbf rate ${bitsPerSecond}bit burst 16k latency ${queueMs}ms`;
    await this.must(`tc qdisc add dev eth0 ${bucket}`);
    execFileSync('tc', `qdisc add dev ${this.#machine.name}-1 ${bucket}`.split(' '));
  }

  async #addProxy(link: Link): Promise<void> {
    const { address, ports } = this.#site;
    this.#shaper = new Shaper(link);
    for (const port of link.ports ?? ports) {
      const near = await this.#shaper.forward({ host: address, port }, { host: bridgeAddress, port: 0 });
      await this.must(
        `iptables -t nat -A OUTPUT -p tcp -d ${address} --dport ${port} -j DNAT --to-destination ${bridgeAddress}:${near}`,
      );
    }
  }
}
