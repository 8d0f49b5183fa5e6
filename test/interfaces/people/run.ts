// Runs the steps of one seed's people, and checks the rules after each. A refused step must change nothing.

import { dirname } from 'node:path';
import { seededRng } from '../../../src/base/rng.ts';
import { Difference } from '../checks.ts';
import { Refused } from '../clients/client.ts';
import type { TestEnvironment } from '../environment.ts';
import { Unspecified } from '../model/access.ts';
import { isAtOrBelow } from '../model/tree.ts';
import { pick } from '../scenario.ts';
import { accountSteps } from './account-steps.ts';
import { folderFor, folderLeftBy, foldersAround, formerMembersOf, type Ledger, noteMembers } from './ledger.ts';
import { describe, entriesIn, type Entry, type Observation, observePeople, observeTree, type Tree } from './observe.ts';
import { rootSteps } from './root-steps.ts';
import { rules } from './rules.ts';
import { fileSteps, type Step } from './steps.ts';
import { type Beginning, closeWorld, createWorld, type World } from './world.ts';

export interface PeopleOptions {
  readonly seed: number;
  readonly steps: number;
  readonly trace: string[];
  readonly onStep?: ((text: string) => void) | undefined;
  /** Called with the kind of each step, and with each thing to count about it. */
  count(kind: string, what: string): void;
}

const generators = [...fileSteps, ...rootSteps, ...accountSteps].flatMap(([generator, weight]) =>
  Array.from({ length: weight }, () => generator),
);
const { signal } = new AbortController();

export async function runPeople(environment: TestEnvironment, options: PeopleOptions): Promise<void> {
  const { world, beginning } = await createWorld(environment, options.seed, seededRng(options.seed + 1_000_000));
  try {
    const tree = await observeTree(world);
    world.history.push(await observePeople(world, tree, firstLedger(world, tree, beginning), 0));
    options.trace.push(
      `${world.people.map(({ name, uid }) => `${name} is ${uid}`).join(', ')}; the team ${world.team.gid} has ${beginning.members.map(({ name }) => name).join(', ')}`,
      ...beginning.grants.map(({ path, to, level }) => `${to.name} can ${level} ${path}`),
    );
    let owed: readonly Step[] = [];
    for (let at = 1; at <= options.steps; at += 1)
      owed = await runStep(
        world,
        (world.rng() < 0.4 ? owed[0] : undefined) ?? (await generateStep(world)),
        at,
        options,
      );
    if (world.violations.size > 0) throw new Difference([...world.violations.values()].join('\n'));
  } finally {
    await closeWorld(world);
  }
}

function firstLedger({ team }: World, tree: Tree, { members, grants }: Beginning): Ledger {
  const ledger: Ledger = {
    folders: new Map(),
    team: { gid: team.gid, members: new Set(members.map(({ uid }) => uid)) },
    quotas: new Map(),
    admins: new Set(),
    recoveryCodes: new Map(),
  };
  noteHomes(ledger, tree);
  for (const { by, path, to, level } of grants)
    folderFor(ledger, tree.entries.get(path) as Entry, 'shared folder').grants.set('uid' in to ? to.uid : to.gid, {
      level,
      by: by.uid,
    });
  noteMembers(ledger);
  return ledger;
}

function noteHomes(ledger: Ledger, tree: Tree): void {
  for (const entry of entriesIn(tree))
    if (['/home', '/s3'].includes(dirname(entry.path)))
      folderFor(ledger, entry, entry.path.startsWith('/s3/') ? 'bucket' : 'home');
}

/** Keeps to one kind of step for several attempts, so that the kinds which few clients offer are not rare. */
async function generateStep(world: World): Promise<Step> {
  const { rng, people, history } = world;
  const now = history.at(-1) as Observation;
  for (;;) {
    const generator = pick(rng, generators);
    for (let attempt = 0; attempt < 8; attempt += 1) {
      const by = pick(rng, [...people, ...people.filter(({ name }) => name.startsWith('ben'))]);
      const client = pick(rng, [...by.clients, ...by.clients.filter(({ name }) => name === 'mount')]);
      const hasLeft = entriesIn(now).some((entry) => folderLeftBy(now.ledger, by, entry) !== undefined);
      try {
        return {
          via: client.name,
          ...(await generator({ world, now, by, client, isDaring: rng() < (hasLeft ? 0.25 : 0.08) })),
        };
      } catch (error) {
        if (!(error instanceof Unspecified)) throw error;
      }
    }
  }
}

