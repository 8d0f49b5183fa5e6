// The shell must match GNU coreutils on the same command line: the same resulting tree, the same success or failure,
// and an error message in the same cases.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { statIfThere } from '../../src/client/stat-if-there.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { treeWorld } from '../support/tree-world.ts';
import { mustMatchCoreutils, runInCluster } from './coreutils-oracle.ts';

const { signal } = new AbortController();

// The initial tree has the files a, b, d/x, d/sub/y, f/x, f/d/x and g/d, the empty directory e, the symbolic links l ->
// a, ld -> d, d/up -> ../a and dang -> nowhere, and h, a hard link to a.
test('rm and rmdir match coreutils for dot entries and trailing slashes', () =>
  mustMatchCoreutils([
    ...[
      'rm -r .',
      'rm -r ..',
      'rm -r d/.',
      'rm -r d/..',
      'rm -rf .',
      'rm -rf ..',
      'rm -r d/',
      'rm d',
      'rm -d e',
      'rm -d d',
      'rm l',
      'rm l/',
      'rm -r ld',
      'rm ld/',
    ],
    ...['rm a/', 'rm -f a/', 'rm dang', "rm ''", "rm -f ''", 'rm -f a/x', 'rm -rf nope a/x b', 'rm a nope b', 'rm a a'],
    ...['rmdir e/', 'rmdir e/.', 'rmdir .', 'rmdir d/sub/..', 'rmdir ld/', 'rmdir d', 'rmdir nope e'],
  ]));

test('mv matches coreutils for directories, links and missing targets', () =>
  mustMatchCoreutils([
    ...[
      'mv a nodir/',
      'mv a nodir/x',
      'mv a e/',
      'mv a b/',
      'mv a a',
      'mv d new/',
      'mv d/ new',
      'mv d f',
      'mv d g',
      'mv d e',
      'mv d d/sub',
      'mv d a',
      'mv a f',
      'mv d ld',
      'mv a ld/',
    ],
    ...[
      'mv l/ new',
      'mv ld/ e',
      'mv ld new/',
      'mv a dang',
      'mv a dang/',
      'mv . e',
      'mv .. e',
      'mv d/. e',
      'mv a h',
      'mv d/x f/x e',
      'mv nope/x d/x e',
      'ln nope/x d/x e',
      'mv a a e',
      'mv a b nope',
      "mv '' e",
      "mv a ''",
    ],
    ...['mv -n a b', 'mv -T a e', 'mv -T d e', 'mv -T a b e', 'mv -t e a b', 'mv f/x d'],
  ]));

test('cp matches coreutils for directories, their contents, links and copies onto the source', () =>
  mustMatchCoreutils([
    ...[
      'cp a nodir/',
      'cp a e/',
      'cp a b/',
      'cp a a',
      'cp a h',
      'cp a l',
      'cp l a',
      'cp l/ new',
      'cp a dang',
      'cp -r l new',
      'cp -r l b',
      'cp -r ld new',
      'cp -r ld/ new',
      'cp -r ld/. new',
    ],
    ...[
      'cp d new',
      'cp -r d new/',
      'cp -r d/ e',
      'cp -r d/. e',
      'cp -r d/. new',
      'cp -r f/. d',
      'cp -r f/. ld',
      'cp -r g/. f',
      'cp -rT d f',
      'cp -rT d ld',
      'cp -rT d dang',
      'cp -r f/d g',
    ],
    ...[
      'cp -r d a',
      'cp -r d/sub d',
      'cp -r d/sub f/. e',
      'cp a d/x f/x e',
      'cp a a e',
      'cp a nope e',
      'cp a b nope',
      "cp '' e",
      'cp -r d/x/ new',
      'cp -T a b e',
      'cp -n a b',
      'cp -n a dang',
      'cp d a e',
    ],
  ]));

test('mkdir, ln, touch, truncate and chmod match coreutils for trailing slashes, dots and links to self', () =>
  mustMatchCoreutils([
    ...[
      'mkdir new/',
      'mkdir new/x',
      'mkdir a/',
      'mkdir -p a/x',
      'mkdir -p new/../y',
      'mkdir -p new/x/../y',
      'mkdir -p ld/new',
      'mkdir -p dang',
      "mkdir ''",
      "mkdir -p ''",
      'mkdir new new',
      'mkdir new nope/x other',
    ],
    ...[
      'ln a new/',
      'ln a e',
      'ln a b',
      'ln -f a b',
      'ln -f a h',
      'ln -f a a',
      'ln d new',
      'ln -f a ld',
      'ln a/ new',
      'ln a b e',
      'ln d/x f/x e',
      'ln d/x',
      'ln -s a b e',
      'ln -s a new/',
      'ln -s d/ e',
    ],
    ...['ln -sf a a', 'ln -sf a b', 'ln -s a e', 'ln -s d/x', "ln -s '' new", 'ln -sT a e', 'ln -sfT e ld'],
    ...[
      'touch new/',
      'touch a/',
      'touch e/',
      "touch ''",
      'touch dang',
      'touch dang/',
      'touch -c new/',
      'touch a/x',
      'truncate -s 0 a/',
      'truncate -s 0 new/',
      'truncate -s 0 l',
      'chmod 700 a/',
      "chmod 700 ''",
    ],
  ]));

test('read-only commands reject a trailing slash after a file, as coreutils do', () =>
  mustMatchCoreutils([
    'cat a/',
    'cat l/',
    "cat ''",
    'cat d/../a',
    'head a/',
    'tail a/',
    'ls a/',
    "ls ''",
    'ls l/',
    'ls dang',
    'stat a/',
    'stat l/',
    "stat ''",
    'du a/',
    'find a/',
    'cmp a/ a',
    'cmp a a',
  ]));

test('unlike coreutils, cp makes no partial copy into itself, and ln -sf and rm -r do not follow a directory link', async () => {
  const files = (await treeWorld()).connect();
  await withTempFolder(async (cwd) => {
    const inside = await runInCluster(files, { root: '/inside', cwd }, 'cp -r d d/sub/new');
    assert.is(await statIfThere(files, '/inside/d/sub/new', 'never', signal), undefined, inside.stderr);
    const viaSymlink = await runInCluster(files, { root: '/behind', cwd }, 'cp -r d ld');
    assert.is(await statIfThere(files, '/behind/d/d', 'never', signal), undefined, viaSymlink.stderr);
    assert.is((await runInCluster(files, { root: '/moved', cwd }, 'ln -sf e ld')).tree['ld'], '-> e');
    assert.is((await runInCluster(files, { root: '/emptied', cwd }, 'rm -r ld/')).tree['d/x'], 'file d/x');
  });
});

test.run();
