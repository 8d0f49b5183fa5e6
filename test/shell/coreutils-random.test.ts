// Compares random command lines, and the target paths of `put` and `get`, with GNU coreutils.

import { mkdir, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import { runs } from '../support/properties.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { treeWorld } from '../support/tree-world.ts';
import { mustMatchCoreutils, runLocally, runInCluster, withoutClose, readLocalTree } from './coreutils-oracle.ts';
import { randomLine } from './random-lines.ts';
import { script } from './shell-run.ts';

test('random command lines behave as with coreutils', () => {
  const rng = seededRng(runs(1).numRuns);
  return mustMatchCoreutils(
    Array.from({ length: runs(40).numRuns }, () => randomLine(rng)).filter((line) => !isIntendedDifference(line)),
  );
});

/** Whether the shell deliberately differs from coreutils for this line. */
function isIntendedDifference(line: string): boolean {
  // GNU `rm -r link/` empties the link's target and then fails. The shell and GNU `mv -n` also differ in how far they
  // check a target that they will not replace.
  return /^rm .*\bld\/|^mv -n/.test(line);
}

test('put and get place trees and files as cp does', async () => {
  const files = withoutClose((await treeWorld()).connect());
  await withTempFolder(async (cwd) => {
    const lines = [
      'cp -r ../A/. e',
      'cp -r ../A/. new',
      'cp -r ../A e',
      'cp -r ../A/ new',
      'cp -r ../A/. ld',
      'cp ../A/x nodir/',
      'cp ../A/x ../B/x e',
      'cp ../A/x e/',
    ];
    await mkdir(`${cwd}/here`);
    for (const name of ['A', 'B']) {
      await mkdir(`${cwd}/here/${name}/sub`, { recursive: true });
      for (const relativePath of ['x', 'sub/y'])
        await writeFile(`${cwd}/here/${name}/${relativePath}`, name + relativePath);
      await script(`put -r here/${name} /`, { remote: files, cwd });
    }
    const expected = runLocally(`${cwd}/here`, lines);
    await mkdir(`${cwd}/got`);
    runLocally(
      `${cwd}/got`,
      lines.map(() => 'true'),
    );
    for (const [at, line] of lines.entries()) {
      const { tree, succeeded } = expected[at] ?? {};
      const put = await runInCluster(files, { root: `/put${at}`, cwd: `${cwd}/here/${at}` }, line.replace('cp', 'put'));
      assert.equal([line, put.succeeded, put.tree], [line, succeeded, tree], put.stderr);
      const got = await script(line.replace('cp', 'get').replaceAll('../', '/'), {
        remote: files,
        cwd: `${cwd}/got/${at}`,
        env: { HOME: cwd },
      });
      assert.equal([line, got.status === 0, readLocalTree(`${cwd}/got/${at}`)], [line, succeeded, tree], got.stderr);
    }
  });
});

test.run();
