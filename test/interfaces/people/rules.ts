// The rules of ownership and sharing, as invariants over what was observed before and after a step. They say what
// people can rely on, and know nothing about how the trackers achieve it.

import { type Client, Refused } from '../clients/client.ts';
import { isAtOrBelow } from '../model/tree.ts';
import { pick } from '../scenario.ts';
import { chainOf, folderLeftBy, foldersAround, grantedLevel, type Ledger, modeBits, modesAllow } from './ledger.ts';
import { can, describe, entriesIn, type Entry, type Observation, type Right } from './observe.ts';
import type { Person } from './person.ts';
import { lastSeen, type Step, trashOf } from './steps.ts';
import { homeOf, type World } from './world.ts';

export interface Change {
  readonly world: World;
  readonly step: Step;
  readonly before: Observation;
  readonly after: Observation;
  /** Steps that a rule requires to succeed. The first of them may be run next. */
  readonly owed: Step[];
}

/** Each rule yields its violations. */
export const rules: Readonly<Record<string, (change: Change) => AsyncIterable<string> | Iterable<string>>> = {
  'what leaves a folder can be traced and restored': departures,
  'a former member has nothing left': formerMembers,
  'nobody gains a right': gains,
  'the trash shows only what a person could see': trashes,
  'a restore gives back owners and modes': restoredAttributes,
  'what counts against a quota can be seen and deleted': quotas,
  'a name is not an identity': removedUsers,
};

const relocations = /^(?:move|exchange|link|restore|put back|undo)/;

async function* departures({ world, step, before, after, owed }: Change): AsyncIterable<string> {
  const { by, source } = step;
  if (by === undefined) return;
  for (const owner of world.people.filter((person) => person !== by)) {
    const folderOf = (entry: Entry): Entry | undefined =>
      foldersAround(before.ledger, entry.parent).find(({ uid }) => uid === owner.uid);
    const hasLeft = (entry: Entry): boolean => {
      const folder = folderOf(entry);
      const isInside = (each: Entry): boolean => chainOf(each).some(({ identity }) => identity === folder?.identity);
      return folder !== undefined && !namesOf(after, entry).some(isInside);
    };
    if (source !== undefined && folderOf(source.entry) !== undefined && can(owner, 'see', source.entry)) {
      const isTaken = entriesIn(after).some((each) => each.ino === source.entry.ino && folderOf(each) === undefined);
      if (
        step.kind === 'purge' ||
        (step.kind === 'put back as' && isTaken && namesOf(before, source.entry).length === 0)
      )
        yield `${describe(source.entry)} was taken from the trash of ${owner.name}`;
    }
    for (const entry of entriesIn(before)) {
      // The contents of a directory go with it, and an overwritten entry has its versions.
      if (
        !hasLeft(entry) ||
        !can(owner, 'see', entry) ||
        (after.entries.get(entry.path)?.bytes === entry.bytes && entry.isFile)
      )
        continue;
      const { parent } = entry;
      if (parent === undefined || after.entries.get(parent.path)?.ino !== parent.ino) continue;
      const activity = await owner.console.call('log', { path: folderOf(entry)?.path });
      if (!activity.some(({ index, user }) => Number(index) > before.index && user === by.name))
        yield `the activity of ${owner.name} does not show that ${describe(entry)} left`;
      const row = (await trashOf(owner)).find(({ index, ino }) => index > before.index && ino === entry.ino);
      const client = pick(world.rng, owner.clients.slice(0, 2));
      const common = { by: owner, via: client.name, source: { entry, tree: before }, path: entry.path };
      const isOwed = !after.ledger.quotas.size && can(owner, 'write', parent);
      if (after.entries.has(entry.path) && (entry.isFile || row !== undefined)) {
        if (
          entry.isFile &&
          can(owner, 'read', entry) &&
          !(await isServed(owner.console.readAt(entry.path, before.index)))
        )
          yield `${owner.name} cannot read the replaced ${describe(entry)}`;
      } else if (row === undefined) yield `the trash of ${owner.name} does not have ${describe(entry)}`;
      else
        owed.push({
          ...common,
          kind: 'put back',
          args: [entry.path],
          isOwed,
          run: async () => client.putBack?.(row, entry.path),
        });
    }
  }
  if (step.kind === 'purge' && source !== undefined)
    for (const entry of entriesIn(source.tree))
      if (isAtOrBelow(entry.path, source.entry.path) && entry.uid !== by.uid)
        yield `${by.name} purged ${describe(entry)}`;
}

