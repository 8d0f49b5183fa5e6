// Every format of the namespace: entries of the log with their commands, and the rows of the state. Trackers compare states by hashes
// over the bytes of rows, so a row that is read and written again must keep its bytes.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { DecodeError } from '../../src/base/codec.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { day, minute } from '../../src/base/limits.ts';
import type { Entry } from '../../src/storage/meta/core/command.ts';
import { decodeCommand, decodeEntry, encodeCommand, encodeEntry } from '../../src/storage/meta/core/codec/command-codec.ts';
import { settingsFact } from '../../src/storage/meta/core/records/records-facts.ts';
import type { Settings } from '../../src/storage/meta/core/settings.ts';
import type { Table } from '../../src/storage/meta/core/records/tables.ts';
import { bytes, list, number, plain, signed } from '../support/arbitraries.ts';
import { codecLaws } from '../support/codec-laws.ts';
import { command } from '../support/command-arbitraries.ts';
import { runs } from '../support/properties.ts';
import { tables } from '../support/row-arbitraries.ts';

/** What a newer program wrote is told from damage: the tracker ends instead of skipping it. */
const isDeclared = (error: unknown): boolean => error instanceof DecodeError || isOffshoreError(error, 'version-unsupported');

codecLaws(test, { name: 'command', values: command, encode: encodeCommand, decode: decodeCommand, isDeclared });
codecLaws<Entry>(test, {
  name: 'entry of the log', values: plain({ wallMs: signed, clusterAge: number, commands: list(command, 3) }),
  encode: (entry) => encodeEntry(entry, entry.commands.map(encodeCommand)), decode: decodeEntry, isDeclared,
});

function written<V>(table: Table<never, V>): (row: V) => Uint8Array {
  return (row) => mustExist(table.encode(row), 'it has a stored form');
}

for (const { name, table, rows } of tables) codecLaws(test, { name: `row ${name}`, values: rows, encode: written(table), decode: table.decode });

const settings = plain<Settings>({
  defaultClass: fc.constantFrom('copies=2', 'ec=4+2'), inlineBytes: fc.nat(1024), historyAgeMs: fc.nat(2 ** 31), historyVersions: fc.nat(2 ** 20).map((count) => count + 1), historyThinning: fc.constantFrom('off', '10m/1m,1h/1h,1d/1d', '1m/1s'), collectGraceMs: fc.nat(2 ** 31), quarantineMs: fc.nat(2 ** 31),
  downMs: fc.integer({ min: 10_000, max: day }), maintenanceMs: fc.integer({ min: minute, max: day }), scrubMs: fc.integer({ min: minute, max: day }),
  restFactor: fc.nat(1000), balance: fc.constantFrom('on', 'off'), consoleHttp: fc.constantFrom('on', 'off'), thumbnails: fc.constantFrom('on', 'off'), compression: fc.constantFrom('on', 'off'), degradedWrites: fc.constantFrom('on', 'off'), tunnels: fc.constantFrom('on', 'off'), s3Cors: fc.constantFrom('none', '*', 'https://a.test,http://b.test:81'), s3Public: fc.constantFrom('on', 'off'), gateway: fc.constantFrom('none', 'http://g:1', 'https://files.example.org/of/us'),
});

test('settings come back, and an older row of fewer names is read as the same settings ever after', () => {
  fc.assert(fc.property(settings, bytes, fc.nat(), (all, noise, at) => {
    const good = written(settingsFact)(all);
    assert.equal(settingsFact.decode(good), all);
    const bad = Uint8Array.of(...good.subarray(0, at % good.length), ...noise);
    try {
      const found = settingsFact.decode(bad);
      assert.equal(settingsFact.decode(written(settingsFact)(found)), found);
    } catch (error) {
      assert.instance(error, DecodeError);
    }
  }), runs(500));
});

test.run();
