// Differential testing against GNU coreutils. Each command line runs in a local directory and in the cluster, and the
// resulting trees, success and error reporting are compared.

import { spawnSync } from 'node:child_process';
import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import * as assert from 'uvu/assert';
import { decodeUtf8, encodeUtf8 } from '../../src/base/utf8.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { statIfThere } from '../../src/client/stat-if-there.ts';
import type { Operation } from '../../src/model/operation.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { treeWorld } from '../support/tree-world.ts';
import { script } from './shell-run.ts';

/** The type and content of each path. A hard link also names the first path of its inode. */
export type TreeSnapshot = Readonly<Record<string, string>>;

/**
 * GNU cp partly copies a directory into itself before it fails, whereas the shell fails immediately. The trees are not
 * compared in that case.
 */
type ErrorKind = 'an error' | 'into itself' | 'nothing';

export interface LineResult {
  readonly tree: TreeSnapshot;
  readonly succeeded: boolean;
  readonly reported: ErrorKind;
}

/**
 * The initial tree. `PATH/` is a directory, `PATH -> TARGET` a symbolic link, `PATH = OTHER` a hard link, and `PATH` a
 * file that contains its own path.
 */
const initialTree = [
  'a',
  'b',
  'd/',
  'd/x',
  'd/sub/',
  'd/sub/y',
  'e/',
  'f/',
  'f/x',
  'f/d/',
  'f/d/x',
  'g/',
  'g/d',
  'l -> a',
  'ld -> d',
  'dang -> nowhere',
  'h = a',
  'd/up -> ../a',
];

const { signal } = new AbortController();

/** Asserts that each line has the same result with coreutils and in the cluster. */
export async function mustMatchCoreutils(lines: readonly string[]): Promise<void> {
  const files = (await treeWorld()).connect();
  await withTempFolder(async (cwd) => {
    const local = runLocally(cwd, lines);
    for (const [at, line] of lines.entries()) {
      const { stderr, ...remote } = await runInCluster(files, { root: `/t${at}`, cwd }, line);
      // Both reject the line, but for different reasons.
      if (remote.reported === 'into itself' && local[at]?.reported === 'an error') continue;
      assert.equal({ line, ...remote }, { line, ...local[at] }, `${line}\n${stderr}`);
    }
  });
  await files.close();
}

/** Runs each line with coreutils, in its own copy of the initial tree. */
export function runLocally(directory: string, lines: readonly string[]): readonly LineResult[] {
  for (const at of lines.keys()) createTree(`${directory}/${at}`);
  const program =
    'at=0; for line in "$@"; do (cd $at; HOME=$PWD; eval "$line") < /dev/null > /dev/null 2> $at.err; echo $?; at=$((at + 1)); done';
  const { stdout } = spawnSync('bash', ['-c', program, 'bash', ...lines], {
    cwd: directory,
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
  });
  const codes = stdout.trim().split('\n');
  return lines.map((_, at) => {
    const reported = errorKindOf(readFileSync(`${directory}/${at}.err`, 'utf8'));
    return {
      tree: reported === 'into itself' ? {} : readLocalTree(`${directory}/${at}`),
      succeeded: codes[at] === '0',
      reported,
    };
  });
}

function errorKindOf(stderr: string): ErrorKind {
  return stderr === '' ? 'nothing' : /copy a directory.* into itself/.test(stderr) ? 'into itself' : 'an error';
}

function createTree(directory: string): void {
  mkdirSync(directory);
  for (const each of initialTree) {
    const [path = '', operator, other = ''] = each.split(' ');
    if (operator === '->') symlinkSync(other, `${directory}/${path}`);
    else if (operator === '=') linkSync(`${directory}/${other}`, `${directory}/${path}`);
    else if (path.endsWith('/')) mkdirSync(`${directory}/${path}`);
    else writeFileSync(`${directory}/${path}`, path);
  }
}

