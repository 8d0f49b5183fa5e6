// `npm run prove -- slow-links` transfers files between a closed cluster and laptops on slow and distant links. It checks
// that they arrive, how many bytes that takes, and that a seeder that hangs or crawls is still left quickly.

import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { KiB, MiB } from '../../src/base/limits.ts';
import { amount, text, toldOptions, whole } from '../support/told-options.ts';
import type { Machine } from '../three-pcs/home-network.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { bridgeAddress, Laptop, type Link, type Site, startMachine } from './laptop.ts';

const slowNames = ['kernel', 'proxy', 'queue', 'shards', 'tree', 'mount', 'library', 'relays'] as const;
const timedNames = ['hung', 'crawling', 'distant'] as const;
type Name = (typeof slowNames)[number] | (typeof timedNames)[number];

const options = toldOptions(
  {
    name: 'slow-links',
    about: 'Transfers over slow and distant links. Requires root, tc, iptables and 6 GiB of memory.',
    names: [...slowNames, ...timedNames],
  },
  {
    mbit: amount(1, 'the rate of the slow links in Mbit/s'),
    size: whole(1024, 'the MiB to transfer over the distant link'),
    program: text('dist', 'the directory with the executable, to compare another build'),
  },
);

const overheadMax = 1.2;
const distantShareMin = 0.9;
const slowSeederSecondsMax = 15;
const slow = { bitsPerSecond: options.mbit * 1e6, roundTripMs: 100 };
const seederPorts = [7101, 7102, 7103, 7104, 7105, 7106];

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function startCluster(directory: string, name: string, address: string, seeders: number) {
  const program = resolve(options.program);
  const server = await startMachine({ directory, program }, name, address);
  await server.must(`set -e; offshore cluster up --detach --dir disks --address ${address} --seeders ${seeders} --gateways 0 --s3 0
offshore config local set tracker http://${address}:7001`);
  const key = (await server.must('offshore key add laptops 2>/dev/null')).trim();
  return { server, site: { directory, program, address, key, ports: [7001, 7002, 7003, ...seederPorts] } };
}

async function onLaptop(site: Site, link: Link | undefined, work: (laptop: Laptop) => Promise<void>): Promise<void> {
  const laptop = await Laptop.start(site, link);
  await work(laptop).finally(() => laptop.stop());
}

/** `put` stores `sent`, which has so many bytes, and `get` fetches it as `received`. */
interface RoundTrip {
  readonly bytes: number;
  readonly prepare?: string;
  readonly put?: string;
  readonly get?: string;
  /** On a fast link a hedge is not dropped, and costs nothing that matters. */
  readonly isDownloadFast?: true;
}

async function roundTrip(laptop: Laptop, name: Name, trip: RoundTrip): Promise<{ readonly secondsMax: number }> {
  const { bytes, put = `offshore put -q sent /${name}/file`, get = `offshore get -q /${name}/file received` } = trip;
  await laptop.must(`offshore mkdir /${name}; ${trip.prepare ?? `head -c ${bytes} /dev/urandom > sent`}`);
  const [stored, fetched] = [await laptop.measure(put), await laptop.measure(get)];
  await laptop.must('diff -r sent received');
  for (const [what, seconds, moved] of [
    ['put', stored.seconds, stored.up],
    ['get', fetched.seconds, fetched.down],
  ] as const) {
    const rate = `${((bytes * 8) / seconds / 1e6).toFixed(2)} Mbit/s`;
    const overhead = `${(moved / bytes).toFixed(2)} times the bytes on the link`;
    print(`  ${name}: ${what} of ${(bytes / MiB).toFixed(1)} MiB in ${seconds.toFixed(1)} s, ${rate}, ${overhead}`);
  }
  assert.ok(
    Math.max(stored.up, trip.isDownloadFast ? 0 : fetched.down) <= overheadMax * bytes,
    `more than ${overheadMax} times the bytes`,
  );
  return { secondsMax: Math.max(stored.seconds, fetched.seconds) };
}

function overSlowLink(site: Site, name: Name, link: Pick<Link, 'kind' | 'queueMs'>, trip: RoundTrip): Promise<void> {
  return onLaptop(site, { ...slow, ...link }, async (laptop) => void (await roundTrip(laptop, name, trip)));
}

