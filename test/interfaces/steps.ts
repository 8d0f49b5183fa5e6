// Generates random steps. A step is one operation by one account through one interface, and can be applied both to the
// model and to the cluster.

import { basename, dirname, relative } from 'node:path';
import type { Client } from './clients/client.ts';
import { LinkClient } from './clients/link.ts';
import { assume, isAllowed, must, AccountView } from './model/access.ts';
import * as changes from './model/changes.ts';
import { uploadByLink, type Link, createLink } from './model/links.ts';
import { restoreInPlace } from './model/restore.ts';
import { deleteObject, getObject, lockedVersions, putObject } from './model/s3.ts';
import { entriesOf, type Entry, entryAt, isAtOrBelow, type Node, type State } from './model/tree.ts';
import { randomDestination, randomPath } from './random-paths.ts';
import { pick, type Scenario } from './scenario.ts';
import type { Actor } from './environment.ts';

export interface Step {
  /** The interface, and the kind of step. */
  readonly kind: string;
  readonly text: string;
  /** The path whose accessibility the step may have changed. */
  readonly path: string;
  readonly vacated?: string;
  /** Applies the step to the model, or throws `Denied` or `Unspecified`. Returns false if the cluster may reject it. */
  predict(state: State): unknown;
  run(): Promise<unknown>;
}

interface StepContext {
  readonly scenario: Scenario;
  readonly actor: Actor;
  readonly client: Client;
  view(state: State): AccountView;
}

type GeneratedStep = Omit<Step, 'text'> & { readonly args: readonly unknown[] };

const fileModes = [0o600, 0o640, 0o660, 0o644, 0o664, 0o666, 0o444, 0o604, 0o200];
const directoryModes = [0o700, 0o711, 0o750, 0o755, 0o777, 0o1777, 0o2770, 0o2775, 0o2775, 0o555, 0o733, 0o077];
const unusualTimes = [
  '1965-05-05T05:05:05Z',
  '1970-01-01T00:00:00Z',
  '1999-12-31T23:59:59Z',
  '2015-06-01T12:00:00Z',
  '2106-02-08T00:00:00Z',
].map(Date.parse);

/** Each generator is repeated according to its weight. */
const generators = (
  [
    [write, 50],
    [chmod, 45],
    [rename, 40],
    [grant, 90],
    [share, 35],
    [symlink, 30],
    [restore, 30],
    [remove, 20],
    [mkdir, 15],
    [copy, 15],
    [tamper, 10],
    [touch, 10],
    [upload, 15],
    [revoke, 1],
  ] as const
).flatMap(([generator, weight]) => Array.from({ length: weight }, () => generator));

/** Throws `Unspecified` if the selected interface does not support the step. */
export function generateStep(scenario: Scenario): Step {
  const { rng, environment, keys } = scenario;
  const actor = pick(rng, [...environment.users, ...environment.users, ...keys, ...keys, environment.root]);
  const client = pick(rng, actor.clients);
  const generator = pick(rng, generators);
  const view = (state: State): AccountView =>
    new AccountView(state, actor.account, client.name === 'mount' ? 'kernel' : 'cluster');
  const { kind, args, ...step } = generator({ scenario, actor, client, view });
  // WebDAV normalizes new names to NFC.
  assume(
    client.name !== 'dav' || step.path === step.path.normalize() || entryAt(scenario.state, step.path) !== undefined,
  );
  // WebDAV presents a symbolic link as its target, so it cannot address a link whose target is unreachable.
  if (client.name === 'dav' && (kind === 'remove' || kind === 'rename'))
    assume([step.path, step.vacated ?? step.path].every((path) => !isUnresolvableLink(view(scenario.state), path)));
  const caller = kind === 'upload' ? 'a guest via a link' : `${actor.account.label} via ${client.name}`;
  return {
    ...step,
    kind: `${kind === 'upload' ? 'link' : client.name} ${kind}`,
    text: `${caller}: ${kind} ${args.map((word) => JSON.stringify(word)).join(' ')}`,
  };
}

function isUnresolvableLink(view: AccountView, path: string): boolean {
  const isLink = isAllowed(() => must(view.entry(path, 'keep').node.kind === 'symlink', 'not a symbolic link'));
  return isLink && !isAllowed(() => view.entry(path, 'follow'));
}