/** Runs a line in the cluster, in a new copy of the initial tree at `root`. Does not close `files`. */
export async function runInCluster(
  files: RemoteFiles,
  { root, cwd }: { readonly root: string; readonly cwd: string },
  line: string,
): Promise<LineResult & { readonly stderr: string }> {
  const operations = initialTree.map((each): Operation => {
    const [name = '', operator, other = ''] = each.split(' ');
    const path = `${root}/${name}`;
    if (operator === '->') return { kind: 'symlink', path, target: other };
    if (operator === '=') return { kind: 'link', from: `${root}/${other}`, to: path, replace: 'never' };
    if (name.endsWith('/')) return { kind: 'make-directory', path: path.slice(0, -1), mode: 0o755, parents: 'make' };
    return {
      kind: 'publish',
      path,
      content: { kind: 'inline', bytes: encodeUtf8(name) },
      attributes: {},
      parents: 'make',
    };
  });
  const failed = (await files.run(operations, { signal })).find((outcome) => !outcome.ok);
  if (failed !== undefined) throw new Error(JSON.stringify(failed));
  const { status, stderr } = await script(`cd ${root}; ${line}`, { remote: withoutClose(files), cwd });
  const reported = errorKindOf(stderr);
  return {
    tree: reported === 'into itself' ? {} : await readClusterTree(files, root),
    succeeded: status === 0,
    reported,
    stderr,
  };
}

/** Makes `close` a no-op, so that several commands can share one client. */
export function withoutClose(files: RemoteFiles): RemoteFiles {
  return new Proxy(files, { get: (target, name) => (name === 'close' ? async () => undefined : bound(target, name)) });
}

function bound(target: object, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name, target);
  return typeof value === 'function' ? value.bind(target) : value;
}

export function readLocalTree(root: string): TreeSnapshot {
  const snapshot: Record<string, string> = {};
  const firstPaths = new Map<number, string>();
  const visit = (prefix: string): void => {
    for (const name of readdirSync(`${root}/${prefix}`).sort()) {
      const path = `${prefix}${name}`;
      const stats = lstatSync(`${root}/${path}`);
      if (stats.isDirectory()) {
        snapshot[path] = 'directory';
        visit(`${path}/`);
      } else {
        const description = stats.isSymbolicLink()
          ? `-> ${readlinkSync(`${root}/${path}`)}`
          : `file ${readFileSync(`${root}/${path}`, 'utf8')}`;
        snapshot[path] = withHardLink(description, { ino: stats.ino, links: stats.nlink, path, firstPaths });
      }
    }
  };
  if (!existsSync(root)) return { '.': 'gone' };
  visit('');
  return snapshot;
}

async function readClusterTree(files: RemoteFiles, root: string): Promise<TreeSnapshot> {
  const snapshot: Record<string, string> = {};
  const firstPaths = new Map<number, string>();
  const visit = async (prefix: string): Promise<void> => {
    const entries = [];
    for await (const entry of files.list(`${root}/${prefix}`.replace(/\/$/, ''), signal)) entries.push(entry);
    for (const { name, node } of entries.sort((left, right) => (left.name < right.name ? -1 : 1))) {
      const path = `${prefix}${name}`;
      if (node.kind === 'directory') {
        snapshot[path] = 'directory';
        await visit(`${path}/`);
      } else {
        const description =
          node.kind === 'symlink' ? `-> ${node.target}` : `file ${await textOf(files, `${root}/${path}`)}`;
        snapshot[path] = withHardLink(description, { ino: node.ino, links: node.links, path, firstPaths });
      }
    }
  };
  if ((await statIfThere(files, root, 'never', signal)) === undefined) return { '.': 'gone' };
  await visit('');
  return snapshot;
}

async function textOf(files: RemoteFiles, path: string): Promise<string> {
  const file = await files.open(path, signal);
  let text = '';
  for await (const bytes of file.read({ start: 0, end: file.node.bytes }, { signal })) text += decodeUtf8(bytes) ?? '?';
  return text;
}

function withHardLink(
  description: string,
  {
    ino,
    links,
    path,
    firstPaths,
  }: { readonly ino: number; readonly links: number; readonly path: string; readonly firstPaths: Map<number, string> },
): string {
  if (links < 2) return description;
  if (!firstPaths.has(ino)) firstPaths.set(ino, path);
  return `${description} = ${firstPaths.get(ino)}`;
}
