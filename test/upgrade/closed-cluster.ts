// A rolling upgrade of a closed cluster under load. Old and new trackers apply the new features and random operations from
// several users and all interfaces, and must reach identical states. Existing keys, links and buckets must work
// throughout, and the protections of the new level must apply to them once it is raised.

import { strict as assert } from 'node:assert';
import { supportedLevel } from '../../src/storage/meta/core/levels.ts';
import { ShellUser } from '../access/shell-user.ts';
import { type LiveCluster, pause, startOffshore, withCluster } from '../cluster/live-cluster.ts';
import { fillBucket, readBucket } from '../compat/bucket.ts';
import { DavUser } from '../dav/dav-user.ts';
import { Refused } from '../interfaces/clients/client.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { Denied } from '../interfaces/model/access.ts';
import { planStep } from '../interfaces/run.ts';
import { createScenario } from '../interfaces/scenario.ts';
import { type TestEnvironment, withEnvironment } from '../interfaces/environment.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { BackgroundWorkload } from './background-workload.ts';
import { featuresOfRoot, type Round, tryFeatures } from './new-features.ts';
import { featuresOfUsers } from './sharing-features.ts';

export interface ClosedUpgrade {
  readonly folder: string;
  /** The older release's program. */
  readonly older: string;
  say(line: string): void;
}

const { signal } = new AbortController();

export async function upgradeClosedCluster({ folder, older, say }: ClosedUpgrade): Promise<void> {
  const basePort = await freeBasePort();
  const prepare = async (dir: string): Promise<void> => {
    const options = [`--dir=${dir}`, `--base-port=${basePort}`, '--gateways=2', '--capacity=1G', '--timeout=180s'];
    const { code, stderr } = await startOffshore(['cluster', 'up', '--detach', ...options], {
      program: older,
      timeoutMs: 200_000,
    }).done;
    assert.equal(code, 0, stderr);
  };
  await withCluster(
    { folder, basePort, gateways: 2, s3: 1, capacity: '1G', shell: 'in-process', prepare },
    async (cluster) => {
      const oldLevel = Number((await cluster.must(['config', 'get', 'format-level'])).stdout);
      const { mustWork, mustBeProtected } = await storeAtOldLevel(cluster);
      const features = { ...featuresOfRoot(cluster), ...(await featuresOfUsers(cluster, older)) };
      const shells = [older, cluster.program].map(
        (program) =>
          async (args: readonly string[], stdin = '') =>
            (await cluster.must(args, { program, stdin, timeoutMs: 120_000 })).stdout,
      );
      const workloads = shells.map((shell, at) => new BackgroundWorkload(at === 0 ? 'older' : 'newer', shell));
      const upgraded = new Set<string>();
      const upgrade = async (...nodes: readonly string[]): Promise<void> => {
        for (const node of nodes) {
          for (const verb of ['stop', 'start'] as const) assert.equal((await cluster.cluster(verb, node)).code, 0);
          await cluster.comesToSay(['repair', '--wait', '--quiet', '--timeout', '180s'], 0, /^/);
          upgraded.add(node);
          await mustWork();
          say(`${node}: upgraded; keys, links and buckets work`);
        }
      };
      const raise = ['config', 'set', 'format-level', String(supportedLevel)];
      for (const workload of workloads) workload.start();
      try {
        await withEnvironment(cluster, async (stage) => {
          let seed = 0;
          const useEverything = async (title: string, leader: string, level: Round['level'] = 'old'): Promise<void> => {
            while ((await cluster.leader()) !== leader) await cluster.run(['tracker', 'transfer', leader]);
            seed += 1;
            say(
              `${title}:\n${await tryFeatures(features, { name: `round${seed}`, level, leader: upgraded.has(leader) ? 'new' : 'old' })}`,
            );
            say(`  ${await runRandomSteps(stage, [seed])}`);
          };
          await upgrade('seeder-1', 'seeder-2', 'seeder-3', 'gateway-1', 's3-1');
          await useEverything('three old trackers', 'tracker-1');
          await upgrade('tracker-1');
          await useEverything('a new leader and two old trackers', 'tracker-1');
          await upgrade('tracker-2');
          await useEverything('an old leader and two new trackers', 'tracker-3');
          assert.match(
            (await cluster.run(raise)).stderr,
            /format.level|tracker-3/,
            'an old tracker must prevent a higher level',
          );
          await upgrade('tracker-3');
          if (oldLevel < 5) await mustRefuseLevel5(cluster, /format.level/);
          await cluster.must(raise);
          await mustWork();
          await useEverything(`level ${oldLevel} raised to ${supportedLevel}`, 'tracker-1', 'newest');
          await upgrade('gateway-2');
        });
      } finally {
        await Promise.all(workloads.map((workload) => workload.stop()));
      }
      for (const [at, workload] of workloads.entries())
        say(
          `all writes of the ${at === 0 ? 'older' : 'newer'} client are intact: ${(await Promise.all(shells.map((shell) => workload.check(shell))))[0]}`,
        );
      await cluster.must(['grant', 'view', '/home/alice/shared', 'ben']);
      assert.equal(await new ShellUser(cluster, 'ben').script('cat /home/alice/shared/file'), 'first\n');
      // 6 bytes in her home, and 16 in her bucket.
      assert.match((await cluster.must(['user', 'usage'])).stdout, /^alice +22 /m);
      await mustBeProtected();
      say(
        `the directories, links, keys and buckets of level ${oldLevel} work, and the rules of the new level protect them`,
      );
    },
  );
}

