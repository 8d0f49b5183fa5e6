// Histories that other systems left behind, judged by others before us. They are not part of the project: without them this says so.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { skip } from '../support/skip.ts';
import { recordedHistories } from './recorded.ts';

const folder = resolve(process.env['OFFSHORE_HISTORIES'] ?? '../shared/conformance/porcupine');

test('histories recorded from real systems get the verdicts they are known to deserve', () => {
  if (!existsSync(folder)) skip('outside data', `${folder} does not exist; set OFFSHORE_HISTORIES=DIR`);
  const histories = recordedHistories(folder);
  assert.ok(histories.length > 0);
  for (const { path, expected, judge } of histories) assert.is(judge().kind, expected, path);
});

test.run();