function randomContent({ rng, seed, state }: Scenario): string {
  return `seed ${seed} step ${state.step} ${rng()}`.padEnd(pick(rng, [0, 0, 0, 2500, 4000, 70_000]), '.');
}

function isFile({ node }: Entry): boolean {
  return node.kind === 'file';
}

function write(context: StepContext): GeneratedStep {
  const { scenario, actor, client, view } = context;
  if (client.name === 's3') return put(context);
  const { rng } = scenario;
  const path = rng() < 0.3 ? randomPath(scenario, isFile) : randomDestination(scenario);
  const isMount = client.name === 'mount';
  // As root, `put` preserves the local owner, which the model does not track.
  assume(client.name !== 'shell' || actor.account.uid !== 0);
  const upload = {
    content: randomContent(scenario),
    mode: client.name === 'shell' || isMount ? pick(rng, [0o600, 0o640, 0o644, 0o644]) : undefined,
    mtimeMs: !isMount && rng() < 0.5 ? pick(rng, unusualTimes) : undefined,
  };
  return {
    kind: 'write',
    args: [path, upload.content.length, upload.mode?.toString(8), upload.mtimeMs],
    path,
    predict: (state) => {
      // The console creates missing parent directories.
      if (client.name === 'console') assume(entriesOf(state).some((entry) => entry.path === dirname(path)));
      changes.write(view(state), path, { ...upload, how: isMount ? 'open' : 'put' });
      // On a mount, the file is created or truncated before the write exceeds the quota.
      if (isMount) assume(isAllowed(() => changes.checkQuotas(scenario.state, state)));
    },
    run: () => client.write(path, upload),
  };
}

function put({ scenario, actor, view }: StepContext): GeneratedStep {
  const { rng, names } = scenario;
  const isInBucket = ({ path }: Entry): boolean => path.startsWith('/s3/');
  const destination =
    rng() < 0.5
      ? randomPath(scenario, (entry) => isFile(entry) && isInBucket(entry))
      : randomDestination(scenario, isInBucket);
  const path = rng() < 0.15 ? `${destination}/${pick(rng, names)}` : destination;
  assume(path.startsWith('/s3/') && path.split('/').length > 3);
  const object = {
    content: randomContent(scenario),
    isPublic: rng() < 0.3,
    requestsLock: rng() < (path.startsWith('/s3/locks') ? 0.6 : 0.03),
  };
  const until = new Date(Date.now() + 86_400_000).toISOString();
  const headers = object.requestsLock
    ? { 'x-amz-object-lock-mode': 'COMPLIANCE', 'x-amz-object-lock-retain-until-date': until }
    : {};
  let node: Node | undefined;
  return {
    kind: 'write',
    args: [path, { ...object, content: object.content.length }],
    path,
    predict: (state) => {
      node = putObject(view(state), path, object);
    },
    run: async () => {
      const versionId = await actor.s3.put(
        path,
        { content: object.content, mode: object.isPublic ? 0o664 : 0o660, mtimeMs: undefined },
        headers,
      );
      if (node !== undefined) node.versionId = versionId;
    },
  };
}

function mkdir({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.mkdir);
  const path = randomDestination(scenario);
  const predict = (state: State): void =>
    changes.createDirectory(view(state), path, client.name === 'mount' ? 0o755 : undefined);
  return { kind: 'mkdir', args: [path], path, predict, run: async () => client.mkdir?.(path) };
}

function rename({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.rename);
  const isSave = scenario.rng() < (client.name === 'dav' ? 0.6 : 0.15);
  const [from, destination] = isSave
    ? [randomPath(scenario, isFile), randomPath(scenario, isFile)]
    : [randomPath(scenario), scenario.rng() < 0.1 ? randomPath(scenario, isFile) : randomDestination(scenario)];
  const to =
    client.name === 'console' && dirname(from) !== dirname(destination)
      ? `${dirname(destination)}/${basename(from)}`
      : destination;
  // WebDAV treats a move onto a recently vacated name as a save. That depends on timing, so it is not modelled.
  assume(
    client.name !== 'dav' ||
      entryAt(scenario.state, to) !== undefined ||
      entryAt(scenario.state, from)?.node.kind !== 'file' ||
      !scenario.usedPaths.includes(to),
  );
  // WebDAV refuses a destination below the source even if the source is a symbolic link.
  assume(client.name !== 'dav' || !isAtOrBelow(to, from) || entryAt(scenario.state, from)?.node.kind !== 'symlink');
  const overwrite = client.name === 'console' ? 'never' : client.name === 'dav' ? 'keeps mode' : 'replaces';
  return {
    kind: 'rename',
    args: [from, to],
    vacated: from,
    path: to,
    predict: (state) => changes.rename(view(state), from, to, overwrite),
    run: async () => client.rename?.(from, to),
  };
}

