// A home with a cluster and a proxy, and an ordinary user's laptop on another network. This process is at home, inside
// `inIsolatedNetwork`. The home's firewall silently drops the laptop's packets, except those for the public ports.

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { system } from '../bad-days/host.ts';
import { executable, pause, type Ran, startOffshore } from '../cluster/live-cluster.ts';
import { UnprivilegedUser } from '../support/unprivileged-user.ts';
import { readFences } from '../three-pcs/page-blocks.ts';

export const homeAddress = '192.168.1.11';
export const publicAddress = '203.0.113.1';
export const publicName = 'files.example.org';
/** Port 7200 of the public address is forwarded to the gateway, and this one is left to a shaper. */
export const shapedPort = 8443;
export const inLaptop = ['ip', 'netns', 'exec', 'tunnel-laptop'];

export type ProxyName = 'nginx' | 'caddy';

export function fenceOf(page: string, tag: string): string {
  const fence = readFences(readFileSync(`docs/${page}`, 'utf8')).find(({ tags }) => tags.includes(tag));
  assert.ok(fence, `docs/${page} has no block "${tag}"`);
  return fence.text;
}

/** Once for all worlds. The laptop also has all addresses of 198.18.0.0/16, for strangers. */
export function createInternet(directory: string): void {
  writeFileSync(`${directory}/hosts`, `127.0.0.1 localhost\n${publicAddress} ${publicName}\n`);
  const script = `chmod 755 ${directory}; mkdir ${directory}/project; mount --bind . ${directory}/project
mount --bind ${directory}/hosts /etc/hosts; mount -t tmpfs none /run; mount -t tmpfs none /var/lib/nginx
ip address add ${homeAddress}/24 dev home
ip netns add tunnel-laptop; ip link add wan type veth peer name eth0 netns tunnel-laptop
ip address add ${publicAddress}/24 dev wan; ip link set wan up; ip route add 198.18.0.0/16 via 203.0.113.2
${inLaptop.join(' ')} sh -ec 'ip link set lo up; ip address add 203.0.113.2/24 dev eth0; ip link set eth0 up
  ip route add default via ${publicAddress}; ip route add local 198.18.0.0/16 dev lo'
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=${publicName} -keyout ${directory}/key.pem -out ${directory}/cert.pem 2>/dev/null`;
  system('sh', '-ec', script);
}

export class World implements AsyncDisposable {
  readonly directory: string;
  /** The project, where the laptop's user can read it. */
  readonly project: string;
  user!: UnprivilegedUser;
  readonly #shared: string;
  #serve: ChildProcess | undefined;
  #proxy: ChildProcess | undefined;

  constructor(shared: string) {
    this.#shared = shared;
    this.directory = `${shared}/world`;
    this.project = `${shared}/project`;
  }

  /** `cluster up` has three trackers, three seeders and a gateway in separate processes, all on 127.0.0.1. */
  async start(kind: 'serve' | 'cluster up'): Promise<void> {
    mkdirSync(`${this.directory}/laptop`, { recursive: true });
    this.setDirectRoute('dropped');
    if (kind === 'cluster up') await this.must('cluster up --detach --s3 0 --capacity 2G');
    else {
      const log = openSync(`${this.directory}/serve.log`, 'a');
      const args = ['serve', '--name=pc1', `--address=${homeAddress}`, `${this.directory}/disk`];
      this.#serve = spawn(executable, args, {
        env: { ...process.env, ...this.#variables() },
        stdio: ['pipe', log, log],
      });
      this.#serve.stdin?.end('\n');
      const output = (): string => readFileSync(`${this.directory}/serve.log`, 'utf8');
      while (!output().includes('OFFSHORE is running'))
        await pause(this.#serve.exitCode === null ? 100 : assert.fail(output()));
      await this.must('login', await this.must('secret show'));
    }
    this.user = await UnprivilegedUser.start(`${this.directory}/laptop`, inLaptop);
  }