async function* formerMembers({ world, step, before, after }: Change): AsyncIterable<string> {
  const { ledger } = after;
  for (const person of world.people) {
    const shut = entriesIn(after).filter((entry) => isShutEverywhere(after, person, 'read', entry));
    for (const entry of entriesIn(after))
      for (const right of ['see', 'read', 'write', 'remove', 'chmod'] as const) {
        // Owning a file with a second name must not help. Another user's second name is that user's decision.
        const isByFile = entry.uid === person.uid && right !== 'see' && right !== 'remove';
        const name = (isByFile ? namesOf(after, entry) : [entry]).find((each) => can(person, right, each));
        if (name !== undefined && isShutEverywhere(after, person, right, entry))
          yield `${person.name} can ${right} ${describe(entry)}${name === entry ? '' : ` as ${name.path}`}`;
      }
    const file = pick(
      world.rng,
      shut.filter(({ isFile }) => isFile),
    );
    if (file === undefined) continue;
    const earlier = world.history.findLast((tree) => can(person, 'read', tree.entries.get(file.path)));
    const isSameFile = earlier?.entries.get(file.path)?.identity === file.identity;
    const reads: (readonly [string, Promise<string> | undefined])[] = [
      ...clientsFor(person, file.path).map((client) => [client.name, client.read(file.path)] as const),
      ...(isSameFile ? person.clients : []).map(
        (client) =>
          [`${client.name}, as of step ${earlier?.step}`, client.readAt?.(file.path, earlier?.index ?? 0)] as const,
      ),
      ...world.links
        .filter(({ creator, path }) => creator === person && file.path.startsWith(`${path}/`))
        .map(({ guest, path }) => ['a link', guest.read(file.path.slice(path.length + 1))] as const),
    ];
    for (const via of await Promise.all(reads.map(async ([via, read]) => (read && (await isServed(read)) ? via : ''))))
      if (via !== '') yield `${person.name} reads ${describe(file)} via ${via}`;
  }
  const { by, source } = step;
  if (by === undefined) return;
  const contents = (tree: Observation, { ino }: Entry): string =>
    entriesIn(tree)
      .flatMap((each) => (each.parent?.ino === ino ? [`${each.name} ${each.ino}`] : []))
      .join();
  for (const entry of entriesIn(before)) {
    const now = entriesIn(after).find(({ ino }) => ino === entry.ino);
    if (now === undefined) continue;
    const isWritten = entry.isFile ? now.bytes !== entry.bytes : contents(before, entry) !== contents(after, now);
    const right = isWritten ? 'write' : now.mode !== entry.mode ? 'chmod' : undefined;
    if (right !== undefined && isShutEverywhere(before, by, right, entry))
      yield `${by.name} changed ${describe(entry)}`;
  }
  // What was in the folder, and has not been anywhere else since, cannot be taken from its history or trash either.
  const last = source && lastEntryOf(world, source.entry);
  if (last !== undefined && /^(?:restore|put back)/.test(step.kind) && last.isFile) {
    const place = last.parent && namesOf(before, last.parent)[0];
    if (place !== undefined && isShut({ ...before, ledger }, by, 'read', { ...last, parent: place }))
      yield `${by.name} obtained ${describe(last)}`;
  }
}

function isShutEverywhere(tree: Observation, person: Person, right: Right, entry: Entry): boolean {
  if (!isShut(tree, person, right, entry)) return false;
  return entry.uid === person.uid || namesOf(tree, entry).every((name) => isShut(tree, person, right, name));
}

