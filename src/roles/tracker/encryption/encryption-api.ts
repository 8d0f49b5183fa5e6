// The leader's routes of encryption at rest: starting a conversion or rotation, and the wrapping keys of seeders.

import type { Hono } from 'hono';
import { toHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { NodeId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { encryptRequest, type WrappingKeysAnswer } from '../../../protocol/encryption-api.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { accessFact, nodesFact } from '../../../storage/meta/core/access/records.ts';
import { encryptionFact, retiredKeysFact } from '../../../storage/meta/core/encryption/records.ts';
import { retiredLastingKeys, seederWrappingKeyOf } from '../../access/lasting-keys.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { auditCommand, readRows } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import { seeTrackers, type TrackerViewDeps } from '../tracker-view.ts';
import type { EncryptionDeps } from './encryption-duty.ts';
import { nodeReportsOf, silentNodeText } from './progress.ts';
import { lacksSecondPartText } from './share-distributor.ts';

export function mountEncryptionApi(app: Hono, deps: EncryptionDeps): void {
  mount(app, 'encrypt', async (c, signal) => {
    const { action, mode } = await readJson(c, encryptRequest, limits.jsonBodyBytesMax, signal);
    deps.roster.enter(mustLead(deps.raft));
    const current = await readRows(deps, signal, (rows) => rows.get(encryptionFact, 'only'));
    if (action === 'rotate' && current === undefined)
      throw refusal('There are no keys to rotate, because encryption is off', 'To turn it on: offshore encrypt on');
    if (current !== undefined && (action === 'on' || current.phase !== 'done')) return answerJson(c, {});
    await checkPreconditions(deps, signal);
    if (mode === 'run') {
      await auditCommand(c, deps, `encrypt ${action}`, signal);
      await deps.proposer.one({ kind: 'encryption', change: { kind: 'begin' } }, signal);
    }
    return answerJson(c, {});
  });
  // It does not depend on the state's encryption, because a restored state may be older than that.
  mount(app, 'wrappingKeys', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    // A deposed leader may not know that the seeder was removed.
    await deps.raft.readBarrier(signal);
    const { rows } = metaMachine(deps.raft);
    const node = rows.get(nodesFact, 'only')?.find(({ key }) => key === frameOf(c).caller.peer?.key);
    if (node === undefined || node.state === 'removed') throw new OffshoreError('member-removed', { name: node?.name });
    const secret = deps.secretManager.mustSecret();
    const keyOf = (lastingKey: Uint8Array): string => toHex(seederWrappingKeyOf(lastingKey, node.incarnation).bytes);
    const retired = retiredLastingKeys(secret, rows.get(retiredKeysFact, 'only') ?? []).map(keyOf);
    return answerJson(c, {
      secretNumber: secret.authority.number,
      current: keyOf(secret.lastingKey()),
      retired,
    } satisfies WrappingKeysAnswer);
  });
}

/** Throws if the tracker that remains could not unlock itself. */
export async function checkTrackerRemoval(removed: NodeId, deps: TrackerViewDeps, signal: AbortSignal): Promise<void> {
  if (metaMachine(deps.raft).rows.get(encryptionFact, 'only') === undefined || deps.raft.status().members.length !== 2)
    return;
  const [last, other] = (await seeTrackers(deps, signal)).filter(({ member }) => member.id !== removed);
  if (other === undefined && !last?.self?.diskKey?.hasUnlockFile)
    throw new OffshoreError(
      'unsafe-change',
      { hint: `${lacksSecondPartText}.` },
      { message: `${last?.member.name} would have no other tracker to unlock its disk` },
    );
}

async function checkPreconditions(deps: EncryptionDeps, signal: AbortSignal): Promise<void> {
  const seen = await seeTrackers(deps, signal);
  const { trackers, seeders } = await nodeReportsOf(seen, deps);
  const machine = metaMachine(deps.raft);
  const access = machine.rows.get(accessFact, 'only');
  if (access?.access !== 'closed')
    throw refusal('Encryption requires a closed cluster', 'To close it: offshore secure');
  if (machine.level() < 5)
    throw refusal(
      'Encryption requires format level 5',
      'Upgrade all nodes, then run: offshore config set format-level 5',
    );
  if (access.secret !== 'saved')
    throw refusal(
      'You must save the cluster secret first',
      'Keep the output of `offshore secret show` in a safe place, and confirm it with `offshore secret check`.',
    );
  const silent = [...trackers, ...seeders].find(({ report }) => report === undefined);
  if (silent !== undefined)
    throw refusal('All trackers and seeders must be running', `${silentNodeText(silent.name)}.`);
  const outdated = seeders.find(({ report }) => report?.keyGeneration === undefined);
  if (outdated !== undefined)
    throw refusal(`${outdated.name} runs an older program, which cannot encrypt`, 'Upgrade it first.');
  const waiting = machine.rows
    .get(nodesFact, 'only')
    ?.find(
      ({ role, state, incarnation }) =>
        role === 'tracker' && state !== 'removed' && !seen.some(({ member }) => member.incarnation === incarnation),
    );
  if (waiting !== undefined)
    throw refusal(
      `${waiting.name} has the secret, but is not one of the trackers yet`,
      'Add it with `tracker add`, or revoke it with `node remove`.',
    );
  const troubled = trackers.find(({ report }) => report?.problem !== undefined);
  if (troubled !== undefined) throw refusal(`${troubled.name} is not ready`, `${troubled.report?.problem}.`);
  if (trackers.length === 1 && !trackers[0]?.report?.hasUnlockFile)
    throw refusal('Encryption requires a second machine, or an unlock file', `${lacksSecondPartText}.`);
}

function refusal(message: string, hint: string): OffshoreError {
  return new OffshoreError('precondition-failed', { hint }, { message });
}
