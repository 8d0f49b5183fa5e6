// Differential test of permissions against Linux: the same users run the same steps on a local disk and in a closed
// cluster. The cluster is accessed through the client library, so only the trackers authorize. Requires root, because
// each user's local steps run in a process of that user.

import * as fs from 'node:fs';
import { isOffshoreError } from '../../src/base/errors.ts';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { ShellUser } from '../access/shell-user.ts';
import { type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { missingForOtherUser, OtherUser } from '../support/other-user.ts';
import { type ProcessClient, processClient } from '../support/process-client.ts';
import type { MissingRequirement } from '../support/skip.ts';
import { type Account, randomStep, type Step } from './steps.ts';

const { signal } = new AbortController();
const stepsPerTree = 250;
const groupsOf = { ann: ['red'], ben: ['red', 'blue'], cy: ['blue'] };

export interface ComparisonResult {
  readonly done: number;
  readonly denied: number;
  readonly differences: readonly string[];
}

type Actor = Account & { readonly client: ProcessClient; readonly disk: OtherUser };

export function missingForComparison(): MissingRequirement | undefined {
  const missing = missingForOtherUser();
  if (missing !== undefined) return missing;
  return fs.readFileSync('/proc/sys/fs/protected_hardlinks', 'utf8') === '1\n'
    ? undefined
    : { kind: 'kernel feature', reason: 'fs.protected_hardlinks is off' };
}

export function comparePermissions(options: {
  readonly steps: number;
  readonly seed: number;
}): Promise<ComparisonResult> {
  return withCluster({ trackers: 1, seeders: 1, capacity: '256M', shell: 'in-process' }, async (cluster) => {
    const umask = process.umask(0);
    const actors = await createActors(cluster);
    const accounts = actors.map(({ name, uid, groups }) => ({ name, uid, groups }));
    const root = actors[0].client.files;
    const rng = seededRng(options.seed);
    const counts = { done: 0, denied: 0 };
    const differences: string[] = [];
    fs.chmodSync(cluster.path(''), 0o755);
    for (let tree = 0; tree * stepsPerTree < options.steps; tree += 1) {
      const [local, remote] = [cluster.path(`tree-${tree}`), `/tree-${tree}`];
      fs.mkdirSync(local, 0o777);
      await root.run([{ kind: 'make-directory', path: remote, mode: 0o777, parents: 'must-exist' }], { signal });
      for (let at = 0; at < stepsPerTree; at += 1) {
        const before = localTree(local);
        const actor = (rng() < 0.04 ? undefined : actors[randomInt(rng, 1, 3)]) ?? actors[0];
        const paths = before.map((line) => line.slice(0, line.indexOf(' ')));
        const draw = { seed: randomInt(rng, 0, 2 ** 31), accounts, paths };
        const step = randomStep(draw);
        const localResult = String(await actor.disk.call('runOnDisk', draw, local));
        const remoteResult = await runInCluster(step, actor, remote);
        const after = localResult.startsWith('done')
          ? [localTree(local).join('\n'), (await remoteTree(root, remote)).join('\n')]
          : [];
        if (localResult.startsWith('done')) counts.done += 1;
        if (localResult === 'denied') counts.denied += 1;
        if (isEquivalent(localResult, remoteResult) && after[0] === after[1]) continue;
        const trees =
          after[0] === after[1] ? '' : `\nresulting tree on the disk:\n${after[0]}\nin the cluster:\n${after[1]}`;
        differences.push(
          `${actor.name} (${actor.groups}): ${step.text}: "${localResult}" on the disk, "${remoteResult}" in the cluster; tree before the step:\n${before.join('\n')}${trees}`,
        );
        break;
      }
    }
    process.umask(umask);
    for (const { disk } of actors) disk[Symbol.dispose]();
    await Promise.all(actors.map(({ client }) => client.close()));
    return { ...counts, differences };
  });
}

/** The first actor is root. */
async function createActors(cluster: LiveCluster): Promise<[Actor, ...Actor[]]> {
  const actorOf = async (account: Account, client: ProcessClient): Promise<Actor> => ({
    ...account,
    client,
    disk: await OtherUser.start(account, 'test/permissions/steps.ts'),
  });
  const actors: [Actor, ...Actor[]] = [
    await actorOf({ name: 'root', uid: 0, groups: [0] }, processClient(cluster.trackerUrls)),
  ];
  for (const [name, groups] of Object.entries(groupsOf)) {
    const { credential } = await ShellUser.add(cluster, name, '--group', groups.join());
    const client = processClient(cluster.trackerUrls, { credential });
    const me = await client.files.access.me(signal);
    actors.push(await actorOf({ name, uid: me?.uid ?? 0, groups: me?.groups ?? [] }, client));
  }
  return actors;
}

/** When several errors apply to a call, POSIX allows any of them to be reported. */
function isEquivalent(localResult: string, remoteResult: string): boolean {
  return (
    localResult === remoteResult ||
    (localResult === 'failed' && remoteResult === 'denied') ||
    (localResult === 'denied' && remoteResult === 'failed')
  );
}

async function runInCluster(step: Step, { client }: Actor, root: string): Promise<string> {
  try {
    return `done ${(await step.remote(client.files, root)) ?? ''}`;
  } catch (error) {
    if (!isOffshoreError(error) || error.code === 'internal') throw error;
    return error.code === 'permission-denied' ? 'denied' : 'failed';
  }
}

/** Returns one line for each file or directory. Directory paths end with a slash. */
function localTree(root: string, relativePath = '/'): string[] {
  return fs
    .readdirSync(root + relativePath)
    .sort()
    .flatMap((name) => {
      const node = fs.lstatSync(root + relativePath + name);
      const path = `${relativePath}${name}${node.isDirectory() ? '/' : ''}`;
      const line = `${path} ${(node.mode & 0o7777).toString(8)} ${node.uid}:${node.gid} ${node.isDirectory() ? '' : node.size}`;
      return [line, ...(node.isDirectory() ? localTree(root, path) : [])];
    });
}

/** Returns the same lines as `localTree`. One search is much cheaper than a listing of each directory. */
async function remoteTree(files: RemoteFiles, root: string): Promise<string[]> {
  const lines = [];
  for await (const { below, node } of files.find(root, { test: { kind: 'always' }, shownAs: root }, signal)) {
    if (below === '') continue;
    const isDirectory = node.kind === 'directory';
    const path = `/${below}${isDirectory ? '/' : ''}`;
    lines.push(`${path} ${node.mode.toString(8)} ${node.uid}:${node.gid} ${isDirectory ? '' : node.bytes}`);
  }
  return lines;
}
