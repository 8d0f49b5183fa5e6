import { mkdirSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeTempFolder, removeTempFolder } from '../../../test/support/temp-folder.ts';
import { surveyDirectories, writeMachineFile } from './machine-directory.ts';
import { parseServeOptions } from './serve-options.ts';

let folder: string;

const survey = (...words: string[]) =>
  surveyDirectories(parseServeOptions(words.map((word) => (word.startsWith('--') ? word : `${folder}/${word}`))));
const numbersOf = (...words: string[]) => survey(...words).disks.map(({ number }) => number);

// The machine had the disks a, b and c. c has failed.
test.before(async () => {
  folder = await makeTempFolder();
  for (const path of ['a/seeder-1', 'b/seeder-2', 'c']) mkdirSync(`${folder}/${path}`, { recursive: true });
  writeMachineFile(`${folder}/a`, {
    name: 'pc',
    trackers: [],
    disks: ['a', 'b', 'c'].map((name) => `${folder}/${name}`),
  });
});

test.after(() => removeTempFolder(folder));

test('disks keep their numbers in any order, and a new disk at an old path takes over its number', () => {
  assert.equal(numbersOf('new', 'c', 'b', 'a'), [4, 3, 2, 1]);
});

test('a service uses no empty directory, and creates no cluster', () => {
  assert.equal(numbersOf('--unattended', 'a', 'b', 'c'), [1, 2]);
  assert.throws(() => survey('--unattended', 'c'), /None of the directories/);
});

test('a machine that lost its first disk must join again, and keeps its other disks', () => {
  assert.throws(() => survey('new', 'b'), /None of the directories/);
  assert.equal(numbersOf('--join', 'new', 'b'), [1, 2]);
});

test.run();
