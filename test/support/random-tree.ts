// Generates seeded random trees on the local disk that are full of edge cases: symbolic links out of the tree, hard
// links, and unusual modes, owners and timestamps.

import { execFileSync } from 'node:child_process';
import { chmodSync, linkSync, lutimesSync, lchownSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import type { Rng } from '../../src/base/rng.ts';
import { randomInt } from '../../src/base/rng.ts';

/** The set is small so that two trees often have different entries with the same name. */
const names = ['a', 'b', 'c', 'D', 'ü'];

export interface RandomTreeOptions {
  readonly root: string;
  /** Files outside the tree to which it may contain hard links. */
  readonly outsideFiles: readonly string[];
  /** Targets for symbolic links. */
  readonly targets: readonly string[];
}

/** Creates the tree. Its parent directory must exist. */
export function createRandomTree(rng: Rng, { root, outsideFiles, targets }: RandomTreeOptions): void {
  const files = [...outsideFiles];
  const pick = <T>(all: readonly T[]): T => all[randomInt(rng, 0, all.length - 1)] as T;
  const randomizeAttributes = (path: string, kind: 'link' | 'other'): void => {
    if (process.geteuid?.() === 0 && rng() < 0.5) lchownSync(path, pick([0, 33, 1000]), pick([0, 100, 1000]));
    if (kind === 'other') chmodSync(path, pick([0o755, 0o700, 0o2775, 0o1777]));
    const time = new Date(pick([-147_000_000_000, -1500, 0, 1_000_000_000_123, 1_700_000_000_000]));
    lutimesSync(path, time, time);
  };
  const populate = (directory: string, depth: number): void => {
    mkdirSync(directory);
    for (const name of names) {
      const path = `${directory}/${name}`;
      const kind = rng();
      if (kind < 0.25) continue;
      if (kind < 0.5 && depth < 2) {
        populate(path, depth + 1);
      } else if (kind < 0.65) {
        symlinkSync(pick(targets), path);
        randomizeAttributes(path, 'link');
      } else if (kind < 0.75 && files.length > 0) {
        linkSync(pick(files), path);
      } else {
        writeFileSync(path, `${pick(['', 'x', 'long '.repeat(60)])}${randomInt(rng, 0, 3)}`);
        files.push(path);
        randomizeAttributes(path, 'other');
      }
    }
    randomizeAttributes(directory, 'other');
  };
  populate(root, 0);
}

/** The changes that rsync would make for `to` to match `from`. Empty if the trees are equal. */
export function differences(from: string, to: string): string {
  return execFileSync('rsync', ['-aHX', '--delete', '--dry-run', '--itemize-changes', `${from}/`, `${to}/`], {
    encoding: 'utf8',
  });
}
