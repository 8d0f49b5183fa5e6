// The features of a closed cluster that new-features.ts tries, through the present programs and the older release's.

import { strict as assert } from 'node:assert';
import { ShellUser } from '../access/shell-user.ts';
import { saveSecret } from '../backup/targets.ts';
import { type LiveCluster, pause } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { Receiver, subscription } from '../s3/moving-in/events.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';
import type { Feature, Round } from './new-features.ts';

/** `gateway-2` is upgraded last, after the level has been raised. */
export async function featuresOfUsers(cluster: LiveCluster, older: string): Promise<Record<string, Feature>> {
  const [owner, editor] = [await ShellUser.add(cluster, 'olga'), await ShellUser.add(cluster, 'ed')];
  const root = async (stdin: string): Promise<string> =>
    (await cluster.must(['shell', '--fail-fast'], { stdin })).stdout;
  const { id, secret } = await addS3Key(cluster, '--user', 'ed');
  let folders = 0;
  const share = async (): Promise<string> => {
    const folder = `/home/olga/shared-${++folders}`;
    await owner.script(`mkdir -p ${folder}/sub; echo hers | put - ${folder}/sub/file; grant edit ${folder} ed`);
    return folder;
  };
  const moveOut =
    (move: (from: string, to: string) => Promise<unknown>): Feature =>
    async ({ level }: Round) => {
      const [from, to] = [`${await share()}/sub`, `/home/ed/taken-${folders}`];
      await move(from, to);
      assert.equal(await root(`cat ${to}/file`), 'hers\n');
      assert.notEqual((await cluster.run(['stat', from])).code, 0);
      if (level === 'old') return 'works, as a rename';
      assert.equal(await root(`stat -c %U ${to}/file`), 'ed\n');
      assert.match(await owner.script(`trash restore ${from}; cat ${from}/file`), /hers\n$/);
      return 'works, and the owner restores it from her trash';
    };
  const moveByDav = (gateway: string): Feature =>
    moveOut((from, to) =>
      new DavUser(cluster.url(gateway)).expectStatus(201, 'MOVE', `/dav${from}`, {
        authorization: `Basic ${btoa(`${id}:${secret}`)}`,
        destination: `/dav${to}`,
      }),
    );

  return {
    'a move out of a shared folder': moveOut((from, to) => editor.must(['mv', from, to])),
    'the same by the older shell': moveOut((from, to) => editor.must(['mv', from, to], { program: older })),
    'the same by WebDAV': moveByDav('gateway-1'),
    'the same by the older gateway': moveByDav('gateway-2'),
    "an editor restores the owner's folder": async ({ name, level }) => {
      const folder = `${await share()}/sub`;
      await root(`snapshot create shared-${name}`);
      await editor.script(`rm -r ${folder}; restore ${folder} --at shared-${name}`);
      assert.equal(await owner.script(`cat ${folder}/file`), 'hers\n');
      const user = (await root(`stat -c %U ${folder}/file`)).trim();
      if (level === 'newest') assert.equal(user, 'olga');
      return `works, and it belongs to ${user}`;
    },
    'a removed user is added again': async ({ name, leader }) => {
      const first = await ShellUser.add(cluster, `kim-${name}`);
      await first.script(`echo private | put - /home/kim-${name}/diary; chmod 600 /home/kim-${name}/diary`);
      const uid = await root(`stat -c %u /home/kim-${name}/diary`);
      await root(`user remove kim-${name} --files keep --yes`);
      const again = await cluster.run(['user', 'add', `kim-${name}`]);
      if (again.code === 0 && leader === 'old')
        return 'decided by the old leader, which gives the namesake the old home';
      assert.match(again.stderr, new RegExp(`/home/kim-${name}`), 'the name must be refused while the old home exists');
      await root(`mv /home/kim-${name} /former-${name}`);
      const second = await ShellUser.add(cluster, `kim-${name}`);
      assert.notEqual(await root(`stat -c %u /home/kim-${name}`), uid);
      assert.notEqual((await second.run(['cat', `/former-${name}/diary`])).code, 0);
      return undefined;
    },
    "a removed user's files are transferred": async ({ name, level, leader }) => {
      await (await ShellUser.add(cluster, `lee-${name}`)).script(`echo linked | put - /home/lee-${name}/file`);
      const url = (await root(`share /home/lee-${name}/file`)).trim();
      const { stdout, stderr } = await cluster.must([
        'user',
        'remove',
        `lee-${name}`,
        '--transfer-to',
        'olga',
        '--yes',
      ]);
      if ((await (await fetch(url)).text()) === 'linked\n') return 'works, and links follow';
      if (leader === 'old') return 'decided by the old leader, which ends a link';
      assert.ok(level === 'old' && /link/.test(stdout + stderr), `it must say that a link ends: ${stdout}${stderr}`);
      return 'works, and says that a link ends';
    },
    'a webhook': async ({ name }) => {
      await using receiver = await Receiver.add(cluster, name);
      const user = new S3User(cluster.url('s3-1'), await addS3Key(cluster));
      await user.must('PUT', `/events-${name}`);
      await user.must('PUT', `/events-${name}?notification`, subscription(name));
      await user.must('PUT', `/events-${name}/a`, { body: name });
      for (let waits = 0; receiver.records.length === 0; waits += 1) {
        assert.ok(waits < 120, 'the event must arrive');
        await pause(500);
      }
      await root(`webhook remove ${name}`);
      return undefined;
    },
    'an off-site backup': async ({ name }) => {
      await saveSecret(cluster);
      await root(
        `backup add ${name} ${cluster.path(`backup-${name}`)}; backup now ${name}; backup verify ${name}; backup remove ${name}`,
      );
      return undefined;
    },
  };
}