function remove({ scenario, client, view }: StepContext): GeneratedStep {
  const path = randomPath(scenario);
  const predict = (state: State): void =>
    client.name === 's3'
      ? deleteObject(view(state), path)
      : changes.remove(view(state), path, client.name === 'mount' ? 'entry' : 'tree');
  assume(client.name !== 's3' || path.startsWith('/s3/'));
  return { kind: 'remove', args: [path], path, predict, run: () => client.remove(path) };
}

function copy({ scenario, actor, client, view }: StepContext): GeneratedStep {
  assume(client.copy && actor.account.uid !== 0);
  const [from, to] = [randomPath(scenario, isFile), randomDestination(scenario)];
  assume(
    client.name !== 's3' ||
      (from !== to && [from, to].every((path) => path.startsWith('/s3/') && path.split('/').length > 3)),
  );
  // Not modelled: the console's copy creates missing parents, as a restore does.
  assume(client.name !== 'console' || entryAt(scenario.state, dirname(to)) !== undefined);
  const predict = (state: State): void => {
    if (client.name !== 's3') changes.copy(view(state), from, to, client.name === 'shell' ? 'inherit' : 'preserve');
    else
      putObject(view(state), to, {
        content: getObject(view(state), from, scenario.environment.users[0].account),
        isPublic: false,
        requestsLock: false,
      });
  };
  return { kind: 'copy', args: [from, to], path: to, predict, run: async () => client.copy?.(from, to) };
}