/** Returns the steps that the rules now require to succeed. */
async function runStep(world: World, step: Step, at: number, { trace, onStep, count }: PeopleOptions): Promise<Step[]> {
  const before = world.history.at(-1) as Observation;
  const text = `${at}. ${step.by?.name ?? 'root'} via ${step.via}: ${step.kind} ${step.args.join(' ')}`;
  onStep?.(text);
  trace.push(text);
  const refusal = await step.run().then(
    () => undefined,
    (error: Error) => (error instanceof Refused ? error : Promise.reject(new Difference(`${text}: ${error.message}`))),
  );
  const tree = await observeTree(world);
  const [gone, added] = [onlyIn(before, tree), onlyIn(tree, before)];
  for (const what of classify(step, before, refusal === undefined ? tree : undefined)) count(step.kind, what);
  if (refusal !== undefined) {
    trace.push(`${trace.pop()} (refused: ${refusal.message.replace(/\s+/g, ' ').slice(0, 160)})`);
    if (step.isOwed === true) world.violations.set('owed', `${text} must succeed`);
    if (gone.length + added.length > 0)
      throw new Difference(`${text} was refused, and changed ${[...gone, ...added].map(describe).join(', ')}`);
    return [];
  }
  trace.push(...gone.map((entry) => `     - ${describe(entry)}`), ...added.map((entry) => `     + ${describe(entry)}`));
  const ledger = structuredClone(before.ledger);
  inheritIdentities(step, tree, ledger);
  step.record?.(ledger);
  noteHomes(ledger, tree);
  noteMembers(ledger);
  const after = await observePeople(world, tree, ledger, at);
  const owed: Step[] = [];
  for (const [name, rule] of Object.entries(rules))
    for await (const violation of world.violations.has(name) ? [] : rule({ world, step, before, after, owed })) {
      world.violations.set(name, `step ${at} breaks "${name}": ${violation}`);
      trace.push(`     ! ${violation}`);
    }
  world.history.push(after);
  for await (const { index, operation } of world.environment.files.history.log({ each: 'change' }, signal)) {
    if (index > before.index && step.by !== undefined)
      world.operations.push({ id: operation, by: step.by, step: at, path: step.path ?? '' });
    break;
  }
  return owed;
}

function onlyIn(tree: Tree, other: Tree): Entry[] {
  const key = (entry: Entry | undefined): string => (entry === undefined ? '' : `${entry.ino} ${describe(entry)}`);
  return entriesIn(tree).filter((entry) => key(entry) !== key(other.entries.get(entry.path)));
}

/**
 * What is restored in place is the same node to its users, unless that node still exists elsewhere. It is a copy then,
 * which has no grants, and stays closed to former members.
 */
function inheritIdentities({ kind, source }: Step, tree: Tree, ledger: Ledger): void {
  if (kind !== 'restore' || source === undefined) return;
  const existing = new Set(entriesIn(tree).map(({ identity }) => identity));
  for (const entry of entriesIn(tree)) {
    const old = source.tree.entries.get(entry.path);
    if (old === undefined || !isAtOrBelow(entry.path, source.entry.path)) continue;
    if (!existing.has(old.identity)) entry.identity = old.identity;
    else for (const uid of formerMembersOf(ledger, old)) folderFor(ledger, entry, 'shared folder').members.add(uid);
  }
}

/** What to count about a step. `tree` is undefined if it was refused. */
function classify(
  { by, via, source, path, kind }: Step,
  { ledger, entries }: Observation,
  tree: Tree | undefined,
): string[] {
  if (by === undefined) return ['done'];
  const [from, to] = [source?.entry.parent, path === undefined ? undefined : entries.get(dirname(path))];
  const hasLeft = [from, to].some((entry) => entry !== undefined && folderLeftBy(ledger, by, entry) !== undefined);
  const former = hasLeft ? ['by a former member'] : [];
  if (tree === undefined) return ['refused', ...former];
  const around = (entry: Entry | undefined): readonly Entry[] => foldersAround(ledger, entry);
  const edges = (direction: string, one: Entry | undefined, other: Entry | undefined): string[] =>
    around(one)
      .filter(({ identity }) => around(other).every((each) => each.identity !== identity))
      .map(
        ({ identity, uid }) =>
          `${direction} ${uid === by.uid ? 'an own' : "another's"} ${ledger.folders.get(identity)?.kind}`,
      );
  const crossed =
    from !== undefined && to !== undefined ? [...edges('out of', from, to), ...edges('into', to, from)] : [];
  const place =
    crossed.length === 0 && around(from ?? to).some(({ uid }) => uid !== by.uid) ? ["within another's folder"] : [];
  const isCopied = /^(?:move|put back)/.test(kind) && tree.entries.get(path ?? '')?.ino !== source?.entry.ino;
  return ['done', `via ${via}`, ...new Set(crossed), ...place, ...former, ...(isCopied ? ['as a copy'] : [])];
}
