// Generates random operations on a small tree. Each step has two implementations: a system call on a local disk, and a
// request to the trackers.

import * as fs from 'node:fs';
import { Readable } from 'node:stream';
import { type Rng, randomInt } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { Operation } from '../../src/model/operation.ts';

export interface Account {
  readonly name: string;
  readonly uid: number;
  readonly groups: readonly number[];
}

export interface Step {
  readonly text: string;
  /** Paths are relative to `top`. Both implementations return the data that they read, if any. */
  local(top: string): string | undefined;
  remote(files: RemoteFiles, top: string): Promise<string | undefined>;
}

const { signal } = new AbortController();
const modes = [
  0o777, 0o777, 0o1777, 0o1777, 0o2777, 0o775, 0o770, 0o2770, 0o755, 0o750, 0o733, 0o711, 0o700, 0o666, 0o664, 0o644,
  0o600, 0o6777,
];

async function run(files: RemoteFiles, operation: Operation): Promise<undefined> {
  const [outcome] = await files.run([operation], { signal });
  if (outcome?.ok === false) throw new OffshoreError(outcome.code, outcome.details);
  return undefined;
}

/** `paths` lists the current contents of the tree, so that most steps operate on an existing file. */
export function randomStep(rng: Rng, accounts: readonly Account[], paths: readonly string[]): Step {
  const pick = <T>(list: readonly T[]): T => list[randomInt(rng, 0, list.length - 1)] as T;
  const randomChildPath = (): string =>
    `${pick(['', ...paths.filter((each) => each.endsWith('/') && each.length < 8)]) || '/'}${pick([...'abcd'])}`;
  const likelyExistingPath = (): string =>
    paths.length === 0 || rng() < 0.1 ? randomChildPath() : pick(paths).replace(/\/$/, '');
  const mode = rng() < 0.25 ? randomInt(rng, 0, 0o1777) : pick(modes);
  const bytes = Buffer.from(String(randomInt(rng, 0, 999_999)));
  const [path, fresh, second] = [
    likelyExistingPath(),
    randomChildPath(),
    rng() < 0.3 ? likelyExistingPath() : randomChildPath(),
  ];
  const { uid } = pick(accounts);
  const gid = pick(accounts.flatMap(({ groups }) => groups));
  const change = (top: string, wanted: object): Operation => ({
    kind: 'set-attributes',
    path: top + path,
    change: wanted,
    follow: 'never',
  });
  const octal = mode.toString(8);
  const fileMode = mode & 0o777;
  const steps: readonly Step[] = [
    {
      text: `mkdir ${fresh} ${octal}`,
      local: (top) => void fs.mkdirSync(top + fresh, mode & 0o1777),
      remote: (files, top) =>
        run(files, { kind: 'make-directory', path: top + fresh, mode: mode & 0o1777, parents: 'must-exist' }),
    },
    {
      text: `create ${fresh} ${octal}`,
      local: (top) => void fs.writeFileSync(top + fresh, bytes, { flag: 'wx', mode: fileMode }),
      remote: (files, top) =>
        run(files, {
          kind: 'publish',
          path: top + fresh,
          content: { kind: 'inline', bytes },
          attributes: { mode: fileMode },
          parents: 'must-exist',
          expect: { kind: 'absent' },
        }),
    },
    {
      text: `append ${path}`,
      local: (top) => {
        const file = fs.openSync(top + path, fs.constants.O_RDWR | fs.constants.O_APPEND);
        fs.writeSync(file, bytes);
        return void fs.closeSync(file);
      },
      remote: async (files, top) => {
        await files.stat(top + path, 'never', signal);
        await files.edit(
          top + path,
          { kind: 'write', at: 'end', source: { kind: 'stream', stream: Readable.from([bytes]) } },
          { signal },
        );
        return undefined;
      },
    },
    {
      text: `read ${path}`,
      local: (top) => fs.readFileSync(top + path, 'utf8'),
      remote: async (files, top) => {
        const parts = [];
        const file = await files.open(top + path, signal);
        for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal }))
          parts.push(Buffer.from(part));
        return Buffer.concat(parts).toString();
      },
    },
    {
      text: `list ${path}`,
      // A cluster listing includes attributes, like `ls -l`, so it also requires search permission. `/.` makes the
      // local call require it too.
      local: (top) => fs.readdirSync(`${top}${path}/.`).sort().join(),
      remote: async (files, top) => {
        const names = [];
        for await (const { name } of files.list(top + path, signal)) names.push(name);
        return names.join();
      },
    },
    {
      text: `stat ${path}`,
      local: (top) => String(fs.lstatSync(top + path).uid),
      remote: async (files, top) => String((await files.stat(top + path, 'never', signal)).uid),
    },
    {
      text: `unlink ${path}`,
      local: (top) => void fs.unlinkSync(top + path),
      remote: (files, top) => run(files, { kind: 'remove', path: top + path, what: 'file' }),
    },
    {
      text: `rmdir ${path}`,
      local: (top) => void fs.rmdirSync(top + path),
      remote: (files, top) => run(files, { kind: 'remove', path: top + path, what: 'empty-directory' }),
    },
    {
      text: `rename ${path} ${second}`,
      local: (top) => void fs.renameSync(top + path, top + second),
      remote: (files, top) => run(files, { kind: 'rename', from: top + path, to: top + second, replace: 'allowed' }),
    },
    {
      text: `link ${path} ${fresh}`,
      local: (top) => void fs.linkSync(top + path, top + fresh),
      remote: (files, top) => run(files, { kind: 'link', from: top + path, to: top + fresh, replace: 'never' }),
    },
    {
      text: `chmod ${octal} ${path}`,
      local: (top) => void fs.chmodSync(top + path, mode),
      remote: (files, top) => run(files, change(top, { mode })),
    },
    {
      text: `chown ${uid} ${path}`,
      local: (top) => void fs.chownSync(top + path, uid, -1),
      remote: (files, top) => run(files, change(top, { uid })),
    },
    {
      text: `chgrp ${gid} ${path}`,
      local: (top) => void fs.chownSync(top + path, -1, gid),
      remote: (files, top) => run(files, change(top, { gid })),
    },
    {
      text: `touch -t ${path}`,
      local: (top) => void fs.utimesSync(top + path, 1e9, 1e9),
      remote: (files, top) => run(files, change(top, { mtimeMs: 1e12 })),
    },
  ];
  return pick([...steps, ...steps.slice(0, 2)]);
}