  /** Starts the proxy with the manual's configuration. `path` ends with a slash. */
  async startProxy(name: ProxyName, path = '/', edit = (configuration: string) => configuration): Promise<void> {
    const { directory } = this;
    const upstream = `${this.#serve === undefined ? '127.0.0.1' : homeAddress}:7200`;
    const block = edit(fenceOf('operations.md', name === 'nginx' ? 'proxy' : 'caddy')).replace(
      '10.0.0.9:7000',
      upstream,
    );
    // No public authority is reachable here. nginx connects from 127.0.0.1, as it does to a gateway on that address.
    const configuration =
      name === 'caddy'
        ? `{\nlocal_certs\nskip_install_trust\nadmin off\n}\n${block}`
        : `daemon off; master_process off; pid ${directory}/nginx.pid; ${fenceOf('anywhere.md', 'limits')}
http { access_log off; proxy_bind 127.0.0.1; ssl_protocols TLSv1.2 TLSv1.3; server {
  listen 443 ssl; ssl_certificate ${this.#shared}/cert.pem; ssl_certificate_key ${this.#shared}/key.pem;
  ${block.replace('location /', `location ${path}`)} } }`;
    writeFileSync(`${directory}/Caddyfile.or.conf`, configuration);
    const args = name === 'caddy' ? ['run', '--adapter', 'caddyfile', '--config'] : ['-e', 'stderr', '-c'];
    const log = openSync(`${directory}/proxy.log`, 'a');
    const env = { PATH: `${process.env['PATH']}:/usr/sbin`, HOME: directory };
    const proxy = spawn(name, [...args, `${directory}/Caddyfile.or.conf`], { env, stdio: ['ignore', log, log] });
    this.#proxy = proxy;
    while ((await this.user.bash(`curl -ksf https://${publicName}${path}healthz`)).code !== 0)
      await pause(proxy.exitCode === null ? 100 : assert.fail(readFileSync(`${directory}/proxy.log`, 'utf8')));
  }

  killProxy(): Promise<void> {
    return kill(this.#proxy);
  }

  /** Also resets the counts of `bytes`. */
  setDirectRoute(state: 'open' | 'dropped', publicPorts = `443, ${shapedPort}`): void {
    const input = `flush ruleset
table ip home {
  counter public {}
  chain translate { type nat hook prerouting priority -100; ip daddr ${publicAddress} tcp dport 7200 dnat to ${homeAddress}; }
  chain receive { type filter hook input priority 0;
    iifname wan tcp dport { ${publicPorts} } counter name public accept
    iifname wan ${state === 'open' ? 'accept' : 'drop'}
  }
  chain send { type filter hook output priority 0;
    oifname wan tcp sport { ${publicPorts} } counter name public accept
    oifname wan ${state === 'open' ? 'accept' : 'drop'}
  }
}`;
    execFileSync('nft', ['-f', '-'], { input });
  }

  /** The bytes that have passed the public ports. */
  get bytes(): number {
    return Number(/bytes (\d+)/.exec(execFileSync('nft', ['list', 'counter', 'home', 'public']).toString())?.[1]);
  }

  /** Creates the user anna, and pastes her invitation into `login URL`. */
  async logIn(url = `https://${publicName}`): Promise<void> {
    await this.must(`config set gateway ${url}`);
    const INVITATION = await this.must('user add anna');
    await this.laptop(`echo "$INVITATION" | offshore login ${url}`, { INVITATION, SSH_CONNECTION: 'yes' });
  }

  /** Runs a command as root at home. */
  async must(command: string, stdin = ''): Promise<string> {
    const options = { cwd: this.directory, env: this.#variables(), stdin };
    return succeeded(command, await startOffshore(command.split(' '), options).done);
  }

  /** Runs a script as the laptop's user. */
  async laptop(script: string, variables: Readonly<Record<string, string>> = {}): Promise<string> {
    return succeeded(script, await this.user.bash(`set -euo pipefail; ${script}`, variables, 3_600_000));
  }

  /** The command line with which the laptop runs a job of on-laptop.ts. */
  job(name: string): string {
    return `LAPTOP_JOB=${name} node ${this.project}/${relative('.', process.argv[1] ?? '')}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.user?.[Symbol.asyncDispose]();
    await this.killProxy();
    await (this.#serve === undefined ? this.must('cluster down') : kill(this.#serve));
    system('rm', '-rf', this.directory);
  }

  #variables(): Record<string, string> {
    const tracker = this.#serve === undefined ? {} : { OFFSHORE_TRACKER: `http://${homeAddress}:7001` };
    return { HOME: this.directory, XDG_CONFIG_HOME: `${this.directory}/.config`, ...tracker };
  }
}

async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL')) await once(child, 'exit');
}

function succeeded(what: string, { code, stdout, stderr }: Ran): string {
  assert.equal(code, 0, `${what}\nexited with ${code}:\n${stdout.slice(-6000)}${stderr.slice(-3000)}`);
  return stdout;
}