function scenarios(server: Machine, site: Site): Record<Name, () => Promise<void>> {
  const bytes = 12 * MiB;
  const random = `head -c ${bytes} /dev/urandom > sent`;
  const library = (call: string): string =>
    `${process.execPath} -e "const local = require('fs'); require('/opt/offshore/library.cjs').connect().then(async (fs) => { ${call}; await fs.close(); })"`;
  const whileListing = (command: string): string =>
    `${command} & sleep 15; offshore ls / > /dev/null; offshore mkdir /queue/$RANDOM; wait $!`;
  return {
    kernel: () => overSlowLink(site, 'kernel', { kind: 'kernel' }, { bytes }),
    proxy: () => overSlowLink(site, 'proxy', { kind: 'proxy' }, { bytes }),
    // A router with a large buffer: every request waits for 2 s behind the chunks.
    queue: () =>
      overSlowLink(
        site,
        'queue',
        { kind: 'proxy', queueMs: 2000 },
        {
          bytes,
          put: whileListing('offshore put -q sent /queue/file'),
          get: whileListing('offshore get -q /queue/file received'),
        },
      ),
    shards: () =>
      overSlowLink(
        site,
        'shards',
        { kind: 'kernel' },
        { bytes, prepare: `${random}; offshore policy set ec=4+2 /shards` },
      ),
    tree: () =>
      overSlowLink(
        site,
        'tree',
        { kind: 'kernel' },
        {
          bytes: 300 * KiB + 300 * 20 * KiB + 20 * 300 * KiB,
          prepare: `mkdir sent; for files in 300:1 300:20 20:300; do
head -c $((\${files/:/*}))K /dev/urandom | split -b \${files#*:}K - sent/\${files#*:}-; done`,
          put: 'offshore put -q -r sent /tree/files',
          get: 'offshore get -q -r /tree/files received',
        },
      ),
    mount: () =>
      overSlowLink(
        site,
        'mount',
        { kind: 'kernel' },
        {
          bytes,
          prepare: `${random}; mkdir /cluster`,
          put: 'offshore mount --detach /cluster; cp sent /cluster/mount/file; sync /cluster/mount/file; offshore umount /cluster',
          get: 'offshore mount --detach /cluster; cp /cluster/mount/file received; offshore umount /cluster',
        },
      ),
    library: () =>
      overSlowLink(
        site,
        'library',
        { kind: 'proxy' },
        {
          bytes,
          put: library("await fs.writeFile('/library/file', local.readFileSync('sent'))"),
          get: library("local.writeFileSync('received', await fs.readFile('/library/file'))"),
        },
      ),
    // The laptop's link is fast, and the one between the nodes is slow.
    relays: async () => {
      const far = await startCluster(site.directory, 'far', '192.168.1.12', 3);
      await far.server.must(
        `ip link set lo mtu 1500; tc qdisc add dev lo root tbf rate ${slow.bitsPerSecond}bit burst 16k latency 50ms`,
      );
      await onLaptop(
        far.site,
        undefined,
        async (laptop) => void (await roundTrip(laptop, 'relays', { bytes: 4 * MiB, isDownloadFast: true })),
      );
      await far.server.powerOff();
    },
    hung: () =>
      onLaptop(site, undefined, async (laptop) => {
        await laptop.must(
          'head -c 96M /dev/urandom > sent; head -c 96M /dev/urandom > more; offshore put -q sent /hung',
        );
        const pid = Number(
          /seeder-1\s+\S+\s+(\d+)/.exec(await server.must('offshore cluster status --dir disks'))?.[1],
        );
        for (const command of ['get -q /hung received', 'put -q more /hung-more']) {
          await server.must(`kill -STOP ${pid}`);
          const { seconds } = await laptop
            .measure(`offshore ${command}`)
            .finally(() => server.must(`kill -CONT ${pid}; sleep 3`));
          print(`  hung: ${command.slice(0, 3)} of 96 MiB in ${seconds.toFixed(1)} s, while one seeder is stopped`);
          assert.ok(seconds < slowSeederSecondsMax, 'it waited for the seeder');
        }
        await laptop.must('cmp sent received; offshore cat /hung-more | cmp - more');
      }),
    // One chunk from the slow seeder would take 34 s. With one chunk in a file, there is nothing to compare it with.
    crawling: () =>
      onLaptop(site, { kind: 'proxy', bitsPerSecond: 1e6, roundTripMs: 2, ports: [7101] }, async (laptop) => {
        for (const [what, command] of [
          ['put', 'head -c 4M /dev/urandom > sent$i; offshore put -q sent$i /crawling$i'],
          ['get', 'offshore cat /crawling$i | cmp - sent$i'],
        ]) {
          let secondsMax = 0;
          for (let i = 0; i < 16; i += 1)
            secondsMax = Math.max(secondsMax, (await laptop.measure(`i=${i}; ${command}`)).seconds);
          print(
            `  crawling: the slowest ${what} of 4 MiB took ${secondsMax.toFixed(1)} s, with one seeder at 1 Mbit/s`,
          );
          assert.ok(secondsMax < slowSeederSecondsMax, 'it waited for the seeder');
        }
      }),
    distant: () =>
      onLaptop(site, { kind: 'proxy', bitsPerSecond: 100e6, roundTripMs: 40 }, async (laptop) => {
        const { secondsMax } = await roundTrip(laptop, 'distant', { bytes: options.size * MiB });
        const share = (options.size * MiB * 8) / secondsMax / 100e6;
        assert.ok(share >= distantShareMin, `only ${share.toFixed(2)} of 100 Mbit/s at 40 ms`);
      }),
  };
}

await inIsolatedNetwork(async (directory) => {
  execFileSync('ip', ['addr', 'add', `${bridgeAddress}/24`, 'dev', 'home']);
  const { server, site } = await startCluster(directory, 'server', '192.168.1.11', seederPorts.length);
  const all = scenarios(server, site);
  const failed: string[] = [];
  const run = (name: Name): Promise<void> =>
    all[name]().catch((error: Error) => {
      failed.push(name);
      print(`FAILED ${name}: ${error.message}`);
    });
  // The slow links need little processor time, so they run together.
  await Promise.all(slowNames.filter((name) => options.names.includes(name)).map(run));
  for (const name of timedNames) if (options.names.includes(name)) await run(name);
  const summary = `${options.names.length - failed.length} passed, ${failed.length} failed`;
  if (failed.length > 0) throw new Error(summary);
  print(summary);
});
