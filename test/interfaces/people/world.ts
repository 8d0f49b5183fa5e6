// Creates what a seed's people start with: homes, shared folders, a bucket and public directories, in which editors
// have already added files. It also holds what the seed has observed since.

import type { Rng } from '../../../src/base/rng.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { versioning } from '../../s3/s3-user.ts';
import type { LinkClient } from '../clients/link.ts';
import type { TestEnvironment } from '../environment.ts';
import { pick } from '../scenario.ts';
import type { Level } from './ledger.ts';
import type { Observation } from './observe.ts';
import { addPerson, type Person } from './person.ts';

export interface World {
  readonly environment: TestEnvironment;
  readonly rng: Rng;
  /** The homes, the bucket, and the directory that contains `tmp` and `open`. */
  readonly roots: string[];
  /** A directory in which every user can create files. */
  readonly tmp: string;
  readonly team: { readonly name: string; readonly gid: number };
  readonly people: Person[];
  /** Their clients stay open, so that a step can try their credentials. */
  readonly removed: Person[];
  readonly links: { readonly creator: Person; readonly path: string; readonly guest: LinkClient }[];
  /** The observation at the start, and after each step that succeeded. */
  readonly history: Observation[];
  /** The operations that succeeded, for `undo`. */
  readonly operations: { readonly id: string; readonly by: Person; readonly step: number; readonly path: string }[];
  /** The first step that broke each rule. The seed goes on with the other rules. */
  readonly violations: Map<string, string>;
  /** Every content has another size, so a size identifies it in all its copies. */
  nextBytes: number;
}

/** What root and the owners did before the first step. */
export interface Beginning {
  readonly members: readonly Person[];
  readonly grants: readonly {
    readonly by: Person;
    readonly path: string;
    readonly to: Person | World['team'];
    readonly level: Level;
  }[];
}

const { signal } = new AbortController();

export async function createWorld(
  environment: TestEnvironment,
  seed: number,
  rng: Rng,
): Promise<{ readonly world: World; readonly beginning: Beginning }> {
  const { root, files } = environment;
  const [ann, ben, cy] = await Promise.all([
    addPerson(environment, `ann-${seed}`, 'without a mount'),
    addPerson(environment, `ben-${seed}`, 'with a mount'),
    addPerson(environment, `cy-${seed}`, 'without a mount'),
  ]);
  const [common, bucket, name] = [`/common-${seed}`, `/s3/bucket-${seed}`, `team-${seed}`];
  const members = rng() < 0.5 ? [ben] : [ben, cy];
  for (const member of members) await root.shell.run('user', 'groups', member.name, name);
  const gid = (await ben.files.access.me(signal))?.groups.find((each) => each !== ben.uid) ?? 0;
  const people = [ann, ben, cy];
  const world: World = {
    environment,
    rng,
    roots: [common, bucket, ...people.map(homeOf)],
    tmp: `${common}/tmp`,
    team: { name, gid },
    people,
    removed: [],
    links: [],
    history: [],
    operations: [],
    violations: new Map(),
    nextBytes: 100,
  };
  await ann.s3.request('PUT', bucket);
  if (rng() < 0.3) await ann.s3.request('PUT', bucket, '?versioning', versioning('Enabled'));

  const operations: Operation[] = [];
  const own = (path: string, uid: number, mode: number, group = uid): void =>
    void operations.push({ kind: 'set-attributes', path, change: { uid, gid: group, mode }, follow: 'never' });
  const addDirectory = (path: string, { uid }: Pick<Person, 'uid'>, modes: readonly number[], group = uid): void => {
    operations.push({ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' });
    own(path, uid, pick(rng, modes), group);
  };
  const addFile = (path: string, { uid }: Person, modes = [0o644, 0o644, 0o644, 0o660, 0o600], group = uid): void => {
    const content = { kind: 'inline', bytes: Buffer.from(newContent(world)) } as const;
    operations.push({ kind: 'publish', path, content, attributes: {}, parents: 'must-exist' });
    own(path, uid, pick(rng, modes), group);
  };
  const grants: Beginning['grants'][number][] = [];
  const addShared = (path: string, owner: Person, editor: Person): void => {
    addDirectory(path, owner, [0o755, 0o755, 0o700]);
    addDirectory(`${path}/a`, owner, [0o755]);
    addFile(`${path}/a/c`, owner);
    addFile(`${path}/a/d`, editor);
    addDirectory(`${path}/b`, editor, [0o755, 0o755, 0o700, 0o777]);
    addFile(`${path}/b/c`, editor);
    grants.push({ by: owner, path, to: editor === ben && rng() < 0.4 ? world.team : editor, level: 'edit' });
    if (editor !== cy && rng() < 0.5) grants.push({ by: owner, path, to: cy, level: pick(rng, ['view', 'edit']) });
  };
  addDirectory(common, { uid: 0 }, [0o755]);
  addDirectory(world.tmp, { uid: 0 }, [0o1777]);
  addDirectory(`${common}/open`, { uid: 0 }, [0o777]);
  addFile(`${common}/open/c`, ann, [0o644, 0o644, 0o666, 0o600]);
  addDirectory(`${common}/open/a`, ben, [0o777]);
  addFile(`${common}/open/a/c`, pick(rng, [ben, cy]));
  addFile(`${homeOf(ben)}/c`, ben);
  addDirectory(`${homeOf(ann)}/own`, ann, [0o755]);
  addFile(`${homeOf(ann)}/own/c`, ann);
  addShared(rng() < 0.7 ? `${homeOf(ann)}/shared` : `${world.tmp}/project`, ann, ben);
  addShared(`${homeOf(ben)}/shared`, ben, pick(rng, [ann, cy]));
  const granted = pick(rng, [bucket, bucket, `${bucket}/a`]);
  addDirectory(`${bucket}/a`, ann, [0o2771]);
  addFile(`${bucket}/a/c`, ann, [0o660]);
  addFile(`${bucket}/a/d`, ben, [0o660], pick(rng, [ann, ben]).uid);
  grants.push({ by: ann, path: granted, to: rng() < 0.4 ? world.team : ben, level: 'edit' });

  const refused = (await files.run(operations, { signal })).find(({ ok }) => !ok);
  if (refused !== undefined) throw new Error(`cannot create the initial tree: ${JSON.stringify(refused)}`);
  for (const { by, path, to, level } of grants) await by.console.grant(path, to.name, level);
  return { world, beginning: { members, grants } };
}

export function homeOf({ name }: Person): string {
  return `/home/${name}`;
}

export function newContent(world: World): string {
  world.nextBytes += 1;
  return 'x'.repeat(world.nextBytes);
}

export async function closeWorld({ people, removed, environment }: World): Promise<void> {
  await Promise.all([...people, ...removed].map((person) => person.close()));
  for (const { name } of people)
    await environment.root.shell.run('user', 'remove', name, '--files', 'keep', '--yes').catch(() => undefined);
}
