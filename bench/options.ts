// The command line of the benchmark.

import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { flag, text, toldOptions, whole, wrongUse } from '../test/support/told-options.ts';
import { fullSizes, quickSizes, type Sizes } from './harness/bench.ts';
import { headlines } from './harness/record.ts';
import type { Row } from './rows/row.ts';
import { rows } from './rows/all-rows.ts';

export interface Options {
  readonly rows: readonly Row[];
  readonly sizes: Sizes;
  readonly disks: string;
  readonly basePort: number;
  readonly json?: string;
  readonly profiles?: string;
  readonly earlier?: string;
  readonly record: boolean;
}

const sizes = {
  rounds: whole(undefined, `how often everything is repeated (${fullSizes.rounds})`), mib: whole(undefined, `size of a large file (${fullSizes.mib})`), files: whole(undefined, `small files of each size (${fullSizes.files})`),
  operations: whole(undefined, `operations on metadata a round (${fullSizes.operations})`), inodes: whole(undefined, `how many the largest tree has (${fullSizes.inodes})`),
};

/** Ends the process on wrong use. */
export function readOptions(): Options {
  const { names, quick, json, profile, earlier, disks, 'base-port': basePort, record, 'no-fill': noFill, ...given } = toldOptions({
    name: 'bench', names: rows.map(({ name }) => name),
    about: `How fast a real cluster is, beside programs that do a part of its work. Missing ones are installed from Debian's packages (root).\n\n${rows.map(({ name, about }) => `  ${name.padEnd(14)} ${about}`).join('\n')}`,
  }, {
    quick: flag('small sizes and two rounds: whether it works, not how fast it is'), ...sizes,
    'no-fill': flag('leave free memory as it is before each turn: quicker, and enough for rows that write little'),
    disks: text(tmpdir(), 'where the data goes, in a fresh folder for each row'), 'base-port': whole(24_000, 'our own nodes listen above it, references above N + 200', 1024, 60_000),
    json: text(undefined, 'a file for the results as JSON'), record: flag('run the rows that docs/performance.md shows, and rewrite its table'),
    earlier: text(undefined, 'the program of an earlier release, as one more reference of the rows mount-…'),
    profile: text(undefined, 'a folder for processor profiles of all that is ours, and where their time went; makes everything slower'),
  });
  if (record && (quick || profile !== undefined)) wrongUse('bench', '--record takes neither --quick nor --profile: such figures say nothing');
  if (record && names.length < rows.length) wrongUse('bench', '--record cannot be combined with row names: the table comes from one run');
  const selected = record ? headlines.map(({ row }) => row) : names;
  const told = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  return {
    rows: rows.filter(({ name }) => selected.includes(name)), sizes: { ...(quick ? quickSizes : fullSizes), ...told, ...(noFill ? { memory: 'as it is' as const } : {}) }, disks: resolve(disks), basePort, record,
    ...(json === undefined ? {} : { json: resolve(json) }), ...(profile === undefined ? {} : { profiles: resolve(profile) }), ...(earlier === undefined ? {} : { earlier: resolve(earlier) }),
  };
}
