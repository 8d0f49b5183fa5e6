// Downloads and uploads that were broken off, as the next command finds them.

import { chown, mkdtemp, readdir, readFile, rm, stat, truncate, utimes, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { crc32c } from '../../src/base/crc32c.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { ChunkId } from '../../src/base/ids.ts';
import { limits, MiB } from '../../src/base/limits.ts';
import { encodeUtf8 } from '../../src/base/utf8.ts';
import type { RemoteFile } from '../../src/client/remote-files.ts';
import { UploadJournal } from '../../src/shell/transfer/upload-journal.ts';
import { patternBytes } from '../support/fake-client.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { skip } from '../support/skip.ts';
import { TerminalScreen } from '../support/terminal-screen.ts';
import { run, type RunOptions } from './shell-run.ts';

const { signal } = new AbortController();
const bytes = Buffer.concat([patternBytes(1000), Buffer.alloc(limits.partialBytesMin + MiB, 7)]);

/** A cluster with one large file, whose reads are counted and can be made to fail after so many bytes. */
class Flaky extends MemoryRemoteFiles {
  read = 0;
  failAfter = Infinity;
  onRead = (): void => undefined;

  override async open(path: string, given: AbortSignal): Promise<RemoteFile> {
    const file = await super.open(path, given);
    return {
      ...file,
      complete: (here, write, options) => file.complete(here, async (offset, part) => {
        if (this.read >= this.failAfter) throw new OffshoreError('chunk-unreachable');
        this.read += part.length;
        this.onRead();
        await write(offset, part);
      }, options),
    };
  }
}

async function world(use: (world: RunOptions & { readonly remote: Flaky }) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-resume-`);
  const remote = new Flaky();
  try {
    await remote.upload({ kind: 'file', bytes: bytes.length, read: async () => bytes }, '/big', { signal });
    await use({ remote, cwd });
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

test('a large download that was broken off goes on where it was, with what was right so far', () => world(async (options) => {
  options.remote.failAfter = limits.partialBytesMin + 100_000;
  const broken = await run(['get', '/big', 'out'], options);
  assert.is(broken.status, 5);
  assert.match(broken.stderr, /out: \d+K saved so far\. Run the command again to resume/);
  const [partial = ''] = await readdir(options.cwd);
  assert.match(partial, /^\.out\.offshore-.*\.partial$/);

  Object.assign(options.remote, { read: 0, failAfter: Infinity });
  assert.is((await run(['get', '/big', 'out'], options)).status, 0);
  assert.ok(options.remote.read < MiB + 2000, `${options.remote.read} bytes came again`);
  assert.ok(bytes.equals(await readFile(`${options.cwd}/out`)));
  assert.equal(await readdir(options.cwd), ['out']);
}));

test('what a killed process left is believed only as far as it is right', () => world(async (options) => {
  const damaged = Buffer.from(bytes);
  damaged[5000] = 1;
  const dead = `.out.offshore-${crc32c(encodeUtf8(hostname())).toString(36)}-${(4_194_305).toString(36)}-abcdef.partial`;
  await writeFile(`${options.cwd}/${dead}`, damaged);
  assert.is((await run(['get', '/big', 'out'], options)).status, 0);
  assert.is(options.remote.read, limits.blockBytes);
  assert.ok(bytes.equals(await readFile(`${options.cwd}/out`)));
  assert.equal(await readdir(options.cwd), ['out']);
}));

test('nobody takes the partial file of a living process, or of another machine', () => world(async (options) => {
  const host = crc32c(encodeUtf8(hostname())).toString(36);
  const others = [`.out.offshore-${host}-${process.ppid.toString(36)}-abcdef.partial`, '.out.offshore-other-1-abcdef.partial'];
  for (const name of others) await writeFile(`${options.cwd}/${name}`, bytes);
  assert.is((await run(['get', '/big', 'out'], options)).status, 0);
  assert.is(options.remote.read, bytes.length);
  assert.equal((await readdir(options.cwd)).sort(), [...others, 'out'].sort());
}));

test('the partial file of another user is left alone, whoever asks', () => world(async (options) => {
  // Only root can give files away.
  if (process.geteuid?.() !== 0) skip('privilege', 'changing the owner of a file needs root');
  const theirs = `.out.offshore-${crc32c(encodeUtf8(hostname())).toString(36)}-${(4_194_305).toString(36)}-abcdef.partial`;
  await writeFile(`${options.cwd}/${theirs}`, bytes);
  await chown(`${options.cwd}/${theirs}`, 65534, 65534);
  assert.is((await run(['get', '/big', 'out'], options)).status, 0);
  assert.equal(await readdir(options.cwd), [theirs, 'out']);
  assert.is((await stat(`${options.cwd}/out`)).uid, 0);
}));

test('a file that is here already is not fetched again', () => world(async (options) => {
  await writeFile(`${options.cwd}/out`, bytes);
  assert.is((await run(['get', '/big', 'out'], options)).status, 0);
  assert.is(options.remote.read, 0);
}));

test('a journal gives back what was noted, and nothing that a power cut garbled', async () => {
  const folder = await mkdtemp(`${tmpdir()}/offshore-journal-`);
  const path = `${folder}/j`;
  const open = async (version: string, chunkBytes = 4096): Promise<readonly [UploadJournal, ReadonlyMap<number, unknown>]> => {
    const journal = new UploadJournal(path, version);
    return [journal, await journal.recall(chunkBytes)];
  };
  try {
    const [first, nothing] = await open('v1');
    assert.is(nothing.size, 0);
    const chunk = 'ab'.repeat(32) as ChunkId;
    for (const number of [0, 2, 7]) first.note(number, number === 2 ? { kind: 'hole', bytes: 4096 } : { kind: 'chunk', chunk, bytes: 4096 });
    await first.close('keep');
    await truncate(path, (await readFile(path)).length - 5);

    const [second, left] = await open('v1');
    assert.equal([...left], [[0, { kind: 'chunk', chunk, bytes: 4096 }], [2, { kind: 'hole', bytes: 4096 }]]);
    second.note(9, { kind: 'hole', bytes: 4096 });
    await second.close('keep');
    await writeFile(path, (await readFile(path, 'latin1')).replace('0 abab', '0 abac'));

    const [third, rest] = await open('v1');
    assert.equal([...rest.keys()], [2, 9]);
    await third.close('keep');
    const [other, ofOther] = await open('v2');
    assert.is(ofOther.size, 0, 'another version of the file has no use for them');
    await other.close('remove');
    assert.equal(await readdir(folder), []);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});

test('a large upload is journalled until it is published', () => world(async (options) => {
  const path = `${options.cwd}/large`;
  await writeFile(path, '');
  await truncate(path, limits.journalledBytesMin);
  await utimes(path, 1000, 1000);
  const clock = { wallMs: () => Date.now() + 60_000, monotonicMs: () => 0, schedule: () => () => undefined };
  const seen: (readonly string[])[] = [];
  const upload = options.remote.upload.bind(options.remote);
  Object.assign(options.remote, {
    upload: async (...given: Parameters<typeof upload>) => {
      const [source] = given;
      if (source.kind === 'file') await source.memory?.recall(4 * MiB);
      seen.push(await readdir(`${options.cwd}/.local/state/offshore/transfers`));
      return { path: given[1], bytes: 0, contentId: 'a'.repeat(64), index: 1, copies: 1, lossesSurvived: 0, bytesShared: 0 };
    },
  });
  const result = await run(['put', 'large', '/large'], { ...options, clock: clock as unknown as NonNullable<RunOptions['clock']> });
  assert.is(result.status, 0, result.stderr);
  assert.match(seen.flat().join(), /^[0-9a-f]{32}\.upload$/);
  assert.equal(await readdir(`${options.cwd}/.local/state/offshore/transfers`), []);
}));

test('what is said about a download that was broken off stays on the screen when the bars go', () => world(async (options) => {
  const clock = new ManualClock({ wallMs: 0 });
  options.remote.failAfter = limits.partialBytesMin + 100_000;
  options.remote.onRead = () => clock.advanceNow(limits.progressRedrawMs);
  const { stderr } = await run(['get', '/big', 'out'], { ...options, clock, terminal: 'yes' });
  const screen = new TerminalScreen(200);
  screen.write(stderr.replaceAll('\n', '\r\n'));
  assert.match(screen.raw, /get \[/);
  assert.match(screen.rows.join('\n'), /out: \d+K saved so far\. Run the command again to resume/);
}));

test.run();