async function mustRefuseLevel5(cluster: LiveCluster, reason: RegExp): Promise<void> {
  for (const command of [
    'grant view /home/alice ben',
    'user set ben --quota 1G',
    'user remove cy --files keep --yes',
    'share --password /home/alice',
  ]) {
    const { code, stderr } = await cluster.run(command.split(' '), { stdin: 'open sesame' });
    assert.ok(code !== 0 && reason.test(stderr), `${command}: ${stderr}`);
  }
}

async function storeAtOldLevel(
  cluster: LiveCluster,
): Promise<Record<'mustWork' | 'mustBeProtected', () => Promise<void>>> {
  const alice = await ShellUser.add(cluster, 'alice');
  await alice.script('cd /home/alice; mkdir shared; echo first | put - shared/file');
  const link = new LinkClient((await cluster.must(['share', '--expires', '1d', '/home/alice/shared'])).stdout.trim());
  const dav = await DavUser.withKey(cluster, '--user', 'alice', '--path', '/home/alice/shared');
  const { key, answers } = await fillBucket(cluster);
  const mustWork = async (): Promise<void> => {
    assert.equal(await link.read('file'), 'first\n');
    assert.equal((await dav.expectStatus(200, 'GET', '/dav/home/alice/shared/file')).text, 'first\n');
    assert.deepEqual(await readBucket(cluster, key), answers);
  };
  const mustBeProtected = async (): Promise<void> => {
    await cluster.must(['snapshot', 'create', 'raised']);
    await alice.script('cd /home/alice; rm shared/file; restore shared --at raised');
    await mustWork();
    assert.notEqual((await alice.run(['mv', '/s3/kept/.s3~versions', '/s3/kept/moved'])).code, 0);
    await alice.script('cd /home/alice; mv shared away; ln -s / shared');
    await assert.rejects(link.list(''), Refused);
  };
  return { mustWork, mustBeProtected };
}

/** The model describes the newest level, so it is used only to generate steps. Their outcomes are not checked. */
async function runRandomSteps(stage: TestEnvironment, seeds: readonly number[]): Promise<string> {
  let succeeded = 0;
  for (const seed of seeds) {
    const scenario = await createScenario(stage, seed);
    for (let at = 1; at <= 100; at += 1) {
      scenario.history.push({
        index: await stage.files.history.indexOf({ kind: 'now' }, signal),
        state: scenario.state,
      });
      const { step, outcome } = planStep(scenario, at);
      try {
        await step.run();
      } catch (error) {
        if (error instanceof Refused) continue;
        throw new Error(step.text, { cause: error });
      }
      succeeded += 1;
      if (!(outcome instanceof Denied)) scenario.state = outcome.state;
    }
    await Promise.all(scenario.keys.map((key) => key.close()));
  }
  // Trackers compare their states every ten seconds.
  await pause(12_000);
  for (let waits = 0; ; waits += 1, await pause(1000)) {
    assert.ok(waits < 180, 'a tracker has stopped');
    const states = (await stage.files.status(signal)).trackers.map(({ state }) => state);
    assert.ok(!states.includes('differs'), 'the states of the trackers differ');
    if (states.length === 3 && states.every((state) => state === 'equal'))
      return `${succeeded} random steps succeeded; all trackers have identical states`;
  }
}
