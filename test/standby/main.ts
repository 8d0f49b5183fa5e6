// `npm run prove -- standby`: a standby in a network namespace behind 20 Mbit/s follows a backup in a bucket, is killed at
// each step of a cycle, and takes over after the first site is destroyed.

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { executable, peakMemoryMiB } from '../cluster/live-cluster.ts';
import { createLaptopNetwork, Laptop, secondsUntil } from '../folders/proof/home.ts';
import { fill } from '../large-state/fill.ts';
import { toldOptions, whole } from '../support/told-options.ts';
import { UnprivilegedUser } from '../support/unprivileged-user.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { followManual } from './manual.ts';
import { killAt, Sites, Started, stepsOf } from './sites.ts';

const options = toldOptions(
  {
    name: 'standby',
    names: ['manual', 'plain', 'encrypted'],
    about: 'Follows a backup over a slow link, and takes over.',
  },
  {
    files: whole(100_000, 'small files in the cluster', 1000),
    cycles: whole(10, 'cycles with edits and deletions', 4),
  },
);
const addresses = { bucket: '10.77.0.1', first: '10.77.0.3', second: '10.77.0.12' };
const gateway = 'https://files.test:7200';
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const sh = (script: string, cwd?: string): string => execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' });
const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;
const pointNameAt = (address: string): void =>
  writeFileSync('/etc/hosts', `127.0.0.1 localhost\n${address} files.test\n`);

async function prove(kind: string, folder: string): Promise<void> {
  process.env['XDG_CONFIG_HOME'] = `${folder}/config`;
  const { server, target } = await startBucket(folder);
  await using bucket = { [Symbol.asyncDispose]: async () => void (await server.kill()) };
  const second = { address: addresses.second, enter: ['ip', 'netns', 'exec', 'sync2'] };
  const first = { address: addresses.first };
  await using sites = new Sites({
    folder,
    basePort: 7000,
    first,
    second,
    target,
    disks: 3,
    options: ['--domain=files.test'],
  });
  const unlock = kind === 'encrypted' ? [sites.unlockOption(sites.second)] : [];
  sh(`ip address add ${addresses.first}/24 dev sync`);
  pointNameAt(addresses.first);
  await sites.startFirst();
  if (kind === 'encrypted') await sites.encrypt();
  await fill([sites.first.trackerUrl], options.files, () => undefined);
  await sites.change(1_500_000);
  await using people = await People.start(sites);
  await sites.addTarget();
  await sites.backUp();
  await sites.startStandby(unlock).says(/Ready to take over/);

  print(`${kind}: ${await followChanges(sites)}`);
  const steps = Object.keys(stepsOf(''));
  for (const step of steps) {
    await sites.change(1_500_000);
    await sites.backUp();
    await killAt(step, sites.second);
    sh(`cp -a second '${step}'`, folder);
    await sites.second.serve(unlock).says(/Ready to take over/);
  }
  await sites.backUp();
  print(
    `${kind}: the first site says: ${/^standby .*/m.exec(await sites.first.must('status'))?.[0] ?? assert.unreachable()}`,
  );

  const point = await sites.update();
  await sites.first.server?.kill();
  sh(`rm -r first; ip address del ${addresses.first}/24 dev sync`, folder);
  const startMs = performance.now();
  await sites.second.must(`standby promote ${sites.second.home} --force --yes`);
  const seconds = (performance.now() - startMs) / 1000;
  pointNameAt(addresses.second);
  await mustBeWhole(sites, people.key, point);
  print(`${kind}: promoted with ${options.files} files in ${seconds.toFixed(1)} s; ${await people.goOn()}`);
  assert.ok(seconds < 60);
  assert.match(await sites.second.must('backup now'), 'is complete');

  await bucket[Symbol.asyncDispose]();
  const points: string[] = [];
  for (const step of steps)
    points.push(`${step}: point ${await promoteCopy(sites, { step, key: people.key, unlock })}`);
  print(`${kind}: killed, and promoted without the backup; files, fsck and keys are right (${points.join('; ')})`);
}