/** Whether the person has left a folder around the entry, and a stranger would not have the right there. */
function isShut(tree: Observation, person: Person, right: Right, entry: Entry): boolean {
  const { ledger } = tree;
  const node = right === 'see' || right === 'remove' ? entry.parent : entry;
  const folder = node && folderLeftBy(ledger, person, node);
  if (node === undefined || folder === undefined) return false;
  const isReading = right === 'see' || right === 'read';
  if (isReading && grantedLevel(ledger, person, entry) !== undefined) return false;
  const leadsToGrant = (each: Entry): boolean =>
    isAtOrBelow(each.path, entry.path) && grantedLevel(ledger, person, each) !== undefined;
  if (right === 'see' && entriesIn(tree).some(leadsToGrant)) return false;
  // Where the modes let a stranger create files, a stranger would own them too.
  const admitsStrangers = (each: Entry): boolean =>
    isAtOrBelow(each.path, folder.path) && each.uid !== person.uid && modesAllow(ledger, person, each, 3, folder);
  if (node.uid === person.uid && chainOf(node.parent).some(admitsStrangers)) return false;
  return right === 'chmod' || !modesAllow(ledger, person, node, isReading ? 4 : 2, folder);
}

function* gains({ world, step, before, after }: Change): Iterable<string> {
  const { by } = step;
  const { ledger } = after;
  for (const person of world.people)
    for (const entry of entriesIn(after))
      for (const [right, bits] of [
        ['read', 4],
        ['write', 2],
      ] as const) {
        if (!can(person, right, entry)) continue;
        if (!namesOf(after, entry).some((name) => isEntitled(ledger, person, right, name)))
          yield `${person.name} can ${right} ${describe(entry)}, with neither a grant nor the mode`;
        if (by === undefined || !relocations.test(step.kind) || changesOnlyOwnModes(by, before, after)) continue;
        // No user may write an older version, and the undo of a deletion through S3 makes it current again.
        if (right === 'write' && namesOf(before, entry).some(({ path }) => path.includes('/.s3~versions/'))) continue;
        const had = (who: Person): boolean => namesOf(before, entry).some((each) => can(who, right, each));
        // A user can pass on a right, and can open what the file's own mode allows, as on any file system.
        const isPassedOn = person !== by && (had(by) || (modeBits(ledger, person, entry) & bits) !== 0);
        if (namesOf(before, entry).length > 0 && !had(person) && !isPassedOn && (entry.isFile || person === by))
          yield `${person.name} gained the right to ${right} ${describe(entry)}`;
      }
  if (by === undefined || /^(?:write|upload|chmod|grant)/.test(step.kind)) return;
  // A second name outside another user's folder would outlast a revocation.
  const othersAround = (entry: Entry | undefined): string =>
    foldersAround(ledger, entry)
      .flatMap(({ uid, identity }) => (uid === by.uid ? [] : [identity]))
      .join();
  const [from, to] = [step.source?.entry, after.entries.get(step.path ?? '')];
  if (step.kind === 'link' && othersAround(from) !== othersAround(to))
    yield `the hard link ${step.path} crosses the edge of another user's folder`;
  const known = world.history.flatMap((tree) =>
    entriesIn(tree).filter(
      (entry) =>
        can(by, 'read', entry) ||
        (!can(by, 'see', entry) && (entry.mode & 0o077) !== 0 && inheritsHistory(world, ledger, by, { entry, tree })),
    ),
  );
  for (const entry of entriesIn(after)) {
    if (entry.bytes > 0 && can(by, 'read', entry) && !known.some(({ bytes }) => bytes === entry.bytes))
      yield `${by.name} can read ${describe(entry)}, and never could read that content`;
    const [old] = namesOf(before, entry);
    if (old !== undefined && old.uid !== entry.uid && entry.uid === by.uid && !can(by, 'remove', old))
      yield `${by.name} became the owner of ${describe(old)}`;
  }
}

/** Such as the undo of a `chmod`. */
function changesOnlyOwnModes({ uid }: Person, before: Observation, after: Observation): boolean {
  const summary = (tree: Observation): string =>
    entriesIn(tree)
      .map((entry) => `${entry.ino} ${describe(entry.uid === uid ? { ...entry, mode: 0 } : entry)}`)
      .join();
  const hasNewMode = entriesIn(after).some(({ path, mode }) => before.entries.get(path)?.mode !== mode);
  return hasNewMode && summary(before) === summary(after);
}

