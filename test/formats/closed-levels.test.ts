// Old and new trackers apply one log and compare their states, so nothing of a released format level may change.
// A failure here is mended in the code, never in a fixture: docs/formats.md, "Adding to a level".

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { decodeCommand, encodeCommand } from '../../src/storage/meta/core/codec/command-codec.ts';
import { levelOf, supportedLevel } from '../../src/storage/meta/core/levels.ts';
import { tableNumbers } from '../../src/storage/meta/core/records/tables.ts';
import { fixturesFolder } from '../compat/fixture.ts';
import { featuresOf } from './explore.ts';
import { commandForms, type Pins, pinsFile, settingsUpTo, storedNames, toHex, toJson } from './pins.ts';
import { decodeLog, replay } from './replay.ts';
import { tables } from './tables.ts';

const releases = readdirSync(fixturesFolder)
  .map((release) => ({ release, file: join(fixturesFolder, release, pinsFile) }))
  .filter(({ file }) => existsSync(file))
  .map(({ release, file }) => ({
    release,
    pins: JSON.parse(String(brotliDecompressSync(readFileSync(file)))) as Pins,
  }));

test('every format level below the newest is pinned', () => {
  assert.ok(releases.some(({ pins }) => pins.level >= supportedLevel - 1));
});

test('no two tables have the same number', () => {
  assert.is(new Set(Object.values(tableNumbers)).size, Object.keys(tableNumbers).length);
});

for (const { release, pins } of releases) {
  test(`the commands of ${release} keep their encoding, their meaning and their level`, () => {
    for (const [hex, json, level] of pins.commands) {
      const command = decodeCommand(Buffer.from(hex, 'hex'));
      assert.is(`${toJson(command)} at level ${levelOf(command)}`, `${json} at level ${level}`);
      assert.is(toHex(encodeCommand(command)), hex, json);
    }
  });

  test(`a command, field or word that ${release} does not know requires a later level in levelOf`, () => {
    const known = new Set(pins.commands.flatMap(([hex]) => featuresOf(decodeCommand(Buffer.from(hex, 'hex')))));
    const undeclared = commandForms()
      .filter(({ value }) => levelOf(value) <= pins.level)
      .flatMap(({ value }) => featuresOf(value).filter((feature) => !known.has(feature)));
    assert.equal([...new Set(undeclared)], []);
  });

  test(`the rows of ${release} keep their encoding and their meaning`, () => {
    for (const [name, rows] of Object.entries(pins.rows)) {
      const table = mustExist(tables.get(name), `test/formats/tables.ts imports the file that declares ${name}`);
      for (const [hex, json] of rows) {
        const row = table.decode(Buffer.from(hex, 'hex'));
        assert.is(`${name}: ${toJson(row)} is ${toHex(table.encode(row))}`, `${name}: ${json} is ${hex}`);
      }
    }
  });

  test(`the levels of ${release} have the same settings, with the same values and defaults`, () => {
    assert.equal(settingsUpTo(pins.level), pins.settings);
  });

  test(`the table numbers, error codes and stored texts of ${release} are still known`, () => {
    const names = new Set(storedNames());
    assert.equal(
      pins.names.filter((name) => !names.has(name)),
      [],
    );
  });

  test(`at each of its levels, a log gives the state hash that ${release} computed`, () => {
    for (const [number, { entries, results }] of pins.logs.entries()) {
      const log = decodeLog(entries);
      for (const [at, [hash, steps]] of results.entries()) {
        const now = replay(log, at + 1);
        if (now.hash === hash) continue;
        const first = Buffer.from(steps, 'hex').findIndex((step, index) => step !== now.steps[index]);
        const last = log.slice(Math.max(0, first - 5), first + 1).map(({ commands }) => toJson(commands).slice(0, 700));
        throw new Error(
          `At level ${at + 1}, log ${number} differs after entry ${first + 1}, the last of:\n${last.join('\n')}`,
        );
      }
    }
  });
}

test.run();
