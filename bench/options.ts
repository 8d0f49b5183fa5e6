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
  rounds: whole(undefined, `number of rounds (${fullSizes.rounds})`), mib: whole(undefined, `size of the large file, in MiB (${fullSizes.mib})`), files: whole(undefined, `number of small files of each size (${fullSizes.files})`),
  operations: whole(undefined, `metadata operations per round (${fullSizes.operations})`), inodes: whole(undefined, `number of inodes in the largest tree (${fullSizes.inodes})`),
};

/** Ends the process on wrong use. */
export function readOptions(): Options {
  const { names, quick, json, profile, earlier, disks, 'base-port': basePort, record, 'no-fill': noFill, ...given } = toldOptions({
    name: 'bench', names: rows.map(({ name }) => name),
    about: `Benchmarks a real cluster against reference systems. Missing Debian packages are installed, which requires root.\n\n${rows.map(({ name, about }) => `  ${name.padEnd(14)} ${about}`).join('\n')}`,
  }, {
    quick: flag('run a smoke test, with small sizes and two rounds'), ...sizes,
    'no-fill': flag('do not fill free memory before each trial; faster, and sufficient for rows that write little'),
    disks: text(tmpdir(), 'data directory; each row uses a new subdirectory'), 'base-port': whole(24_000, 'OFFSHORE nodes use ports above N, and reference systems above N + 200', 1024, 60_000),
    json: text(undefined, 'write the results to this file as JSON'), record: flag('run the rows that docs/performance.md shows, and rewrite its table'),
    earlier: text(undefined, 'executable of an earlier release, which replaces the other file systems as the reference of the mount-… rows'),
    profile: text(undefined, 'write CPU profiles of OFFSHORE processes to this directory and summarize them; slows the run'),
  });
  if (record && (quick || profile !== undefined || earlier !== undefined)) wrongUse('bench', '--record cannot be combined with --quick, --profile or --earlier');
  if (record && names.length < rows.length) wrongUse('bench', '--record cannot be combined with row names: the table comes from one run');
  const selected = record ? headlines.map(({ row }) => row) : names;
  const told = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  return {
    rows: rows.filter(({ name }) => selected.includes(name)), sizes: { ...(quick ? quickSizes : fullSizes), ...told, ...(noFill ? { memory: 'as it is' as const } : {}) }, disks: resolve(disks), basePort, record,
    ...(json === undefined ? {} : { json: resolve(json) }), ...(profile === undefined ? {} : { profiles: resolve(profile) }), ...(earlier === undefined ? {} : { earlier: resolve(earlier) }),
  };
}
