// The stores as people run them: three machines, HTTPS, many users and mixed sizes. Objects are written through one
// machine, evicted from the page cache, and read once through another.

import { execFileSync } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { KiB, limits, MiB } from '../../src/base/limits.ts';
import type { Bench } from '../harness/bench.ts';
import { Contender } from '../harness/contender.ts';
import { OwnNetwork, ownNetworkPackages } from '../harness/own-network.ts';
import { evictFiles, pageCachePackages } from '../harness/page-cache.ts';
import { type Problem, problemOf } from '../harness/problem.ts';
import type { Groups } from '../harness/process-usage.ts';
import type { Result } from '../harness/result.ts';
import { type Load, type S3Endpoint, S3Load } from '../harness/s3-load.ts';
import { Service } from '../harness/service.ts';
import { quotients, summarize } from '../harness/statistics.ts';
import { endpointOn, type Machines, type ObjectStore, otherStores } from '../references/object-stores.ts';
import type { Row } from './row.ts';

type Place = Pick<Bench, 'folder' | 'basePort' | 'signal'> & { readonly machines: Machines };

/** Each load is run by a user of its own, all at once. */
interface Work {
  readonly name: string;
  readonly loads: readonly Load[];
}

const users = 32;
const joinMsMax = 120_000;

export const threeMachines: Row = {
  name: 'three-machines',
  about: 'S3 over HTTPS on three machines; references: Garage, MinIO and SeaweedFS, where they are on the PATH',
  packages: [...ownNetworkPackages, ...pageCachePackages, 'nginx-light', 'openssl'],
  async run(bench) {
    using hub = new OwnNetwork();
    const place = { ...bench, machines: machinesAround(hub, bench.folder) };
    using _inside = hub.enterHere();
    const works = worksOf(bench);
    const turns = works.flatMap((work) => (['PUT', 'GET'] as const).map((verb) => ({ work, verb })));
    const entrants = [offshore, ...otherStores].map((store) => ({
      store,
      problem: undefined as Problem | undefined,
      contenders: turns.map(
        ({ work }) =>
          new Contender(store.name, { amount: work.loads.reduce((sum, { objects }) => sum + objects, 0) }, bench),
      ),
    }));
    for (let round = 1; round <= bench.sizes.rounds; round += 1) {
      for (const entrant of entrants.filter(({ problem }) => problem === undefined)) {
        bench.say(`round ${round}: ${entrant.store.name}`);
        const measure = async (endpoint: S3Endpoint, groups: () => Groups): Promise<void> => {
          using stack = new Clients(await usersOf(entrant.store, endpoint, place), bench);
          await stack.warmUp();
          for (const [at, { work, verb }] of turns.entries()) {
            const isLogged = entrant.store === offshore && work.loads.some(fitsInLog);
            // By then small bodies have left our log.
            if (verb === 'GET' && isLogged) await pause(2 * limits.loggedBodyMs);
            if (verb === 'GET') await evictFiles(bench);
            await entrant.contenders[at]?.measure({ groups, work: () => stack.run(verb, work) });
          }
        };
        await entrant.store.serve(place, measure).catch((error: unknown) => {
          if (entrant.store === offshore || bench.signal.aborted) throw error;
          entrant.problem = problemOf(error);
        });
        await rm(`${bench.folder}/store`, { recursive: true, force: true });
      }
    }
    const [ours, ...others] = entrants;
    return turns.flatMap(({ work, verb }, at) =>
      others.flatMap(({ store, problem, contenders }): Result[] => {
        const [own, other] = [ours?.contenders[at], contenders[at]];
        if (own === undefined || other === undefined) return [];
        const name = `${verb} ${work.name}, beside ${store.name}`;
        const common = {
          name,
          unit: 'operations/s',
          better: 'more',
          ours: own.side(),
          note: `${store.name} ${store.durability}`,
        } as const;
        if (problem !== undefined) return [{ ...common, missing: { name: store.name, ...problem } }];
        return [{ ...common, reference: other.side(), ratio: summarize(quotients(own.samples, other.samples)).median }];
      }),
    );
  },
};

function worksOf({ sizes: { files } }: Bench): readonly Work[] {
  const load = (part: number, bytes: number, clients: number): Load => ({
    objects: Math.ceil(files / part),
    bytes,
    clients,
  });
  return [
    { name: '4 KiB, 32 at once', loads: [load(2, 4 * KiB, 32)] },
    { name: `4 KiB, ${users} users`, loads: Array.from({ length: users }, () => load(2 * users, 4 * KiB, 1)) },
    { name: '4 KiB, 1 at once', loads: [load(20, 4 * KiB, 1)] },
    {
      name: '1 KiB to 4 MiB, 20 at once',
      loads: [KiB, 8 * KiB, 64 * KiB, 512 * KiB, 4 * MiB].map((bytes) => load(100, bytes, 4)),
    },
    { name: '1 MiB, 8 at once', loads: [load(20, MiB, 8)] },
    { name: '16 MiB, 2 at once', loads: [load(200, 16 * MiB, 2)] },
  ];
}