async function* trashes({ world, step, after }: Change): AsyncIterable<string> {
  if (!/^(?:move|exchange|undo|chmod|grant|join)/.test(step.kind)) return;
  for (const person of world.people)
    for (const row of await trashOf(person)) {
      const { entry, tree } = lastSeen(world, row) ?? {};
      if (entry?.parent === undefined || tree === undefined || can(person, 'see', entry) || entry.uid === person.uid)
        continue;
      if (!inheritsHistory(world, after.ledger, person, { entry, tree }))
        yield `the trash of ${person.name} has ${describe(entry)} as ${row.path}`;
    }
}

/** History is also open to the owner of a folder, to a user who joins its team, and to the heir of a removed user. */
function inheritsHistory(
  { removed }: World,
  { team }: Ledger,
  person: Person,
  { entry, tree }: NonNullable<Step['source']>,
): boolean {
  const ledger = { ...tree.ledger, team };
  const owners = [person, ...removed].map(({ uid }) => uid);
  // A namesake did not exist yet, so nothing was observed.
  const wasPublic = !entry.rights.has(person.uid) && modesAllow(ledger, person, entry.parent ?? entry, 4);
  return (
    wasPublic ||
    grantedLevel(ledger, person, entry) !== undefined ||
    chainOf(entry).some(({ uid }) => owners.includes(uid))
  );
}

/** An upper bound: it ignores what keeps a grant from covering an entry. */
function isEntitled(ledger: Ledger, person: Person, right: 'read' | 'write', entry: Entry): boolean {
  const level = grantedLevel(ledger, person, entry);
  return (
    modesAllow(ledger, person, entry, right === 'read' ? 4 : 2) ||
    foldersAround(ledger, entry).some(({ uid }) => uid === person.uid) ||
    level === 'edit' ||
    (level === 'view' && right === 'read')
  );
}

function* restoredAttributes({ step: { kind, by, source }, before, after }: Change): Iterable<string> {
  if ((kind !== 'restore' && kind !== 'put back') || source === undefined || by === undefined) return;
  const attributes = (entry: Entry | undefined): string => `${entry?.uid} ${entry?.gid} ${entry?.mode}`;
  for (const old of entriesIn(source.tree).filter(({ path }) => isAtOrBelow(path, source.entry.path))) {
    const [restored, [current]] = [after.entries.get(old.path), namesOf(before, old)];
    // A file that has kept another name may have changed since.
    if (restored?.ino === current?.ino && current !== undefined) continue;
    const changesUnreadOwner = old.uid !== current?.uid && !can(by, 'read', current);
    const isWithheld =
      attributes(restored) === attributes(current) &&
      (old.uid === by.uid || changesUnreadOwner || (old.mode & ~(current?.mode ?? 0)) !== 0);
    if (
      restored === undefined ||
      (restored.bytes !== old.bytes && kind === 'restore') ||
      (attributes(restored) !== attributes(old) && !isWithheld)
    )
      yield `${describe(old)} came back as ${restored === undefined ? 'nothing' : describe(restored)}`;
  }
}

