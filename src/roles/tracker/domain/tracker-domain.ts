// Assembles what a tracker does for the cluster's domain name: the leader's two duties, the routes, and the status.
// The duties are separate, so that an order that takes minutes does not delay a move of the name.

import type { Hono } from 'hono';
import { onAbort } from '../../../async/abort.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import type { DomainStatus } from '../../../model/domain.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import type { TrackerAccessDeps } from '../access/tracker-access.ts';
import { Vault } from '../access/vault.ts';
import type { Duty } from '../duties/duty.ts';
import type { WakeUps } from '../duties/wake-ups.ts';
import { GatewayFinder } from '../machines/gateway-finder.ts';
import { AddressDuty } from './address-duty.ts';
import { CertificateDuty } from './certificate-duty.ts';
import { domainStatusOf, mountDomainApi } from './domain-api.ts';
import { DomainStore } from './domain-store.ts';

export interface TrackerDomainDeps extends Omit<TrackerAccessDeps, 'recalls' | 'diskReady' | 'fail'> {
  readonly secretManager: SecretManager;
  readonly wakeUps: WakeUps;
}

export interface TrackerDomain {
  readonly duties: readonly Duty[];
  mount(app: Hono): void;
  /** Undefined also on a follower, and on a leader that is still fetching the secret. */
  status(): DomainStatus | undefined;
  /** Releases the held requests when the tracker stops. */
  stopOn(signal: AbortSignal): void;
}

export function createTrackerDomain(deps: TrackerDomainDeps): TrackerDomain {
  const store = new DomainStore({ ...deps, vault: new Vault({ secrets: deps.identity?.secrets }) });
  const addressDuty = new AddressDuty({ ...deps, store, finder: new GatewayFinder(deps) });
  let isStopping = false;
  const apiDeps = { ...deps, store, addressDuty, isStopping: () => isStopping };
  return {
    duties: [addressDuty, new CertificateDuty({ ...deps, store })],
    mount: (app) => mountDomainApi(app, apiDeps),
    status() {
      try {
        return deps.raft.leadership() && domainStatusOf(apiDeps);
      } catch (error) {
        ignoreOffshoreError(error);
        return undefined;
      }
    },
    stopOn(signal) {
      onAbort(signal, () => {
        isStopping = true;
        deps.wakeUps.recheck();
      });
    },
  };
}
