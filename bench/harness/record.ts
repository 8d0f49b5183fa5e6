// `npm run bench -- --record`: which results docs/performance.md shows, and how they were measured.

import { execFileSync } from 'node:child_process';
import { mustExist } from '../../src/base/assert.ts';
import { writeTable } from '../../test/support/page-table.ts';
import type { Report } from './report.ts';
import { type Headline, tableOf } from './result-table.ts';

export const headlines: readonly Headline[] = [
  { row: 'moosefs', prefix: 'shell', results: / MiB$| 4 KiB$/ },
  { row: 'tls', prefix: 'shell over TLS', results: /^put \d+ MiB/ },
  { row: 'object-stores', prefix: 'S3', results: /^(?:PUT|GET) / },
  { row: 'mount-postgres', prefix: 'mount', results: /MooseFS|GlusterFS/ },
  { row: 'mount-sqlite', prefix: 'mount', results: /MooseFS|GlusterFS/ },
  { row: 'meta', prefix: 'metadata', results: /^(?:create a file|stat)$/ },
  { row: 'failover', prefix: 'leader killed', results: /without writes/ },
];

const markers = {
  start: '<!-- benchmark: written by `npm run bench -- --record` -->',
  end: '<!-- end of benchmark -->',
};

export function record(reports: readonly Report[], args: readonly string[]): void {
  const table = tableOf(headlines, reports);
  const { machine, date } = mustExist(reports[0], 'the table requires at least one report');
  const conditions = [
    `Command: \`npm run bench -- ${args.join(' ')}\``,
    `Program: ${execFileSync('dist/offshore', ['version'], { encoding: 'utf8' }).trim()}`,
    `Machine: ${machine}`,
    `Date: ${date.slice(0, 10)}`,
  ];
  writeTable('docs/performance.md', markers, `${table}\n${conditions.map((fact) => `- ${fact}\n`).join('')}`);
}
