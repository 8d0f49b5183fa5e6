// The domain's entries in the vault. They hold all that a new leader needs to continue. Work that began under earlier
// settings, or under an earlier leader, cannot change them.

import { Mutex } from '../../../async/mutex.ts';
import { AssertionError } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { Logger } from '../../../observe/log.ts';
import { reasonOf } from '../../../platform/outbound/connection-error.ts';
import type { DomainSettings } from '../../../protocol/domain-api.ts';
import { nodesFact } from '../../../storage/meta/core/access/records.ts';
import { vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import { lostFact, settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { noGateway } from '../../../storage/meta/core/settings.ts';
import { proposeAccessChanges } from '../access/route-helpers.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import type { Vault } from '../access/vault.ts';
import type { OrderHistory, Validity } from '../core/renewal.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';

export interface StoredSettings extends DomainSettings {
  /** Differs each time the domain is set. */
  readonly id: string;
  /** How often the cluster had been restored by then. */
  readonly restores: number;
}

interface Entries {
  readonly domain: StoredSettings;
  /** It may be for the previous name, which keeps working until the new one has a certificate. */
  readonly 'domain certificate': Validity & { readonly name: string; readonly chain: string; readonly key: string };
  /** It outlasts `domain remove`, and with it the limit on orders. */
  readonly 'domain orders': OrderHistory & { readonly accountKey: string; readonly problem?: string | undefined };
  /** `isLinked`: the `gateway` setting was changed to the name. That happens once, so that root can overrule it. */
  readonly 'domain address': {
    readonly address?: string;
    readonly isLinked?: true;
    readonly problem?: string | undefined;
  };
}

export interface DomainChange {
  /** An undefined value removes the entry. */
  readonly entries: { readonly [Name in keyof Entries]?: Entries[Name] | undefined };
  /** A new value for the `gateway` setting. */
  readonly gateway?: string | undefined;
}

/** The settings and the term under which a duty began its round. */
export interface Mandate {
  readonly settings: StoredSettings;
  readonly term: number;
}

export interface DomainStoreDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'propose'>;
  readonly vault: Vault;
  readonly secretManager: Pick<SecretManager, 'secretChange'>;
  readonly log: Logger;
}

export class DomainStore {
  readonly #deps: DomainStoreDeps;
  readonly #mutex = new Mutex({ waitersMax: limits.changeWaitersMax });

  constructor(deps: DomainStoreDeps) {
    this.#deps = deps;
  }

  read<Name extends keyof Entries>(name: Name): Entries[Name] | undefined {
    return this.#deps.vault.read<Entries[Name]>(this.#rows, name);
  }

  /** Whether `secret rotate --stolen` has made the settings unreadable. */
  get isDiscarded(): boolean {
    return this.#rows.get(vaultTable, 'domain') !== undefined && this.read('domain') === undefined;
  }

  /** A recovery also records a lost range, followed by an empty one. */
  get restores(): number {
    return (this.#rows.get(lostFact, 'only') ?? []).reduce((sum, { from, to }) => sum + (from === to ? -1 : 1), 0);
  }

  get gatewaySetting(): string {
    return this.#rows.get(settingsFact, 'only')?.gateway ?? noGateway;
  }

  get gateways(): readonly URL[] {
    return (this.#rows.get(nodesFact, 'only') ?? []).flatMap(({ role, state, url }) =>
      role === 'gateway' && state !== 'removed' && URL.canParse(url) ? [new URL(url)] : [],
    );
  }

  /** A restored cluster has none: it may be a trial, which must not take the name from the original. */
  mandate(term: number): Mandate | undefined {
    const settings = this.read('domain');
    return settings?.restores === this.restores ? { settings, term } : undefined;
  }

  /** Throws `not-leader`, which ends the round of a duty silently. */
  mustHold({ settings, term }: Mandate): void {
    if (this.#deps.raft.leadership()?.term !== term || this.read('domain')?.id !== settings.id)
      throw new OffshoreError('not-leader');
  }

  /** Logs the failure of an outside service, and returns its text. Throws if the round was only interrupted. */
  problemOf(error: unknown, mandate: Mandate, signal: AbortSignal): string {
    if (error instanceof AssertionError || signal.aborted) throw error;
    this.mustHold(mandate);
    const reason = reasonOf(error);
    this.#deps.log.warn('domain.failed', { name: mandate.settings.name, reason });
    return reason;
  }

  /** Commits one log entry. `change` runs after all earlier changes have been applied. */
  write(change: () => DomainChange, signal: AbortSignal): Promise<void> {
    const { proposer, secretManager } = this.#deps;
    return this.#mutex.run(signal, async () => {
      const { entries, gateway: value } = change();
      const changes = await Promise.all(
        Object.entries(entries).map(([name, entry]) =>
          secretManager.secretChange(name as keyof Entries, entry, signal),
        ),
      );
      const along = value === undefined ? [] : [{ kind: 'set-config', setting: { name: 'gateway', value } } as const];
      await proposeAccessChanges(proposer, { by: undefined, changes, along }, signal);
    });
  }

  writeUnder(mandate: Mandate, change: DomainChange, signal: AbortSignal): Promise<void> {
    return this.write(() => {
      this.mustHold(mandate);
      return change;
    }, signal);
  }

  get #rows(): Rows {
    return metaMachine(this.#deps.raft).rows;
  }
}
