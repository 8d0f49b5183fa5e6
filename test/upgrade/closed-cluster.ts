// A rolling upgrade of a closed cluster from format level 4. Old and new trackers apply random operations from several
// users and all interfaces, and must reach identical states. Existing keys, links and buckets must work throughout, and
// the protections of level 5 must apply to them once the level is raised.

import { strict as assert } from 'node:assert';
import { join } from 'node:path';
import { ShellUser } from '../access/shell-user.ts';
import { type LiveCluster, pause, withCluster } from '../cluster/live-cluster.ts';
import { fillBucket, readBucket } from '../compat/bucket.ts';
import { DavUser } from '../dav/dav-user.ts';
import { Refused } from '../interfaces/clients/client.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { Denied } from '../interfaces/model/access.ts';
import { planStep } from '../interfaces/run.ts';
import { createScenario } from '../interfaces/scenario.ts';
import { type TestEnvironment, withEnvironment } from '../interfaces/environment.ts';
import { freeBasePort } from '../support/free-ports.ts';

export interface ClosedUpgrade {
  readonly folder: string;
  older(args: readonly string[]): Promise<string>;
  say(line: string): void;
}

const { signal } = new AbortController();

export async function upgradeClosedCluster({ folder, older, say }: ClosedUpgrade): Promise<void> {
  const [dir, basePort] = [join(folder, 'disks'), await freeBasePort()];
  const prepare = async (): Promise<void> => {
    await older([
      'cluster',
      'up',
      '--detach',
      '--dir',
      dir,
      '--base-port',
      String(basePort),
      '--capacity',
      '1G',
      '--timeout',
      '180s',
    ]);
  };
  await withCluster({ folder, basePort, gateways: 1, s3: 1, capacity: '1G', prepare }, async (cluster) => {
    const { mustWork, mustBeProtected } = await storeAtLevel4(cluster);
    const upgrade = async (...nodes: readonly string[]): Promise<void> => {
      for (const node of nodes)
        for (const verb of ['stop', 'start'] as const) assert.equal((await cluster.cluster(verb, node)).code, 0);
      await cluster.must(['repair', '--wait', '--quiet', '--timeout', '180s']);
      await mustWork();
      say(`${nodes.join(', ')}: upgraded; keys, links and buckets work`);
    };
    await withEnvironment(cluster, async (stage) => {
      await upgrade('seeder-1', 'seeder-2', 'tracker-1');
      say(await runRandomSteps(stage, [1, 2, 3]));
      await upgrade('seeder-3', 'gateway-1', 's3-1', 'tracker-2');
      say(await runRandomSteps(stage, [4, 5, 6]));
      assert.notEqual(
        (await cluster.run(['config', 'set', 'format-level', '5'])).code,
        0,
        'the level must not be raised while an older tracker is running',
      );
      await mustRefuseLevel5(cluster, /./);
      await upgrade('tracker-3');
      await mustRefuseLevel5(cluster, /format.level/);
      await cluster.must(['config', 'set', 'format-level', '5']);
      await mustWork();
      say(await runRandomSteps(stage, [7]));
    });
    await mustWork();
    await cluster.must(['grant', 'view', '/home/alice/shared', 'ben']);
    assert.equal(await new ShellUser(cluster, 'ben').script('cat /home/alice/shared/file'), 'first\n');
    // 6 bytes in her home, and 16 in her bucket.
    assert.match((await cluster.must(['user', 'usage'])).stdout, /^alice +22 /m);
    say('level 5: a directory of level 4 can be shared, and its files are counted');
    await mustBeProtected();
    say('level 5: the links, keys and buckets of level 4 work, and its rules protect them');
  });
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

async function storeAtLevel4(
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

/** The model describes level 5, so it is used only to generate steps. Their outcomes are not checked. */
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
  for (await pause(12_000); ; await pause(1000)) {
    const states = (await stage.files.status(signal)).trackers.map(({ state }) => state);
    assert.ok(!states.includes('differs'), 'the states of the trackers differ');
    if (states.every((state) => state === 'equal'))
      return `${succeeded} random steps succeeded; all trackers have identical states`;
  }
}
