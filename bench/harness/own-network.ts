// A network namespace of the benchmark's own, for references that refuse 127.0.0.1. It has one address, which nobody outside can reach.

import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Unavailable } from './unavailable.ts';

export const ownNetworkPackages = ['iproute2'] as const;

export interface Program {
  readonly program: string;
  readonly args: readonly string[];
}

export class OwnNetwork implements Disposable {
  readonly host: string;
  readonly #name: string;
  readonly #branches: OwnNetwork[] = [];

  constructor(number = 0) {
    this.host = `10.56.${number}.1`;
    this.#name = `offshore-bench-${process.pid}-${number}`;
    if (process.getuid?.() !== 0) throw new Unavailable('a network namespace needs root');
    try {
      ip('netns', 'add', this.#name);
      ip('-n', this.#name, 'link', 'set', 'lo', 'up');
      ip('-n', this.#name, 'address', 'add', `${this.host}/32`, 'dev', 'lo');
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  /** The same program in this network; files and mounts stay those of everybody (`ip netns exec` would hide a mount that it makes). */
  enter({ program, args }: Program): Program {
    return { program: 'nsenter', args: [`--net=/run/netns/${this.#name}`, program, ...args] };
  }

  /** Until it is disposed of, the sockets and the children of the calling thread are in this network. */
  enterHere(): Disposable {
    const setns = createRequire(`${process.cwd()}/`)('koffi').load(null).func('int setns(int fd, int type)');
    const [outside, inside] = [openSync('/proc/thread-self/ns/net', 'r'), openSync(`/run/netns/${this.#name}`, 'r')];
    const enter = (fd: number): void => {
      if (setns(fd, 0) !== 0) throw new Unavailable('cannot enter a network namespace');
      closeSync(fd);
    };
    enter(inside);
    return { [Symbol.dispose]: () => enter(outside) };
  }

  /** Another namespace, whose only link leads here. Branches reach each other through this one. */
  branch(number: number): OwnNetwork {
    const branch = new OwnNetwork(number);
    this.#branches.push(branch);
    const wire = `branch-${number}`;
    ip('-n', this.#name, 'link', 'add', wire, 'up', 'type', 'veth', 'peer', 'name', 'hub', 'netns', branch.#name);
    ip('-n', branch.#name, 'link', 'set', 'hub', 'up');
    ip('-n', this.#name, 'route', 'add', branch.host, 'dev', wire);
    ip('-n', branch.#name, 'route', 'add', 'default', 'via', this.host, 'dev', 'hub', 'onlink');
    ip('netns', 'exec', this.#name, 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward');
    // SeaweedFS also listens 10,000 above each of its ports, where an outgoing connection could be first.
    ip('netns', 'exec', branch.#name, 'sh', '-c', 'echo 45000 60999 > /proc/sys/net/ipv4/ip_local_port_range');
    return branch;
  }

  /** Of a branch. */
  limitSending(mbitPerSecond: number): void {
    ip('netns', 'exec', this.#name, ...`tc qdisc add dev hub root tbf rate ${mbitPerSecond}mbit burst 128k latency 50ms`.split(' '));
  }

  [Symbol.dispose](): void {
    for (const branch of this.#branches) branch[Symbol.dispose]();
    spawnSync('ip', ['netns', 'delete', this.#name], { stdio: 'ignore' });
  }
}

function ip(...args: readonly string[]): void {
  const { status, stderr } = spawnSync('ip', args, { encoding: 'utf8' });
  if (status !== 0) throw new Unavailable(`ip ${args.join(' ')}: ${stderr.trim()}`);
}