/** Targets are relative, because on a mount an absolute target would point outside the cluster. */
function symlink({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.symlink);
  const path = randomDestination(scenario, scenario.rng() < 0.4 ? ({ node }) => node.mode === 0o1777 : undefined);
  const destination = scenario.rng() < 0.8 ? randomPath(scenario) : randomDestination(scenario);
  const target = `${relative(dirname(path), dirname(destination))}/${basename(destination)}`.replace(/^\//, '');
  return {
    kind: 'symlink',
    args: [target, path],
    path,
    predict: (state) => changes.createSymlink(view(state), target, path),
    run: async () => client.symlink?.(target, path),
  };
}

function chmod({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.chmod);
  const wantsFile = scenario.rng() < 0.5;
  const path = randomPath(scenario, (entry) => isFile(entry) === wantsFile);
  const mode = pick(scenario.rng, wantsFile ? fileModes : directoryModes);
  const predict = (state: State): void => {
    changes.chmod(view(state), path, mode);
    assume((view(scenario.state).entry(path, 'follow').node.kind === 'file') === wantsFile);
  };
  return { kind: 'chmod', args: [mode.toString(8), path], path, predict, run: async () => client.chmod?.(path, mode) };
}

function touch({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.touch);
  const [path, mtimeMs] = [randomPath(scenario, isFile), pick(scenario.rng, unusualTimes)];
  const predict = (state: State): void => {
    // `touch -c` silently ignores a missing file.
    assume(entryAt(state, path) !== undefined);
    changes.touch(view(state), path, mtimeMs);
  };
  return { kind: 'touch', args: [path, mtimeMs], path, predict, run: async () => client.touch?.(path, mtimeMs) };
}

function restore({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.restore);
  const { index, state: earlier } = pick(scenario.rng, scenario.history);
  const path = randomPath({ ...scenario, state: earlier });
  return {
    kind: 'restore',
    args: [path, `after step ${earlier.step}`],
    path,
    predict: (state) => restoreInPlace(view(state), path, earlier),
    run: async () => client.restore?.(path, index),
  };
}

function share({ scenario, client, view }: StepContext): GeneratedStep {
  assume(client.share && scenario.links.length < 5);
  const [path, access] = [randomPath(scenario), scenario.rng() < 0.7 ? ('read' as const) : ('add' as const)];
  let link: Link | undefined;
  return {
    kind: 'share',
    args: [path, access],
    path,
    predict: (state) => {
      assume(access === 'read' || entryAt(state, path)?.node.kind === 'directory');
      link = createLink(view(state), path, access);
    },
    run: async () => {
      const url = await client.share?.(path, access);
      if (link !== undefined && url !== undefined) scenario.links.push({ link, guest: new LinkClient(url) });
    },
  };
}

/** Makes a grant, or changes or revokes one. */
function grant({ scenario, client, view }: StepContext): GeneratedStep {
  const { rng, state, environment } = scenario;
  assume(client.grant && scenario.hasGrants);
  const grantees = [
    ...environment.users.map(({ account }) => [account.name, account.uid] as const),
    ...Object.entries(environment.groups),
  ];
  const existing = state.step > 3 && rng() < 0.4 ? pick(rng, state.shares) : undefined;
  const prefix = pick(rng, ['/', `${scenario.roots[0]}/`, `${scenario.roots[0]}/cy`]);
  const path = existing?.lastPath ?? randomPath(scenario, (entry) => !isFile(entry) && entry.path.startsWith(prefix));
  const [name, id] = grantees.find(([, each]) => existing?.grants.has(each)) ?? pick(rng, grantees);
  const uids = environment.users.flatMap(({ account }) => (account.groups.includes(id) ? [account.uid] : []));
  const level = existing !== undefined && rng() < 0.7 ? undefined : pick(rng, ['view', 'edit'] as const);
  return {
    kind: level === undefined ? 'unshare' : 'grant',
    args: [path, name, level],
    path,
    predict: (next) => changes.setGrant(view(next), path, { id, uids }, level),
    run: async () => client.grant?.(path, name, level),
  };
}

function upload({ scenario }: StepContext): GeneratedStep {
  const { link, guest } = pick(scenario.rng, scenario.links) ?? {};
  assume(link !== undefined && link.kind !== 'file' && guest !== undefined);
  const [name, content] = [pick(scenario.rng, scenario.names), randomContent(scenario)];
  const path = `${link.path}/${name}`;
  return {
    kind: 'upload',
    args: [link.kind, link.creator.label, path, content.length],
    path,
    predict: (state) => uploadByLink(state, link, name, content),
    run: () => guest.upload(name, content),
  };
}

/** Tries to make a locked version unreachable. Every attempt must be rejected. */
function tamper({ scenario, actor, client }: StepContext): GeneratedStep {
  const { rng, state } = scenario;
  const locked = pick(rng, lockedVersions(state));
  assume(locked !== undefined);
  const { bucket, key, node } = locked;
  const [path, hidden] = [`${bucket}/${key}`, `${bucket}/.s3~versions`];
  const isCurrent = entryAt(state, path)?.node.id === node.id;
  const attempts: Record<string, (() => Promise<void> | undefined) | undefined> =
    client.name === 's3'
      ? { 'delete the version': node.versionId === undefined ? undefined : () => actor.s3.remove(path, node.versionId) }
      : isCurrent
        ? {
            'rename to another key': () => client.rename?.(path, `${dirname(path)}/aside`),
            'rename to a hidden name': () => client.rename?.(path, `${dirname(path)}/.s3~aside`),
            'rename the bucket': () => client.rename?.(bucket, `${bucket}-moved`),
          }
        : {
            'rename the noncurrent versions': () => client.rename?.(hidden, `${bucket}/older`),
            'rename the versions of the key': () =>
              client.rename?.(`${hidden}/${key}`, `${dirname(`${hidden}/${key}`)}/other`),
            'remove the noncurrent versions': () => client.remove(hidden),
          };
  const [attempt, run] = pick(rng, Object.entries(attempts));
  assume(run !== undefined);
  return {
    kind: 'tamper',
    args: [attempt, path],
    path,
    predict: () => must(false, 'the version is locked'),
    run: async () => run(),
  };
}

function revoke({ scenario }: StepContext): GeneratedStep {
  const key = pick(scenario.rng, scenario.keys);
  const predict = (state: State): void => {
    const scope = state.scopes.get(key.account.label);
    assume(scope?.isRevoked === false);
    scope.isRevoked = true;
  };
  return {
    kind: 'revoke',
    args: [key.account.label],
    path: scenario.state.scopes.get(key.account.label)?.lastPath ?? '',
    predict,
    run: () => scenario.environment.root.shell.run('key', 'remove', key.keyId),
  };
}
