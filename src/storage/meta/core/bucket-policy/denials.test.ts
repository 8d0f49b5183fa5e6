import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StateWorld } from '../../../../../test/meta/state-world.ts';
import { type Actor, type Right, rights } from '../../../../model/access.ts';
import { s3Attributes, toAttribute } from '../../../../model/s3.ts';
import { PermissionChecker, treeLocationOf } from '../access/permission-checker.ts';
import { mustSupportPolicy } from './denials.ts';

const bob: Actor = { name: 'bob', uid: 1001, gid: 1001, groups: [1001], scopes: [] };

async function worldWith(changed: object, level = 5): Promise<StateWorld> {
  const world = await StateWorld.ready(4, level);
  const content = { kind: 'inline', bytes: new Uint8Array(0) } as const;
  for (const path of ['/s3/b/a/b/k', '/s3/b/a/other', '/s3/b/c/k.exe', '/s3/free/a/b/k', '/a/b/k'])
    await world.must({ kind: 'publish', path, content, attributes: {}, parents: 'make' });
  const Statement = { Effect: 'Deny', Principal: { AWS: 'bob' }, Resource: 'arn:aws:s3:::b/a/b/*', ...changed };
  const record = JSON.stringify({ policy: JSON.stringify({ Statement }) });
  await world.must({
    kind: 'set-extended',
    path: '/s3/b',
    ...toAttribute(s3Attributes.bucket, record),
    follow: 'none',
  });
  return world;
}

/** For each path, the rights that the actor lacks there. */
function deniedAt(
  world: StateWorld,
  paths: readonly string[],
  actor = bob,
  requested: readonly Right[] = rights,
): Promise<string[]> {
  return world.machine.queries.pinned(async (view) => {
    const permissions = new PermissionChecker(view, actor);
    return paths.map((path) =>
      requested
        .filter((right) => !permissions.allows(treeLocationOf(permissions.resolve(path, 'never')), right))
        .join(),
    );
  });
}

test('each denied action removes the corresponding right from matching files only', async () => {
  const paths = ['/s3/b/a/b/k', '/s3/b/a/other', '/s3/free/a/b/k', '/a/b/k'];
  for (const [Action, right] of [
    ['s3:GetObject', 'read'],
    ['s3:PutObject', 'write'],
    ['s3:DeleteObject', 'remove'],
    ['s3:DeleteObjectVersion', 'remove'],
  ]) {
    const world = await worldWith({ Action });
    assert.equal(await deniedAt(world, paths), [right, '', '', ''], Action);
    assert.equal(await deniedAt(world, paths, { ...bob, name: 'ann' }), ['', '', '', ''], Action);
  }
});

test('a directory that may contain a denied key cannot be moved or leased', async () => {
  const world = await worldWith({ Action: 's3:DeleteObject' });
  assert.equal(await deniedAt(world, ['/s3/b', '/s3/b/a', '/s3/b/a/b', '/s3/b/c']), [
    'read,remove',
    'read,remove',
    'read,remove',
    '',
  ]);
});

test('a directory name is readable as the destination of a file, so a denied file cannot be exchanged with it', async () => {
  const world = await worldWith({ Action: 's3:GetObject', Resource: 'arn:aws:s3:::b/*.exe' });
  await world.machine.queries.pinned(async (view) => {
    const permissions = new PermissionChecker(view, bob);
    const { ino: _ino, ...name } = treeLocationOf(permissions.resolve('/s3/b/a', 'none'));
    assert.ok(permissions.allows(name, 'read'));
  });
  assert.equal(await deniedAt(world, ['/s3/b/a', '/s3/b/c/k.exe'], bob, ['read']), ['read', 'read']);
});

test('a symbolic link below a denied prefix can be read, so that a mount follows it as the other interfaces do', async () => {
  const world = await worldWith({ Action: 's3:GetObject' });
  await world.must({ kind: 'symlink', path: '/s3/b/a/b/link', target: '../other' });
  assert.equal(await deniedAt(world, ['/s3/b/a/b/link', '/s3/b/a/b/k']), ['', 'read']);
});

test('a new name is not writable if a tree below it could contain a denied key', async () => {
  const paths = ['/s3/b/x', '/s3/b/y', '/s3/b/a/other'];
  const writes = async (changed: object) =>
    deniedAt(await worldWith({ Action: 's3:PutObject', ...changed }), paths, bob, ['write']);
  assert.equal(await writes({ Resource: 'arn:aws:s3:::b/x/y/*' }), ['write', '', '']);
  assert.equal(await writes({ Resource: 'arn:aws:s3:::b/*.exe' }), ['write', 'write', '']);
  assert.equal(await writes({ Resource: undefined, NotResource: 'arn:aws:s3:::b/y*' }), ['write', '', 'write']);
});

test('conditions are evaluated as for a request over TLS without headers or address', async () => {
  const reads = async (Condition: object) =>
    (await deniedAt(await worldWith({ Action: 's3:GetObject', Condition }), ['/s3/b/a/b/k']))[0];
  assert.is(await reads({ Bool: { 'aws:SecureTransport': 'false' } }), '');
  assert.is(await reads({ NotIpAddress: { 'aws:SourceIp': '10.0.0.0/8' } }), 'read');
});

test('a Deny still applies after its bucket is renamed, and never applies to root', async () => {
  const world = await worldWith({ Action: 's3:GetObject', Principal: '*' });
  await world.must({ kind: 'rename', from: '/s3/b', to: '/s3/renamed', replace: 'never' });
  assert.equal(await deniedAt(world, ['/s3/renamed/a/b/k']), ['read']);
  assert.equal(await deniedAt(world, ['/s3/renamed/a/b/k'], { ...bob, name: 'root', uid: 0 }), ['']);
});

test('below format level 5 a stored Deny is ignored, as it is by older trackers', async () => {
  assert.equal(await deniedAt(await worldWith({ Action: 's3:*' }, 4), ['/s3/b/a/b/k']), ['']);
});

test('an S3 role that would ignore a Deny cannot access the bucket', async () => {
  const world = await worldWith({ Action: 's3:*' });
  await world.machine.queries.pinned(async (view) => {
    const permissions = new PermissionChecker(view, bob);
    const check = (path: string, query: { denials?: string }) => () =>
      mustSupportPolicy(
        view,
        permissions.inode(treeLocationOf(permissions.resolve(path, 'none')).ino as never) ?? {},
        query,
      );
    assert.throws(check('/s3/b', {}));
    assert.not.throws(check('/s3/b', { denials: 'obeyed' }));
    assert.not.throws(check('/s3/free', {}));
  });
});

test.run();