async function startBucket(folder: string) {
  const key = { OFFSHORE_S3_ACCESS_KEY: 'backup', OFFSHORE_S3_SECRET_KEY: 'the secret of the bucket' };
  const variables = { ...key, OFFSHORE_S3_BUCKETS: 'bucket', OFFSHORE_TRACKER: `http://${addresses.bucket}:8001` };
  const start = (...args: string[]) => new Started([process.execPath, executable, ...args], folder, variables, '');
  const server = start('serve', 'bucket', `--address=${addresses.bucket}`, '--base-port=8000', '--capacity=2G');
  await server.says(/OFFSHORE is running/);
  writeFileSync(`${folder}/bucket.pem`, (await start('secret', 'ca').done).stdout);
  const [AWS_ACCESS_KEY_ID = '', AWS_SECRET_ACCESS_KEY = ''] = Object.values(key);
  const env = { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_CA_BUNDLE: `${folder}/bucket.pem` };
  return { server, target: { url: `https://${addresses.bucket}:8100/bucket/home`, env } };
}

async function followChanges(sites: Sites): Promise<string> {
  const received = (): number => JSON.parse(sh('ip -n sync2 -j -s link show eth0'))[0].stats64.rx.bytes;
  const [used, before] = [[] as number[], received()];
  let [changed, seconds] = [0, 0];
  for (let cycle = 0; cycle < options.cycles; cycle += 1) {
    changed += await sites.change(1_500_000);
    const [point, startMs] = [await sites.backUp(), performance.now()];
    assert.is(await sites.update(), point);
    seconds += (performance.now() - startMs) / 1000 / options.cycles;
    used.push(Number.parseInt(sh('du -sB1 second', sites.path('')), 10));
  }
  const [ratio, half] = [(received() - before) / changed, options.cycles >> 1];
  const [early, late] = [Math.max(...used.slice(0, half)), Math.max(...used.slice(half))];
  const memory = peakMemoryMiB(sites.second.server?.child.pid ?? 0).toFixed(0);
  const text = `${options.cycles} cycles of ${seconds.toFixed(0)} s changed ${megabytes(changed)}, and downloaded ${ratio.toFixed(2)} times that; the disks held ${used.map((bytes) => Math.round(bytes / 1e6)).join(', ')} MB; ${memory} MiB of memory`;
  // Without garbage collection, the later cycles would add twice their changes.
  assert.ok(ratio <= 1.2 && late - early < changed / 4, text);
  return text;
}

async function mustBeWhole(sites: Sites, key: string, point: number): Promise<void> {
  const { second, digests } = sites;
  assert.is(digests.get((await sites.pointOfSecond(key)) ?? 0), digests.get(point) ?? assert.unreachable());
  assert.match(await second.shell('repair -q --wait\nfsck'), /^OK: .*all copies present/);
  assert.is(Number(await second.shell('find /large | wc -l')), options.files + 1);
}

/** The promotion is killed too, while it builds its tracker. */
async function promoteCopy(
  sites: Sites,
  { step, key, unlock }: { readonly step: string; readonly key: string; readonly unlock: readonly string[] },
): Promise<number> {
  const { second } = sites;
  await second.server?.kill();
  rmSync(sites.path('second'), { recursive: true });
  renameSync(sites.path(step), sites.path('second'));
  const { code, stderr } = await second.run(`standby promote ${second.home} --yes`);
  assert.is(code, 0, stderr);
  const watch = stepsOf(second.home);
  for (const name of ['loading the state', 'building the tracker']) {
    if (name === 'loading the state') second.serve(unlock);
    await second.server?.until(mustExist(watch[name], 'it is a step')(), 2);
  }
  await second.server?.kill();
  await second.serve(unlock).says(/OFFSHORE is running/);
  const point = Number(/has point (\d+)/.exec(stderr)?.[1]);
  await mustBeWhole(sites, key, point);
  return point;
}

