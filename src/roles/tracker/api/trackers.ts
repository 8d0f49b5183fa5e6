// Routes about the trackers themselves: what this one knows of itself, and what an administrator changes.

import type { Context, Hono } from 'hono';
import { sendWithin, mustSucceed } from '../../../rpc/send-within.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { changeRequest, type CompactAnswer, compactAnswer, type CompactedLog, type CompactRequest, compactRequest, type LeaderAnswer, transferRequest } from '../../../protocol/membership-api.ts';
import { headerNames, jsonType } from '../../../protocol/headers.ts';
import { pathTo } from '../../../protocol/routes.ts';
import { mustParse } from '../../../protocol/schema/matches-schema.ts';
import type { Member } from '../../../raft/driver/members/members.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import { checkTrackerRemoval } from '../encryption/encryption-api.ts';
import { TrackerChanges } from '../tracker-changes.ts';
import { trackerSelf, type TrackerViewDeps } from '../tracker-view.ts';
import type { ChangeAnswer, ChangeRequest } from '../../../protocol/membership-api.ts';
import type { SecretStore } from '../../access/secret-store.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import { proposeAccessChange, auditCommand } from '../access/route-helpers.ts';
import type { Proposer } from '../proposer.ts';

export interface TrackerApiDeps extends TrackerViewDeps {
  readonly proposer: Pick<Proposer, 'one'>;
  readonly custodian: Pick<SecretManager, 'reconcile' | 'isInitialized' | 'secretFile'>;
  readonly secrets: Pick<SecretStore, 'newest'> | undefined;
}

export function mountTrackerApi(app: Hono, deps: TrackerApiDeps): void {
  const changes = new TrackerChanges(deps);
  mount(app, 'trackerSelf', (c) => answerJson(c, { ...trackerSelf(deps), authority: deps.secrets?.newest?.authority.key, secretFile: deps.custodian.secretFile }));
  mount(app, 'leader', (c) => {
    // Clients ask when the leader does not answer.
    deps.raft.endQuiet();
    const { term, leader } = deps.raft.status();
    return answerJson(c, { term, ...(leader === undefined ? {} : { leader: leader.url }) } satisfies LeaderAnswer);
  });
  mount(app, 'changeTrackers', async (c, signal) => {
    const request = await readJson(c, changeRequest, limits.jsonBodyBytesMax, signal);
    if (request.change.kind === 'remove') await checkTrackerRemoval(request.change.id, deps, signal);
    return answerJson(c, await (request.mode === 'run' && deps.custodian.isInitialized() ? changeWithKeys(c, { request, changes }, deps, signal) : changes.run(request, signal)));
  });
  mount(app, 'transferLeader', async (c, signal) => {
    const request = await readJson(c, transferRequest, limits.jsonBodyBytesMax, signal);
    await auditCommand(c, deps, 'tracker transfer', signal);
    return answerJson(c, await changes.transfer(request, signal));
  });
  mount(app, 'compactLogs', (c, signal) => compact(c, deps, signal));
}

/** The key of a tracker that goes ends once it is no member any more: until then the group may need its vote. */
async function changeWithKeys(c: Context, { request, changes }: { readonly request: ChangeRequest; readonly changes: TrackerChanges }, deps: TrackerApiDeps, signal: AbortSignal): Promise<ChangeAnswer> {
  const wanted = request.change;
  const goes = deps.raft.status().members.find(({ id }) => id === (wanted.kind === 'remove' ? wanted.id : wanted.kind === 'replace' ? wanted.old : undefined));
  const name = wanted.kind === 'remove' ? goes?.name : wanted.name;
  if (name !== undefined) await auditCommand(c, deps, `tracker ${wanted.kind} ${name}${request.disk === undefined ? '' : ' --erased'}`, signal);
  if (goes !== undefined) await proposeAccessChange(c, deps, { kind: 'mark-tracker', incarnation: goes.incarnation, state: request.disk ?? 'seated' }, signal);
  const answer = await changes.run(request, signal);
  // The leader's duty goes on where this fails.
  await deps.custodian.reconcile(signal).catch((error: unknown) => (isOffshoreError(error) ? undefined : Promise.reject(error)));
  return answer;
}

async function compact(c: Context, deps: TrackerViewDeps, signal: AbortSignal): Promise<Response> {
  const { where } = await readJson(c, compactRequest, limits.jsonBodyBytesMax, signal);
  const { id, members, name } = deps.raft.status();
  const here = async (): Promise<CompactedLog> => ({ name, ...(await deps.raft.compactLog(signal)) });
  const trackers = where === 'here' ? [await here()] : await Promise.all(members.map((member) => (member.id === id ? here() : passOn(member, deps, signal))));
  return answerJson(c, { trackers } satisfies CompactAnswer);
}

/** A tracker that does not answer keeps its log: that is a line of the result, not an error. */
async function passOn(member: Member, deps: TrackerViewDeps, signal: AbortSignal): Promise<CompactedLog> {
  const body = [encodeJson({ where: 'here' } satisfies CompactRequest)];
  try {
    const message = { to: member.url, method: 'POST', path: pathTo('compactLogs'), headers: { [headerNames.contentType]: jsonType }, body } as const;
    const answer = mustSucceed(await sendWithin(message, limits.changeStepMsMax, deps, signal), member.name);
    return mustParse(answer, compactAnswer, member.name).trackers[0] ?? { name: member.name };
  } catch (error) {
    if (signal.aborted || !isOffshoreError(error)) throw error;
    return { name: member.name, error: error.message };
  }
}
