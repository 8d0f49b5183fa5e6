// Group inheritance in set-gid directories (mkdir(2), open(2)).

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../src/model/operation.ts';
import { inlineFile, StateWorld } from './state-world.ts';

const teamGid = 70;

async function sharedDirectory(
  level?: number,
): Promise<{ readonly world: StateWorld; readonly modeAndGroup: (path: string) => Promise<string> }> {
  const world = await StateWorld.ready(1, level);
  await world.mkdir('/team');
  await world.must({ kind: 'set-attributes', path: '/team', change: { mode: 0o2775, gid: teamGid }, follow: 'never' });
  const modeAndGroup = async (path: string): Promise<string> => {
    const { mode, gid } = await world.machine.queries.stat(path, 'never');
    return `${mode.toString(8)} ${gid}`;
  };
  return { world, modeAndGroup };
}

const mkdir = (path: string): Operation => ({ kind: 'make-directory', path, mode: 0o700, parents: 'make' });

test('new entries in a set-gid directory inherit its group, and subdirectories also inherit the bit', async () => {
  const { world, modeAndGroup } = await sharedDirectory();
  await world.must(mkdir('/team/a/b'));
  await world.must({ ...inlineFile('/team/a/c/file', 'x'), parents: 'make' });
  await world.must({ kind: 'symlink', path: '/team/link', target: 'a' });
  await world.put('/own', 'x');
  await world.must({ kind: 'copy', from: '/own', to: '/team/copy', replace: 'never' });
  assert.equal(await Promise.all(['/team/a', '/team/a/b', '/team/a/c'].map(modeAndGroup)), [
    `2775 ${teamGid}`,
    `2700 ${teamGid}`,
    `2775 ${teamGid}`,
  ]);
  assert.equal(await Promise.all(['/team/a/c/file', '/team/link', '/team/copy'].map(modeAndGroup)), [
    `664 ${teamGid}`,
    `777 ${teamGid}`,
    `644 ${teamGid}`,
  ]);
});

test('an explicit group takes precedence, and moved, linked or overwritten files keep their group', async () => {
  const { world, modeAndGroup } = await sharedDirectory();
  await world.must({ ...inlineFile('/team/named', 'x'), attributes: { gid: 5 } });
  await world.must({ ...inlineFile('/team/named', 'y'), attributes: {} });
  await world.put('/moved', 'x');
  await world.put('/linked', 'x');
  await world.must({ kind: 'rename', from: '/moved', to: '/team/moved', replace: 'never' });
  await world.must({ kind: 'link', from: '/linked', to: '/team/linked', replace: 'never' });
  assert.equal(await Promise.all(['/team/named', '/team/moved', '/team/linked'].map(modeAndGroup)), [
    '644 5',
    '644 0',
    '644 0',
  ]);
});

test('the set-gid bit is ignored at level 1', async () => {
  const { world, modeAndGroup } = await sharedDirectory(1);
  await world.must(mkdir('/team/a'));
  await world.put('/team/f', 'x');
  assert.equal(await Promise.all(['/team/a', '/team/f'].map(modeAndGroup)), ['700 0', '644 0']);
});

test.run();