function* quotas({ world, step, before, after }: Change): Iterable<string> {
  const files = entriesIn(after).filter(({ isFile }) => isFile);
  const sum = (matches: (entry: Entry) => boolean): number =>
    files.filter(matches).reduce((all, { bytes }) => all + bytes, 0);
  for (const person of world.people) {
    const used = after.used.get(person.uid) ?? 0;
    const isDeletable = (entry: Entry): boolean =>
      chainOf(entry).some((each) => can(person, 'see', each) && can(person, 'remove', each));
    const isLiable = (entry: Entry): boolean =>
      [entry, ...foldersAround(after.ledger, entry)].some(({ uid }) => uid === person.uid);
    const most = sum(
      (entry) =>
        isLiable(entry) &&
        (isDeletable(entry) || (foldersAround(after.ledger, entry).length === 0 && entry.uid === person.uid)),
    );
    const stuck = files.filter((entry) => isLiable(entry) && !isDeletable(entry)).map(describe);
    if (used > most) yield `${person.name} uses ${used} bytes, and can delete ${most}; not ${stuck.join(', ')}`;
    const written = step.by === person && step.kind === 'write' ? after.entries.get(step.path ?? '') : undefined;
    if (
      written?.uid === person.uid &&
      !before.entries.has(written.path) &&
      used - (before.used.get(person.uid) ?? 0) < written.bytes
    )
      yield `the new ${describe(written)} does not count against ${person.name}`;
    const limit = Math.max(after.ledger.quotas.get(person.uid) ?? Infinity, before.used.get(person.uid) ?? 0);
    if (used > limit && step.by !== undefined && !/^(?:grant|revoke|chmod)/.test(step.kind))
      yield `${person.name} uses ${used} bytes, and was limited to ${limit}`;
  }
  const total = world.people.reduce((all, { uid }) => all + (after.used.get(uid) ?? 0), 0);
  if (world.removed.length === 0 && total !== sum(() => true))
    yield `${sum(() => true)} bytes exist, and ${total} are counted`;
}

async function* removedUsers({ world, step, before, after }: Change): AsyncIterable<string> {
  const [removed] = world.removed;
  if (removed === undefined || !/^(?:remove user|add namesake)/.test(step.kind)) return;
  for (const client of removed.clients) {
    const path = client.name === 's3' ? `${world.roots[1]}/a/late` : `${world.tmp}/late`;
    // A mount whose key has ended can fail with any error.
    if (
      await client.write(path, { content: 'late', mode: undefined, mtimeMs: undefined }).then(
        () => true,
        () => false,
      )
    )
      yield `the removed ${removed.name} writes via ${client.name}`;
  }
  for (const { guest, path } of world.links.filter(({ creator }) => creator === removed))
    if ((await isServed(guest.list(''))) || (await isServed(guest.upload('late', 'late'))))
      yield `a link of the removed ${removed.name} to ${path} works`;
  for (const person of world.people)
    for (const entry of entriesIn(before)) {
      const isShared = grantedLevel(before.ledger, person, entry) !== undefined && can(person, 'read', entry);
      if (isShared && !namesOf(after, entry).some((each) => can(person, 'read', each)))
        yield `${person.name} lost the shared ${describe(entry)}`;
    }
  const namesake = world.people.find(({ name }) => name === removed.name);
  if (namesake === undefined) return;
  const home = after.entries.get(homeOf(namesake));
  if (namesake.uid === removed.uid) yield `the new ${removed.name} has the old uid`;
  if (home === undefined || namesOf(before, home).length > 0) yield `the new ${removed.name} has no new home`;
  for (const entry of entriesIn(after))
    if (entry !== home && (entry.uid === namesake.uid || entry.gid === namesake.uid))
      yield `the new ${removed.name} owns ${describe(entry)}`;
  const seen = [
    ...(await trashOf(namesake)).map(({ path }) => path),
    ...(await namesake.console.call('log', { path: '/' })).flatMap(({ paths }) => paths ?? []),
    ...(await namesake.console.call('links', {})).map(({ path = '' }) => path),
  ];
  for (const path of seen) if (path.startsWith(`${homeOf(removed)}/`)) yield `the new ${removed.name} sees ${path}`;
}

/** The names that the node has in a tree. */
export function namesOf(tree: Observation, { identity }: Entry): Entry[] {
  return entriesIn(tree).filter((each) => each.identity === identity);
}

function lastEntryOf({ history }: World, entry: Entry): Entry | undefined {
  return history.flatMap((tree) => namesOf(tree, entry)).at(-1);
}

function clientsFor({ clients }: Person, path: string): readonly Client[] {
  return clients.filter(({ name }) => name !== 's3' || path.startsWith('/s3/'));
}

function isServed(request: Promise<unknown>): Promise<boolean> {
  return request.then(
    () => true,
    (error: Error) => (error instanceof Refused ? false : Promise.reject(error)),
  );
}
