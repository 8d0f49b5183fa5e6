// Creates the initial directories, buckets and scoped keys of a seed, both in the cluster and in the model.

import { mustExist } from '../../src/base/assert.ts';
import { type Rng, randomInt, seededRng } from '../../src/base/rng.ts';
import type { Operation } from '../../src/model/operation.ts';
import { versioning } from '../s3/s3-user.ts';
import type { LinkClient } from './clients/link.ts';
import type { Link } from './model/links.ts';
import { type Bucket, entriesOf, entryAt, type Node, newNode, type Right, type State } from './model/tree.ts';
import { createScopedKey, type AuthenticatedActor, type TestEnvironment } from './environment.ts';

export interface Scenario {
  readonly environment: TestEnvironment;
  readonly seed: number;
  /** False for the first seed, because a cluster without any grant authorizes in a simpler way. */
  readonly hasGrants: boolean;
  readonly rng: Rng;
  /** The seed's directory, followed by its buckets. */
  readonly roots: readonly string[];
  readonly names: readonly string[];
  readonly keys: AuthenticatedActor[];
  readonly links: { readonly link: Link; readonly guest: LinkClient }[];
  /** The state and log index after each earlier step. */
  readonly history: { readonly index: number; readonly state: State }[];
  /** Paths that steps have used. Later steps prefer them. */
  readonly usedPaths: string[];
  state: State;
}

/** A sentinel that the first bucket's lifecycle rules expire immediately. Its deletion shows that they have run. */
export const expiredKey = 'expired';

const unusualNames = [
  'c++',
  'mu\u0308ller',
  'x y ',
  '100%25',
  'q?#&=',
  "it's",
  '<b>"',
  'dot.',
  'tab\there',
  'back\\slash',
  '-r',
  '*',
  '日本語',
  'x\u0001',
  'n'.repeat(200),
];
const quotaBytes = 9000;
const { signal } = new AbortController();

export function pick<Value>(rng: Rng, values: readonly Value[]): Value {
  return values[randomInt(rng, 0, values.length - 1)] as Value;
}

export async function createScenario(environment: TestEnvironment, seed: number): Promise<Scenario> {
  const rng = seededRng(seed);
  const [ann, ben] = environment.users;
  const directory = `/seed-${seed}`;
  const buckets: Record<string, Bucket> = {
    [`/s3/plain-${seed}`]: {
      versions: false,
      lock: 'none',
      policy: { allowed: 'a', denied: 'b', deniedUser: 'ben' },
      noncurrent: [],
    },
    [`/s3/versions-${seed}`]: { versions: true, lock: 'none', noncurrent: [] },
    [`/s3/locks-${seed}`]: { versions: true, lock: rng() < 0.5 ? 'by default' : 'on request', noncurrent: [] },
  };
  const state = initialState(environment, { directory, buckets, rng });
  for (const [path, bucket] of Object.entries(buckets)) await createBucket(environment, path, bucket);
  await createTree(environment, state);
  const names = ['a', 'b', 'c', pick(rng, unusualNames), pick(rng, unusualNames)];
  const scenario: Scenario = {
    environment,
    seed,
    hasGrants: seed !== 1 && (await environment.files.formatLevel(signal)) >= 5,
    rng,
    roots: [directory, ...Object.keys(buckets)],
    names,
    keys: [],
    links: [],
    history: [],
    usedPaths: [],
    state,
  };
  const directories = [
    `${directory}/team`,
    `${directory}/team/a`,
    `${directory}/team/a`,
    ...Object.keys(buckets).flatMap((path) => [path, `${path}/a`]),
  ];
  const rights: readonly (readonly Right[])[] = [
    pick(rng, [
      ['read', 'list'],
      ['read', 'list', 'write'],
      ['read', 'list', 'write', 'remove'],
    ]),
    pick(rng, [['write'], ['list', 'write'], ['list', 'write', 'remove']]),
  ];
  for (const [at, user] of (rng() < 0.5 ? [ann, ben] : [ben, ann]).entries()) {
    const path = pick(rng, directories);
    const key = await createScopedKey(environment, user, path, rights[at] ?? []);
    const { id, identity } = mustExist(entryAt(state, path), 'the scenario must contain this directory').node;
    state.scopes.set(key.account.label, { id, identity, firstPath: path, lastPath: path, isRevoked: false });
    scenario.keys.push(key);
    scenario.usedPaths.push(path);
  }
  return scenario;
}

export function lifecycleRules(days: number): { readonly body: string } {
  const rule = (prefix: string, when: string): string =>
    `<Rule><Status>Enabled</Status><Filter><Prefix>${prefix}</Prefix></Filter><Expiration>${when}</Expiration></Rule>`;
  return {
    body: `<LifecycleConfiguration>${rule('', `<Days>${days}</Days>`)}${rule(expiredKey, '<Date>2020-01-01T00:00:00Z</Date>')}</LifecycleConfiguration>`,
  };
}

