// The rules of permission beside those of Linux: the same steps by the same users in a directory of a local disk and in a closed cluster.
// The cluster is asked through the client library, so the trackers alone judge. This process changes its own user for the local steps, and needs root.

import * as fs from 'node:fs';
import { isOffshoreError } from '../../src/base/errors.ts';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { Person } from '../access/people.ts';
import { type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { type ProcessClient, processClient } from '../support/process-client.ts';
import type { Missing } from '../support/skip.ts';
import { type Account, drawStep, type Step } from './steps.ts';

const { signal } = new AbortController();
const stepsOfTree = 250;
const groupsOf = { ann: ['red'], ben: ['red', 'blue'], cy: ['blue'] };

export interface Compared {
  readonly done: number;
  readonly denied: number;
  readonly differences: readonly string[];
}

type Actor = Account & { readonly client: ProcessClient };

export function missingForComparison(): Missing | undefined {
  if (process.getuid?.() !== 0) return { kind: 'privilege', reason: 'acting as other users needs root' };
  return fs.readFileSync('/proc/sys/fs/protected_hardlinks', 'utf8') === '1\n'
    ? undefined
    : { kind: 'kernel feature', reason: 'fs.protected_hardlinks is off' };
}

export function comparePermissions(options: { readonly steps: number; readonly seed: number }): Promise<Compared> {
  return withCluster({ trackers: 1, seeders: 1, capacity: '256M' }, async (cluster) => {
    const actors = await actorsOf(cluster);
    const root = actors[0].client.files;
    const rng = seededRng(options.seed);
    const counts = { done: 0, denied: 0 };
    const differences: string[] = [];
    const umask = process.umask(0);
    fs.chmodSync(cluster.path(''), 0o755);
    for (let tree = 0; tree * stepsOfTree < options.steps; tree += 1) {
      const [local, remote] = [cluster.path(`tree-${tree}`), `/tree-${tree}`];
      fs.mkdirSync(local, 0o777);
      await root.run([{ kind: 'make-directory', path: remote, mode: 0o777, parents: 'must-exist' }], { signal });
      for (let at = 0; at < stepsOfTree; at += 1) {
        const before = localTree(local);
        const actor = (rng() < 0.04 ? undefined : actors[randomInt(rng, 1, 3)]) ?? actors[0];
        const step = drawStep(
          rng,
          actors,
          before.map((line) => line.slice(0, line.indexOf(' '))),
        );
        const [here, there] = [onDisk(step, actor, local), await inCluster(step, actor, remote)];
        const after = here.startsWith('done')
          ? [localTree(local).join('\n'), (await remoteTree(root, remote)).join('\n')]
          : [];
        if (here.startsWith('done')) counts.done += 1;
        if (here === 'denied') counts.denied += 1;
        if (isAlike(here, there) && after[0] === after[1]) continue;
        const trees = after[0] === after[1] ? '' : `\non the disk then:\n${after[0]}\nin the cluster:\n${after[1]}`;
        differences.push(
          `${actor.name} (${actor.groups}): ${step.text}: "${here}" on the disk, "${there}" in the cluster, in\n${before.join('\n')}${trees}`,
        );
        break;
      }
    }
    process.umask(umask);
    await Promise.all(actors.map(({ client }) => client.close()));
    return { ...counts, differences };
  });
}

/** Root comes first. */
async function actorsOf(cluster: LiveCluster): Promise<[Actor, ...Actor[]]> {
  const actors: [Actor, ...Actor[]] = [
    { name: 'root', uid: 0, groups: [0], client: processClient(cluster.trackerUrls) },
  ];
  for (const [name, groups] of Object.entries(groupsOf)) {
    const { credential } = await Person.add(cluster, name, '--group', groups.join());
    const client = processClient(cluster.trackerUrls, { credential });
    const me = await client.files.access.me(signal);
    actors.push({ name, uid: me?.uid ?? 0, groups: me?.groups ?? [], client });
  }
  return actors;
}

/** Where a step is wrong in two ways, POSIX lets a system name either. */
function isAlike(here: string, there: string): boolean {
  return here === there || (here === 'failed' && there === 'denied') || (here === 'denied' && there === 'failed');
}

function onDisk(step: Step, { uid, groups }: Account, top: string): string {
  const own = process.getgroups?.() ?? [];
  process.setgroups?.([...groups]);
  process.setegid?.(uid);
  process.seteuid?.(uid);
  try {
    return `done ${step.local(top) ?? ''}`;
  } catch (error) {
    return ['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '') ? 'denied' : 'failed';
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
    process.setgroups?.(own);
  }
}

async function inCluster(step: Step, { client }: Actor, top: string): Promise<string> {
  try {
    return `done ${(await step.remote(client.files, top)) ?? ''}`;
  } catch (error) {
    if (!isOffshoreError(error) || error.code === 'internal') throw error;
    return error.code === 'permission-denied' ? 'denied' : 'failed';
  }
}

/** A line a node; the path of a directory ends with a slash. */
function localTree(top: string, below = '/'): string[] {
  return fs
    .readdirSync(top + below)
    .sort()
    .flatMap((name) => {
      const node = fs.lstatSync(top + below + name);
      const path = `${below}${name}${node.isDirectory() ? '/' : ''}`;
      const line = `${path} ${(node.mode & 0o7777).toString(8)} ${node.uid}:${node.gid} ${node.isDirectory() ? '' : node.size}`;
      return [line, ...(node.isDirectory() ? localTree(top, path) : [])];
    });
}

async function remoteTree(files: RemoteFiles, top: string, below = '/'): Promise<string[]> {
  const lines = [];
  for await (const { name, node } of files.list((top + below).slice(0, -1), signal)) {
    const isDirectory = node.kind === 'directory';
    const path = `${below}${name}${isDirectory ? '/' : ''}`;
    lines.push(`${path} ${node.mode.toString(8)} ${node.uid}:${node.gid} ${isDirectory ? '' : node.bytes}`);
    if (isDirectory) lines.push(...(await remoteTree(files, top, path)));
  }
  return lines;
}
