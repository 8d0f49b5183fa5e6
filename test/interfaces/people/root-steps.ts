// Generates what root does to people: changing the team, setting quotas, and removing and adding users.

import { Refused } from '../clients/client.ts';
import { assume } from '../model/access.ts';
import { pick } from '../scenario.ts';
import { addPerson, ampleQuota } from './person.ts';
import type { Step, StepContext } from './steps.ts';
import { homeOf } from './world.ts';

export const rootSteps: readonly (readonly [(context: StepContext) => Step, number])[] = [
  [changeTeam, 3],
  [setQuota, 1],
  [removeUser, 3],
  [addNamesake, 40],
];

function changeTeam({ world: { environment, team }, now, by: { name, uid } }: StepContext): Step {
  const isMember = now.ledger.team.members.has(uid);
  return {
    kind: isMember ? 'leave the team' : 'join the team',
    via: 'shell',
    args: [name],
    run: () => environment.root.shell.run('user', 'groups', name, ...(isMember ? [] : [team.name])),
    record: ({ team: { members } }) => (isMember ? members.delete(uid) : members.add(uid)),
  };
}

function setQuota({ world: { environment, rng }, now, by: { name, uid } }: StepContext): Step {
  const bytes = now.ledger.quotas.has(uid)
    ? undefined
    : Math.max(1, (now.used.get(uid) ?? 0) + pick(rng, [-50, 50, 200]));
  return {
    kind: 'quota',
    via: 'shell',
    args: [name, bytes ?? ampleQuota],
    run: () =>
      environment.root.shell.run('user', 'set', name, '--quota', bytes === undefined ? ampleQuota : `${bytes}B`),
    record: ({ quotas }) => (bytes === undefined ? quotas.delete(uid) : quotas.set(uid, bytes)),
  };
}

function removeUser({ world, now, by: person }: StepContext): Step {
  const { environment, rng, people, removed } = world;
  // A removal ends much of what earlier steps have prepared.
  assume(removed.length === 0 && now.step >= 10);
  const heir = pick(
    rng,
    people.filter((each) => each !== person),
  );
  const args = pick(rng, [
    ['--files', 'keep'],
    ['--files', 'trash'],
    ['--transfer-to', heir.name],
  ]);
  return {
    kind: 'remove user',
    via: 'shell',
    args: [person.name, ...args],
    isOwed: true,
    run: async () => {
      await environment.root.shell.run('user', 'remove', person.name, '--yes', ...args);
      removed.push(...people.splice(people.indexOf(person), 1));
    },
    record: ({ folders, team, quotas }) => {
      for (const { grants } of folders.values()) grants.delete(person.uid);
      team.members.delete(person.uid);
      quotas.delete(person.uid);
    },
  };
}

/** If the name is refused, root follows the hint and moves the old home aside. */
function addNamesake({ world: { environment, people, removed, roots } }: StepContext): Step {
  const [predecessor] = removed;
  assume(predecessor !== undefined && people.every(({ name }) => name !== predecessor.name));
  const add = async (): Promise<unknown> =>
    people.push(await addPerson(environment, predecessor.name, 'without a mount'));
  return {
    kind: 'add namesake',
    via: 'shell',
    args: [predecessor.name],
    isOwed: true,
    run: () =>
      add().catch(async (error: Error) => {
        if (!(error instanceof Refused)) throw error;
        roots.push(`${homeOf(predecessor)}.old`);
        await environment.root.shell.rename(homeOf(predecessor), `${homeOf(predecessor)}.old`);
        await add();
      }),
  };
}