function initialState(
  { users, groups: { red, blue } }: TestEnvironment,
  {
    directory,
    buckets,
    rng,
  }: { readonly directory: string; readonly buckets: Record<string, Bucket>; readonly rng: Rng },
): State {
  const [ann = 0, ben = 0, cy = 0] = users.map(({ account }) => account.uid);
  const shared = { kind: 'directory', uid: 0, gid: 0, mode: 0o755, isShared: true } as const;
  const ids = { nextId: 0 };
  const state: State = {
    root: newNode(ids, shared),
    scopes: new Map(),
    shares: [],
    movedByOthers: new Set(),
    lastSeen: new Map(),
    lastModes: new Map(),
    nextId: 1,
    step: 0,
  };
  const add = (path: string, uid: number, gid: number, mode: number, fields: Partial<Node> = {}): void => {
    const slashIndex = path.lastIndexOf('/');
    const node = newNode(state, {
      kind: fields.content === undefined ? 'directory' : 'file',
      uid,
      gid,
      mode,
      ...fields,
    });
    (entryAt(state, path.slice(0, slashIndex))?.node ?? state.root).children.set(path.slice(slashIndex + 1), node);
  };
  const addFile = (path: string, uid: number, gid: number, fields: Partial<Node> = {}): void =>
    add(path, uid, gid, pick(rng, [0o600, 0o640, 0o660, 0o644, 0o664]), { content: `first ${path}`, ...fields });
  add('/s3', 0, 0, 0o1777, { isShared: true });
  add(directory, 0, 0, 0o755, shared);
  add(`${directory}/tmp`, 0, 0, 0o1777);
  add(`${directory}/team`, ann, red, 0o2775, { quota: quotaBytes });
  add(`${directory}/team/a`, ben, red, 0o2770);
  addFile(`${directory}/team/a/c`, ann, red);
  add(`${directory}/ben`, ben, blue, 0o775);
  add(`${directory}/ben/a`, ben, ben, 0o755);
  addFile(`${directory}/ben/a/c`, ben, blue);
  add(`${directory}/ben/b`, ben, blue, 0o755);
  addFile(`${directory}/ben/b/c`, ben, ben);
  add(`${directory}/cy`, cy, cy, pick(rng, [0o700, 0o711]));
  addFile(`${directory}/cy/c`, cy, cy);
  add(`${directory}/cy/a`, cy, cy, 0o755);
  add(`${directory}/cy/a/b`, cy, cy, pick(rng, [0o700, 0o750, 0o777]));
  addFile(`${directory}/cy/a/b/c`, pick(rng, [ann, cy]), cy);
  for (const [path, bucket] of Object.entries(buckets)) {
    const mode = pick(rng, [0o2771, 0o2771, 0o2775]);
    add(path, ann, red, mode, { bucket, ...(bucket.lock === 'none' ? { quota: quotaBytes } : {}) });
    add(`${path}/a`, ann, red, mode);
    if (bucket.policy === undefined) continue;
    add(`${path}/b`, ann, red, mode);
    for (const name of ['a', 'b']) addFile(`${path}/${name}/c`, ann, red);
  }
  return state;
}

async function createBucket(
  { users: [{ s3 }], files }: TestEnvironment,
  path: string,
  { versions, lock, policy }: Bucket,
): Promise<void> {
  await s3.request('PUT', path, '', { headers: lock === 'none' ? {} : { 'x-amz-bucket-object-lock-enabled': 'true' } });
  if (versions && lock === 'none') await s3.request('PUT', path, '?versioning', versioning('Enabled'));
  if (!versions) await s3.request('PUT', path, '?lifecycle', lifecycleRules(2));
  if (lock === 'by default') {
    const rule = '<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>';
    const body = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`;
    await s3.request('PUT', path, '?object-lock', { body });
  }
  if (policy === undefined) return;

  const statement = (Effect: string, Principal: unknown, directory: string): object => ({
    Effect,
    Principal,
    Action: 's3:GetObject',
    Resource: `arn:aws:s3:::${path.slice(4)}/${directory}/*`,
  });
  const Statement = [
    statement('Allow', '*', policy.allowed),
    statement('Deny', { AWS: `arn:aws:iam:::user/${policy.deniedUser}` }, policy.denied),
  ];
  // The upgrade proof also runs this setup at format level 4, which does not support Deny.
  if ((await files.formatLevel(signal)) < 5) Statement.pop();
  await s3.request('PUT', path, '?policy', { body: JSON.stringify({ Version: '2012-10-17', Statement }) });
}

/** Creates the model's tree in the cluster, as root and in one batch. */
async function createTree({ files }: TestEnvironment, state: State): Promise<void> {
  const operations = entriesOf(state)
    .filter(({ path }) => path !== '/s3')
    .flatMap(({ path, node: { kind, uid, gid, mode, content, quota } }): Operation[] => [
      kind === 'directory'
        ? { kind: 'make-directory', path, mode, parents: 'make' }
        : {
            kind: 'publish',
            path,
            content: { kind: 'inline', bytes: Buffer.from(content) },
            attributes: {},
            parents: 'must-exist',
          },
      { kind: 'set-attributes', path, change: { uid, gid, mode }, follow: 'never' },
      ...(quota === undefined ? [] : [{ kind: 'set-quota', path, quota: { bytes: quota } } as const]),
    ]);
  const refused = (await files.run(operations, { signal })).find(({ ok }) => !ok);
  if (refused !== undefined) throw new Error(`cannot create the initial tree: ${JSON.stringify(refused)}`);
}
