import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { Operation } from '../../../model/operation.ts';
import { TreeCache } from './tree-cache.ts';
import { applyLocally } from './apply-locally.ts';

const time = 5 as WallMillis;
const root: NodeInfo = {
  ino: 9 as Ino,
  kind: 'directory',
  version: 1 as LogIndex,
  bytes: 0,
  mode: 0o2755,
  uid: 0,
  gid: 7,
  links: 1,
  mtimeMs: time,
  ctimeMs: time,
};

/** Returns a fully cached tree, and a function that applies operations to it with consecutive numbers. */
function newTree(): { readonly tree: TreeCache; readonly apply: (operation: Operation) => string } {
  const tree = new TreeCache('/w', root);
  tree.root.coverage = 'complete';
  let number = 0;
  const apply = (operation: Operation): string => {
    number += 1;
    const ino = (100 + number) as Ino;
    const result = applyLocally(tree, operation, {
      number,
      version: (1 + number / 100) as LogIndex,
      wallMs: time,
      ino,
    });
    return 'ok' in result ? result.code : 'unknown' in result ? result.unknown : 'done';
  };
  return { tree, apply };
}

const mkdir = (path: string): Operation => ({ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' });
const rmdir = (path: string): Operation => ({ kind: 'remove', path, what: 'empty-directory' });

function isCached(tree: TreeCache, path: string): boolean {
  return !('unknown' in tree.find(path));
}

test('eviction drops flushed entries and keeps unflushed entries', () => {
  const { tree, apply } = newTree();
  for (const path of ['/w/a', '/w/a/b', '/w/c', '/w/c/d', '/w/c/d/e', '/w/f']) assert.is(apply(mkdir(path)), 'done');
  assert.is(apply(rmdir('/w/f')), 'done');
  tree.evictCommitted(4);
  assert.equal(
    ['/w/a', '/w/c', '/w/c/d', '/w/c/d/e', '/w/f'].map((path) => isCached(tree, path)),
    [false, true, true, true, true],
  );
  assert.is(apply(mkdir('/w/c/new')), 'name', 'the name must be looked up at the trackers');
  tree.evictCommitted(7);
  assert.is(tree.names, 0);
});

test('an invalidated name is looked up again, even in a fully cached directory', () => {
  for (const what of ['name', 'node'] as const) {
    const { tree, apply } = newTree();
    assert.is(apply(mkdir('/w/d')), 'done');
    assert.ok(isCached(tree, '/w/d/f'));
    tree.invalidate('/w/d/f', what);
    assert.not(isCached(tree, '/w/d/f'));
    assert.ok(isCached(tree, '/w/d'));
  }
});

test('new entries in a set-gid directory inherit its group, and subdirectories also inherit the bit', () => {
  const { tree, apply } = newTree();
  assert.is(apply(mkdir('/w/a')), 'done');
  assert.is(apply({ kind: 'symlink', path: '/w/a/l', target: 'x' }), 'done');
  const found = tree.find('/w/a/l');
  assert.ok('node' in found);
  assert.equal([found.directory.info.mode, found.directory.info.gid, found.node?.info.gid], [0o2755, 7, 7]);
});

test('a directory whose attributes the trackers have changed is looked up again', () => {
  const { tree, apply } = newTree();
  assert.is(apply(mkdir('/w/d')), 'done');
  tree.invalidate('/w/d', 'node');
  assert.not(isCached(tree, '/w/d'));
});

test.run();
