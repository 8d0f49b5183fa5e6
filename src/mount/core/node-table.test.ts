import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, LogIndex, WallMillis } from '../../base/ids.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { type KernelNode, NodeTable, type Place } from './node-table.ts';

function infoOf(ino: number, kind: NodeInfo['kind'] = 'file'): NodeInfo {
  const time = 0 as WallMillis;
  return { ino: ino as Ino, kind, version: 1 as LogIndex, bytes: 0, mode: 0o644, uid: 0, gid: 0, links: 1, mtimeMs: time, ctimeMs: time };
}

function newTable(): { readonly table: NodeTable; readonly directory: ReturnType<NodeTable['enter']>; readonly file: ReturnType<NodeTable['enter']> } {
  const table = new NodeTable(infoOf(1, 'directory'));
  const directory = table.enter({ parent: table.root, name: 'a' }, infoOf(2, 'directory'));
  return { table, directory, file: table.enter({ parent: directory, name: 'f' }, infoOf(3)) };
}

test('a directory that moves takes the paths below it along', () => {
  const { table, file } = newTable();
  assert.is(table.pathOf(file), '/a/f');
  table.move({ parent: table.root, name: 'a' }, { parent: table.root, name: 'b' });
  assert.is(table.pathOf(file), '/b/f');
  assert.equal(table.placeOf('/b/f')?.parent.children.get('f'), file);
});

test('a directory that is found under another name takes the paths below it along', () => {
  const { table, file } = newTable();
  assert.is(table.pathOf(file), '/a/f');
  table.enter({ parent: table.root, name: 'b' }, infoOf(2, 'directory'));
  assert.is(table.pathOf(file), '/b/f');
});

test('every name that is dropped without the kernel is reported, and no other', () => {
  const { table, directory, file } = newTable();
  const evicted: string[] = [];
  table.onEvicted = ({ name }) => evicted.push(name);
  table.enter({ parent: directory, name: 'link' }, infoOf(3));
  table.enter({ parent: directory, name: 'removed' }, infoOf(3));
  table.leave({ parent: directory, name: 'removed' });
  table.forget(table.enter({ parent: directory, name: 'forgotten' }, infoOf(4)).id, 0);
  assert.equal(evicted, []);
  table.succeed(file);
  table.enter({ parent: table.root, name: 'moved' }, infoOf(2, 'directory'));
  table.displace(directory);
  assert.equal(evicted, ['f', 'link', 'a', 'moved']);
});

test('two names that are exchanged take what is below them along', () => {
  const { table, directory, file } = newTable();
  const other = table.enter({ parent: table.root, name: 'b' }, infoOf(4));
  table.swap({ parent: table.root, name: 'a' }, { parent: table.root, name: 'b' });
  assert.equal([table.pathOf(directory), table.pathOf(file), table.pathOf(other)], ['/b', '/b/f', '/a']);
});

test('the way to a path is followed as far as the kernel knows it', () => {
  const { table, directory } = newTable();
  assert.equal([table.nearest('/a/new'), table.nearest('/a/new/er'), table.nearest('/new/er'), table.nearest('/')], [directory, directory, table.root, table.root]);
  assert.equal([table.placeOf('/a/new'), table.placeOf('/a/new/er'), table.placeOf('/')], [{ parent: directory, name: 'new' }, undefined, undefined]);
});

test('no path leads through a file', () => {
  const { table, directory } = newTable();
  assert.equal([table.placeOf('/a/f/new'), table.nearest('/a/f/new')], [undefined, directory]);
});

test('a directory that seems to go below itself loses its path, and so does its new parent', () => {
  const moves: readonly ((table: NodeTable, from: Place, to: Place) => unknown)[] = [
    (table, from, to) => table.move(from, to),
    (table, from, to) => table.swap(from, to),
    (table, _, to) => table.enter(to, infoOf(2, 'directory')),
  ];
  for (const move of moves) {
    for (const depth of [0, 1, 2]) {
      const { table, directory } = newTable();
      let parent = directory;
      for (let level = 0; level < depth; level += 1) parent = table.enter({ parent, name: 'below' }, infoOf(10 + level, 'directory'));
      move(table, { parent: table.root, name: 'a' }, { parent, name: 'a' });
      const above = new Set<KernelNode>();
      for (let node: KernelNode | undefined = directory; node !== undefined; node = node.places.at(-1)?.parent) {
        assert.not.ok(above.has(node), 'the directories form a cycle');
        above.add(node);
      }
      assert.equal([table.pathOf(directory), table.pathOf(parent)], [undefined, undefined]);
    }
  }
});

test('a file with two names is one node, and has a path until the last of them goes', () => {
  const { table, directory, file } = newTable();
  assert.is(table.enter({ parent: table.root, name: 'g' }, infoOf(3)), file);
  table.leave({ parent: table.root, name: 'g' });
  assert.is(table.pathOf(file), '/a/f');
  table.leave({ parent: directory, name: 'f' });
  assert.is(table.pathOf(file), undefined);
});

test('the path of a file with two names is the one that was found last: the other may be gone', () => {
  const { table, directory, file } = newTable();
  const places = [{ parent: directory, name: 'f' }, { parent: table.root, name: 'g' }];
  for (const place of [...places, ...places]) {
    assert.is(table.enter(place, infoOf(3)), file);
    assert.is(table.pathOf(file), place.parent === directory ? '/a/f' : '/g');
  }
  assert.is(file.places.length, 2);
});

test('a name that leads to another inode takes it away from the old one', () => {
  const { table, directory, file } = newTable();
  const other = table.enter({ parent: directory, name: 'f' }, infoOf(4));
  assert.is.not(other, file);
  assert.is(table.pathOf(file), undefined);
  assert.is(table.pathOf(other), '/a/f');
});

test('a successor has a number of its own, and the node before it keeps its path', () => {
  const { table, directory, file } = newTable();
  table.succeed(file);
  const next = table.enter({ parent: directory, name: 'f' }, infoOf(3));
  assert.is.not(next.id, file.id);
  assert.ok(table.hasSuccessor(file));
  assert.is(table.pathOf(file), '/a/f');
  assert.is(table.get(file.id), file);
});

test('a node is known until the kernel has forgotten every answer about it', () => {
  const { table, file } = newTable();
  file.lookups = 3;
  table.forget(file.id, 2);
  assert.is(table.get(file.id), file);
  table.forget(file.id, 1);
  assert.is(table.get(file.id), undefined);
  assert.is(table.ofIno(3 as Ino), undefined);
});

test.run();
