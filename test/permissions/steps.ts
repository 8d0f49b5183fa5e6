// Generates random operations on a small tree. Each step has two implementations: a system call on a local disk, and a
// request to the trackers.

import * as fs from 'node:fs';
import { Readable } from 'node:stream';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { Operation } from '../../src/model/operation.ts';

export interface Account {
  readonly name: string;
  readonly uid: number;
  readonly groups: readonly number[];
}

export interface Draw {
  readonly seed: number;
  readonly accounts: readonly Account[];
  /** The current contents of the tree, so that most steps operate on an existing file. */
  readonly paths: readonly string[];
}

export interface Step {
  readonly text: string;
  /** Paths are relative to `root`. Both implementations return the data that they read, if any. */
  local(root: string): string | undefined;
  remote(files: RemoteFiles, root: string): Promise<string | undefined>;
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

/** Runs in a process of the acting user, which draws the same step again. */
export function runOnDisk(draw: Draw, root: string): string {
  const step = randomStep(draw);
  try {
    return `done ${step.local(root) ?? ''}`;
  } catch (error) {
    return ['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '') ? 'denied' : 'failed';
  }
}

export function randomStep({ seed, accounts, paths }: Draw): Step {
  const rng = seededRng(seed);
  const pick = <T>(list: readonly T[]): T => list[randomInt(rng, 0, list.length - 1)] as T;
  const randomChildPath = (): string =>
    `${pick(['', ...paths.filter((each) => each.endsWith('/') && each.length < 8)]) || '/'}${pick([...'abcd'])}`;
  const likelyExistingPath = (): string =>
    paths.length === 0 || rng() < 0.1 ? randomChildPath() : pick(paths).replace(/\/$/, '');
  const mode = rng() < 0.25 ? randomInt(rng, 0, 0o1777) : pick(modes);
  const bytes = Buffer.from(String(randomInt(rng, 0, 999_999)));
  const [path, newPath, destination] = [
    likelyExistingPath(),
    randomChildPath(),
    rng() < 0.3 ? likelyExistingPath() : randomChildPath(),
  ];
  const { uid } = pick(accounts);
  const gid = pick(accounts.flatMap(({ groups }) => groups));
  const setAttributes = (root: string, change: object): Operation => ({
    kind: 'set-attributes',
    path: root + path,
    change,
    follow: 'never',
  });
  const octal = mode.toString(8);
  const fileMode = mode & 0o777;
  const steps: readonly Step[] = [
    {
      text: `mkdir ${newPath} ${octal}`,
      local: (root) => void fs.mkdirSync(root + newPath, mode & 0o1777),
      remote: (files, root) =>
        run(files, { kind: 'make-directory', path: root + newPath, mode: mode & 0o1777, parents: 'must-exist' }),
    },
    {
      text: `create ${newPath} ${octal}`,
      local: (root) => void fs.writeFileSync(root + newPath, bytes, { flag: 'wx', mode: fileMode }),
      remote: (files, root) =>
        run(files, {
          kind: 'publish',
          path: root + newPath,
          content: { kind: 'inline', bytes },
          attributes: { mode: fileMode },
          parents: 'must-exist',
          expect: { kind: 'absent' },
        }),
    },
    {
      text: `append ${path}`,
      local: (root) => {
        const file = fs.openSync(root + path, fs.constants.O_RDWR | fs.constants.O_APPEND);
        fs.writeSync(file, bytes);
        return void fs.closeSync(file);
      },
      remote: async (files, root) => {
        await files.stat(root + path, 'never', signal);
        await files.edit(
          root + path,
          { kind: 'write', at: 'end', source: { kind: 'stream', stream: Readable.from([bytes]) } },
          { signal },
        );
        return undefined;
      },
    },
    {
      text: `read ${path}`,
      local: (root) => fs.readFileSync(root + path, 'utf8'),
      remote: async (files, root) => {
        const parts = [];
        const file = await files.open(root + path, signal);
        for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal }))
          parts.push(Buffer.from(part));
        return Buffer.concat(parts).toString();
      },
    },
    {
      text: `list ${path}`,
      // A cluster listing includes attributes, like `ls -l`, so it also requires search permission. `/.` makes the
      // local call require it too.
      local: (root) => fs.readdirSync(`${root}${path}/.`).sort().join(),
      remote: async (files, root) => {
        const names = [];
        for await (const { name } of files.list(root + path, signal)) names.push(name);
        return names.join();
      },
    },
    {
      text: `stat ${path}`,
      local: (root) => String(fs.lstatSync(root + path).uid),
      remote: async (files, root) => String((await files.stat(root + path, 'never', signal)).uid),
    },
    {
      text: `unlink ${path}`,
      local: (root) => void fs.unlinkSync(root + path),
      remote: (files, root) => run(files, { kind: 'remove', path: root + path, what: 'file' }),
    },
    {
      text: `rmdir ${path}`,
      local: (root) => void fs.rmdirSync(root + path),
      remote: (files, root) => run(files, { kind: 'remove', path: root + path, what: 'empty-directory' }),
    },
    {
      text: `rename ${path} ${destination}`,
      local: (root) => void fs.renameSync(root + path, root + destination),
      remote: (files, root) =>
        run(files, { kind: 'rename', from: root + path, to: root + destination, replace: 'allowed' }),
    },
    {
      text: `link ${path} ${newPath}`,
      local: (root) => void fs.linkSync(root + path, root + newPath),
      remote: (files, root) => run(files, { kind: 'link', from: root + path, to: root + newPath, replace: 'never' }),
    },
    {
      text: `chmod ${octal} ${path}`,
      local: (root) => void fs.chmodSync(root + path, mode),
      remote: (files, root) => run(files, setAttributes(root, { mode })),
    },
    {
      text: `chown ${uid} ${path}`,
      local: (root) => void fs.chownSync(root + path, uid, -1),
      remote: (files, root) => run(files, setAttributes(root, { uid })),
    },
    {
      text: `chgrp ${gid} ${path}`,
      local: (root) => void fs.chownSync(root + path, -1, gid),
      remote: (files, root) => run(files, setAttributes(root, { gid })),
    },
    {
      text: `touch -t ${path}`,
      local: (root) => void fs.utimesSync(root + path, 1e9, 1e9),
      remote: (files, root) => run(files, setAttributes(root, { mtimeMs: 1e12 })),
    },
  ];
  return pick([...steps, ...steps.slice(0, 2)]);
}