/** Anna has a password, a link, and a laptop with a key and a synced folder. They know only the cluster's name. */
class People implements AsyncDisposable {
  key = '';
  #link = '';
  readonly #sites: Sites;
  readonly #laptop: Laptop;

  static async start(sites: Sites): Promise<People> {
    mkdirSync(sites.path('laptop'));
    const user = await UnprivilegedUser.start(sites.path('laptop'), ['ip', 'netns', 'exec', 'sync1']);
    const people = new People(sites, new Laptop(user, 1));
    await people.#setUp();
    return people;
  }

  private constructor(sites: Sites, laptop: Laptop) {
    this.#sites = sites;
    this.#laptop = laptop;
  }

  async goOn(): Promise<string> {
    const [laptop, { second }] = [this.#laptop, this.#sites];
    assert.is(this.#curl(`'${this.#link}'`), 'before\n');
    assert.match(
      this.#curl(`-D - -d '{"user":"anna","password":"a long password"}' ${gateway}/api/login/password`),
      /set-cookie/i,
    );
    assert.is(await laptop.sh('offshore cat /home/anna/Documents/before'), 'before\n');
    assert.match(await second.must('share /files/edited'), gateway);
    await laptop.sh('echo up > Documents/from-laptop');
    await second.must('put - /home/anna/Documents/from-cluster', { stdin: 'down\n' });
    const seconds = await secondsUntil(
      'the folder syncs both ways',
      async () => {
        const [there, here] = [
          await second.run('cat /home/anna/Documents/from-laptop'),
          await laptop.sh('cat Documents/*'),
        ];
        return there.stdout === 'up\n' && here === 'before\ndown\nup\n';
      },
      600,
    );
    return `the old key, password and link work, and the running laptop syncs both ways after ${seconds.toFixed(0)} s`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#laptop.kill();
    await this.#laptop.user[Symbol.asyncDispose]();
  }

  async #setUp(): Promise<void> {
    const [laptop, { first }] = [this.#laptop, this.#sites];
    this.key = (await first.must('key add reader')).trim();
    writeFileSync(this.#sites.path('cluster.pem'), await first.must('secret ca'));
    await first.must('user add anna');
    this.#curl(`-c jar -d '${/#(\S+)/.exec(await first.must('console'))?.[1]}' ${gateway}/api/login`);
    this.#curl(
      `-b jar -d '{"change":{"kind":"password","user":"anna","password":"a long password"}}' ${gateway}/api/changeAccount`,
    );
    await laptop.sh('echo "$INVITATION" | offshore login', { INVITATION: await first.must('invite user anna') });
    await laptop.sh('offshore folder add Documents /home/anna/Documents; echo before > Documents/before');
    await laptop.runAndWait();
    await secondsUntil('the folder syncs', async () => (await first.run('cat /home/anna/Documents/before')).code === 0);
    this.#link = /http\S+/.exec(await laptop.sh('offshore share /home/anna/Documents/before --expires 1d'))?.[0] ?? '';
    assert.match(this.#link, gateway);
  }

  #curl(words: string): string {
    return sh(`curl -fsS --noproxy '*' --cacert cluster.pem -H 'origin: ${gateway}' ${words}`, this.#sites.path(''));
  }
}

await inIsolatedNetwork(async (directory) => {
  createLaptopNetwork();
  const slow = 'root tbf rate 20mbit burst 32k latency 100ms';
  writeFileSync(`${directory}/hosts`, readFileSync('/etc/hosts'));
  sh(
    `tc qdisc add dev to2 ${slow}; tc -n sync2 qdisc add dev eth0 ${slow}; mount --bind ${directory}/hosts /etc/hosts`,
  );
  if (options.names.includes('manual')) print(`manual: ${await followManual(directory)}`);
  for (const kind of options.names.filter((name) => name !== 'manual')) {
    const folder = mkdtempSync(`${tmpdir()}/offshore-standby-`);
    chmodSync(folder, 0o755);
    await prove(kind, folder).finally(() => rmSync(folder, { recursive: true, force: true }));
  }
  print(`${options.names.length} passed, 0 failed`);
});
