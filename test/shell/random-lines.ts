// Generates seeded random command lines that modify files. There are few names, so that operands often collide.

import { randomInt, type Rng } from '../../src/base/rng.ts';

const commands = [
  'cp',
  'cp -r',
  'cp -r',
  'cp -rT',
  'cp -n',
  'mv',
  'mv',
  'mv -n',
  'mv -T',
  'rm',
  'rm -r',
  'rm -f',
  'rm -d',
  'rmdir',
  'mkdir',
  'mkdir -p',
  'ln',
  'ln -f',
  'ln -s',
  'touch',
];
const operands = [
  'a',
  'a/',
  'b',
  'd',
  'd/',
  'd/.',
  'd/x',
  'd/sub',
  'd/sub/',
  'd/new',
  'e',
  'e/',
  'f',
  'f/d',
  'f/x',
  'g',
  'l',
  'ld',
  'ld/sub',
  'dang',
  'h',
  'new',
  'new/',
  'new/x',
  'nope/x',
  'a/x',
  '.',
  './b',
];

export function randomLine(rng: Rng): string {
  const pick = (all: readonly string[]): string => all[randomInt(rng, 0, all.length - 1)] ?? '';
  const count = randomInt(rng, 1, 5);
  return [pick(commands), ...Array.from({ length: count === 5 ? 3 : Math.min(count, 2) }, () => pick(operands))].join(
    ' ',
  );
}
