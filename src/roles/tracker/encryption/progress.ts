// Derives what a conversion is waiting for from the reports of the nodes. The leader's duty and `status` share it. A node
// that does not report is never assumed to be finished.

import { sizeText } from '../../../base/human-format.ts';
import type { Encryption, TrackerKeyReport } from '../../../model/encryption.ts';
import type { UpkeepReport } from '../../../model/upkeep.ts';
import type { ClusterStatus } from '../../../protocol/status-api.ts';
import { type AccessFact, accessFact } from '../../../storage/meta/core/access/records.ts';
import { encryptionFact } from '../../../storage/meta/core/encryption/records.ts';
import type { Roster } from '../roster.ts';
import { metaMachine, readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { SeenTracker } from '../tracker-view.ts';

export interface NodeReports {
  readonly trackers: readonly { readonly name: string; readonly report: TrackerKeyReport | undefined }[];
  readonly seeders: readonly { readonly name: string; readonly report: UpkeepReport | undefined }[];
}

export async function nodeReportsOf(
  seen: readonly SeenTracker[],
  { raft, roster }: { readonly raft: TrackerRaft; readonly roster: Roster },
): Promise<NodeReports> {
  const seeders = await readLocal(raft, (queries) => queries.seeders());
  return {
    trackers: seen.map(({ member, self }) => ({ name: member.name, report: self?.diskKey })),
    seeders: seeders
      .filter(({ state }) => state !== 'removed')
      .map(({ id, name }) => ({ name, report: roster.isAlive(id) ? roster.space(id)?.upkeep : undefined })),
  };
}

export function silentNodeText(name: string): string {
  return `${name} is not responding. Start it, or remove it`;
}

/** The trackers that have stored the current secret's lasting key unencrypted. */
export function exposingTrackers({ trackers }: NodeReports, { authority }: AccessFact): readonly string[] {
  return trackers
    .filter(({ report }) => report?.isSecretExposed && report.secretNumber === authority.number)
    .map(({ name }) => name);
}

/** Empty when the phase is finished. */
export function pendingSteps(
  { phase, generation }: Encryption,
  access: AccessFact,
  nodes: NodeReports,
): readonly string[] {
  if (phase === 'done') return [];
  if (phase === 'seeders' || phase === 'data')
    return nodes.seeders.flatMap(({ name, report }) => {
      if (report === undefined) return [silentNodeText(name)];
      if ((report.keyGeneration ?? 0) < generation) return [`${name} is switching to its new key`];
      return phase === 'data' && report.staleBytes !== 0
        ? [`${name} has ${sizeText(report.staleBytes ?? 0)} left to rewrite`]
        : [];
    });
  const trackers = nodes.trackers.flatMap(({ name, report }) => {
    if (report === undefined) return [silentNodeText(name)];
    if (report.problem !== undefined) return [`${name}: ${report.problem}`];
    return report.generation < generation || report.secretNumber !== access.authority.number
      ? [`${name} is encrypting its data`]
      : [];
  });
  if (phase !== 'secret' || trackers.length > 0) return trackers;
  if (exposingTrackers(nodes, access).length > 0) return ['The secret is being replaced'];
  return access.secret === 'saved' ? [] : ['The secret has changed. Save the new one, and confirm your copy'];
}

export async function encryptionStatusOf(
  seen: readonly SeenTracker[],
  deps: Parameters<typeof nodeReportsOf>[1],
): Promise<Pick<ClusterStatus, 'encryption'>> {
  const { rows } = metaMachine(deps.raft);
  const [encryption, access] = [rows.get(encryptionFact, 'only'), rows.get(accessFact, 'only')];
  if (encryption === undefined || access === undefined) return {};
  const { phase, coverage, origin } = encryption;
  const nodes = await nodeReportsOf(seen, deps);
  if (phase !== 'done')
    return {
      encryption: {
        state: coverage === 'all' ? 'rotating' : 'converting',
        phase,
        notes: pendingSteps(encryption, access, nodes),
      },
    };
  const notes = nodes.trackers.flatMap(({ name, report }) =>
    report?.problem === undefined ? [] : [`${name}: ${report.problem}`],
  );
  const exposing = exposingTrackers(nodes, access);
  if (exposing.length > 0)
    notes.push(`The secret was stored unencrypted on ${exposing.join(', ')}. To replace it: offshore encrypt rotate`);
  return { encryption: { state: origin === 'start' ? 'from-start' : 'converted', phase, notes } };
}
