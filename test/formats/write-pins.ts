// Records this version's formats, and what its `apply` does with the logs that the tests of the state machine write.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import type { ClusterAge, WallMillis } from '../../src/base/ids.ts';
import { encodeCommand, encodeEntry } from '../../src/storage/meta/core/codec/command-codec.ts';
import type { Command } from '../../src/storage/meta/core/command.ts';
import { levelOf, supportedLevel } from '../../src/storage/meta/core/levels.ts';
import { clusterId } from '../meta/state-world.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { commandForms, formsOf, type Pins, pinsFile, settingsUpTo, storedNames, toHex, toJson } from './pins.ts';
import { decodeLog, replay } from './replay.ts';
import { tables } from './tables.ts';

const recordedTests = [
  'test/meta/',
  'test/history/',
  'test/journal/state',
  'test/fairness/state',
  'src/storage/meta/',
  'src/roles/tracker/',
];
const logBytesMax = 60_000;
const levels = Array.from({ length: supportedLevel }, (_, at) => at + 1);

export async function writePins(fixture: string): Promise<void> {
  const logs = await selectLogs([...(await recordLogs()), ...logsOfForms()]);
  const pins: Pins = {
    level: supportedLevel,
    commands: commandForms().map(({ value }) => [toHex(encodeCommand(value)), toJson(value), levelOf(value)]),
    rows: Object.fromEntries(
      [...tables].map(([name, table]) => [
        name,
        formsOf(table.decode)
          .map(({ value }) => table.encode(value))
          .filter((bytes) => bytes !== undefined)
          .map((bytes) => [toHex(bytes), toJson(table.decode(bytes))]),
      ]),
    ),
    settings: settingsUpTo(supportedLevel),
    names: storedNames(),
    logs: logs.map((entries) => ({
      entries,
      results: levels.map((level) => replay(decodeLog(entries), level)).map(({ hash, steps }) => [hash, toHex(steps)]),
    })),
  };
  writeFileSync(join(fixture, pinsFile), brotliCompressSync(JSON.stringify(pins)));
}

function recordLogs(): Promise<readonly (readonly string[])[]> {
  return withTempFolder(async (folder) => {
    const env = { ...process.env, OFFSHORE_RECORD_LOGS: join(folder, 'logs') };
    spawnSync(process.execPath, ['scripts/test.mjs', ...recordedTests], { env, stdio: 'inherit' });
    const logs = new Map<string, string[]>();
    for (const line of readFileSync(env.OFFSHORE_RECORD_LOGS, 'latin1').trim().split('\n')) {
      const [id = '', data = ''] = line.split(' ');
      if (logs.get(id)?.push(data) === undefined) logs.set(id, [data]);
    }
    return [...logs.values()];
  });
}

/** For the commands that only tests of whole clusters send: all forms of each kind, twice, in a cluster with a secret. */
function logsOfForms(): readonly (readonly string[])[] {
  const forms = commandForms().map(({ value }) => value);
  const start: Command[] = [
    { kind: 'found', cluster: clusterId, level: supportedLevel, settings: [] },
    ...forms.filter((form) => form.kind === 'access' && form.change.kind === 'begin').slice(0, 1),
  ];
  return [...new Set(forms.map(({ kind }) => kind))].map((kind) => {
    const ofKind = forms.filter((form) => form.kind === kind);
    return [...start, ...ofKind, ...ofKind].map((command, at) =>
      Buffer.from(
        encodeEntry({ wallMs: at as WallMillis, clusterAge: at as ClusterAge }, [encodeCommand(command)]),
      ).toString('base64'),
    );
  });
}

/** Shortest first, keeps each log that executes code which the kept ones do not. */
async function selectLogs(logs: readonly (readonly string[])[]): Promise<readonly (readonly string[])[]> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  const [covered, selected] = [new Set<number>(), [] as (readonly string[])[]];
  const sized = logs.map((log) => ({ log, bytes: log.join().length })).filter(({ bytes }) => bytes <= logBytesMax);
  for (const { log } of sized.sort((left, right) => left.bytes - right.bytes)) {
    try {
      for (const level of [supportedLevel - 1, supportedLevel]) replay(decodeLog(log), level);
    } catch {
      // Some tests write a log that a tracker must not apply.
      continue;
    }
    const { result } = await session.post('Profiler.takePreciseCoverage');
    const before = covered.size;
    for (const { ranges } of result.find(({ url }) => url === import.meta.url)?.functions ?? []) {
      const start = ranges[0]?.startOffset ?? 0;
      const counts = new Uint8Array((ranges[0]?.endOffset ?? 0) - start);
      for (const range of ranges)
        counts.fill(Math.min(1, range.count), range.startOffset - start, range.endOffset - start);
      for (const [at, count] of counts.entries()) if (count > 0) covered.add(start + at);
    }
    if (covered.size > before) selected.push(log);
  }
  session.disconnect();
  return selected;
}
