// Duty of the leader: advances a conversion or rotation when all nodes have finished a phase, replaces an exposed secret,
// and drops retired lasting keys that no seeder needs.

import { limits } from '../../../base/limits.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import {
  type EncryptionChange,
  encryptionFact,
  retiredKeysFact,
} from '../../../storage/meta/core/encryption/records.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import type { Duty } from '../duties/duty.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { metaMachine } from '../tracker-raft.ts';
import { seeTrackers, type TrackerViewDeps } from '../tracker-view.ts';
import { exposingTrackers, nodeReportsOf, pendingSteps } from './progress.ts';

export interface EncryptionDeps extends TrackerViewDeps {
  readonly proposer: Pick<Proposer, 'one'>;
  readonly roster: Roster;
  readonly secretManager: Pick<SecretManager, 'mustSecret' | 'renew'>;
}

export class EncryptionDuty implements Duty {
  readonly name = 'encrypt';
  readonly restMs = limits.diskKeyRetryMs;
  readonly wokenBy = [accessFact];
  readonly #deps: EncryptionDeps;

  constructor(deps: EncryptionDeps) {
    this.#deps = deps;
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, roster, proposer, secretManager } = this.#deps;
    const { rows } = metaMachine(raft);
    const [encryption, access] = [rows.get(encryptionFact, 'only'), rows.get(accessFact, 'only')];
    const isRunning = encryption !== undefined && encryption.phase !== 'done';
    const hasRetiredKeys = rows.get(retiredKeysFact, 'only') !== undefined;
    if (access === undefined || !(isRunning || hasRetiredKeys)) return undefined;
    roster.enter(leadership);
    const nodes = await nodeReportsOf(isRunning ? await seeTrackers(this.#deps, signal) : [], this.#deps);
    const propose = (change: EncryptionChange) => proposer.one({ kind: 'encryption', change }, signal, 'frees');
    const secretNumber = access.authority.number;
    // A seeder that reports no key yet may be about to save one, wrapped with the old lasting key.
    if (hasRetiredKeys && nodes.seeders.every(({ report }) => report?.wrappedWith === secretNumber))
      await propose({ kind: 'drop-retired-keys', secretNumber });
    if (!isRunning) return encryption === undefined ? undefined : limits.diskKeyRetryMsMax;
    if (encryption.phase === 'secret' && exposingTrackers(nodes, access).length > 0)
      await secretManager.renew(secretNumber, signal);
    else if (pendingSteps(encryption, access, nodes).length === 0)
      await propose({ kind: 'advance', generation: encryption.generation, from: encryption.phase });
    return 2 * this.restMs;
  }
}