function fitsInLog({ bytes }: Load): boolean {
  return bytes <= limits.loggedBodyBytesMax;
}

class Clients implements Disposable {
  readonly #clients: readonly S3Load[];

  constructor(endpoints: readonly S3Endpoint[], { signal }: Bench) {
    this.#clients = endpoints.map((endpoint, at) => new S3Load({ ...endpoint, bucket: `load-${at}` }, signal));
  }

  async warmUp(): Promise<void> {
    for (const client of this.#clients) await client.untilReady();
    const loads = this.#clients.map(() => ({ objects: 60, bytes: 4 * KiB, clients: 1 }));
    for (const verb of ['PUT', 'GET'] as const) await this.run(verb, { loads });
  }

  async run(verb: 'PUT' | 'GET', { loads }: Pick<Work, 'loads'>): Promise<void> {
    await Promise.all(loads.map((load, at) => this.#clients[at]?.run(verb, load)));
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients) client[Symbol.dispose]();
  }
}

/** The references have one key with many buckets, which costs them the same. */
async function usersOf(store: ObjectStore<Place>, endpoint: S3Endpoint, place: Place): Promise<readonly S3Endpoint[]> {
  return Array.from({ length: users }, (_, at) => {
    if (store !== offshore) return endpoint;
    command(place, 'user', 'add', `user${at}`);
    return { ...endpoint, ...JSON.parse(command(place, 'key', 'add', 'load', '--s3', '--json', `--user=user${at}`)) };
  });
}

function machinesAround(hub: OwnNetwork, folder: string): Machines {
  const networks = [1, 2, 3].map((number) => hub.branch(number));
  const [certificate, key] = [`${folder}/certificate.pem`, `${folder}/key.pem`];
  const names = `subjectAltName=${networks.map(({ host }) => `IP:${host}`).join(',')}`;
  const request = 'req -x509 -nodes -subj /CN=benchmark -newkey ec -pkeyopt ec_paramgen_curve:P-256'.split(' ');
  execFileSync('openssl', [...request, '-addext', names, '-out', certificate, '-keyout', key], { stdio: 'ignore' });
  return { networks, certificate, key };
}

function environmentOf({ folder, basePort, machines }: Place): Record<string, string> {
  return {
    XDG_CONFIG_HOME: `${folder}/store/config`,
    OFFSHORE_TRACKER: `http://${machines.networks[0]?.host}:${basePort + 1}`,
  };
}

function command(place: Place, ...args: readonly string[]): string {
  return execFileSync(process.execPath, ['dist/offshore', ...args], {
    env: environmentOf(place),
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

const offshore: ObjectStore<Place> = {
  name: 'offshore',
  async serve(place, use) {
    const { folder, basePort, machines } = place;
    const services: Service[] = [];
    try {
      for (const [at, network] of machines.networks.entries()) {
        const [name, log] = [`machine-${at + 1}`, `${folder}/machine-${at + 1}.log`];
        const invitation = at === 0 ? {} : { OFFSHORE_INVITE: command(place, 'invite', 'machine', name).trim() };
        const options = [
          `--address=${network.host}`,
          `--base-port=${basePort}`,
          `--certificate=${machines.certificate}`,
          `--certificate-key=${machines.key}`,
        ];
        const args = [
          'dist/offshore',
          'serve',
          `${folder}/store/${name}`,
          ...options,
          at === 0 ? `--name=${name}` : '--join',
        ];
        const isReady = async (): Promise<boolean> => (await readFile(log, 'utf8')).includes('is running');
        await rm(log, { force: true });
        services.push(
          await Service.start({
            name,
            ...network.enter({ program: process.execPath, args }),
            env: { ...environmentOf(place), ...invitation },
            log,
            isReady,
          }),
        );
      }
      const signal = AbortSignal.any([place.signal, AbortSignal.timeout(joinMsMax)]);
      while (command(place, 'tracker', 'ls').match(/ voter /g)?.length !== 2) await pause(500, undefined, { signal });
      await use(
        { ...endpointOn(machines, basePort + 100), id: '', secret: '' },
        () => new Map(services.map(({ name, group }) => [name, group])),
      );
    } finally {
      await Promise.all(services.map((service) => service.kill()));
    }
  },
};
