// Duty of the leader: orders the certificate of the domain name, and renews it. An order is committed to the log
// before it is placed, so that the limit on orders holds across leaders.

import { X509Certificate } from 'node:crypto';
import { sleep } from '../../../async/sleep.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import { type AccessRouteDeps, nowOf } from '../access/route-helpers.ts';
import { msUntilOrder } from '../core/renewal.ts';
import type { Duty } from '../duties/duty.ts';
import { generatePrivateKey, orderCertificate } from './acme.ts';
import { isChallengeVisible } from './dns-lookups.ts';
import { providerOf } from './dns-providers.ts';
import type { DomainStore, Mandate } from './domain-store.ts';
import { domainServices } from './services.ts';

export interface CertificateDutyDeps extends AccessRouteDeps {
  readonly store: DomainStore;
  readonly log: Logger;
}

export class CertificateDuty implements Duty {
  readonly name = 'certificate';
  readonly restMs = limits.domainPollMs;
  readonly wokenBy = [vaultTable];
  readonly #deps: CertificateDutyDeps;

  constructor(deps: CertificateDutyDeps) {
    this.#deps = deps;
  }

  async round({ term }: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { store, log } = this.#deps;
    const mandate = store.mandate(term);
    if (mandate === undefined) return undefined;
    const { name } = mandate.settings;
    const current = store.read('domain certificate');
    const before = store.read('domain orders') ?? { accountKey: generatePrivateKey(), ages: [], failures: 0 };
    if (before.failures > 0 && before.problem === undefined) {
      const problem = 'The order was interrupted, because the leader changed. It will be repeated';
      await store.writeUnder(mandate, { entries: { 'domain orders': { ...before, problem } } }, signal);
      log.warn('domain.failed', { name, reason: problem });
      return 0;
    }
    const waitMs = msUntilOrder(current?.name === name ? current : undefined, before, nowOf(this.#deps));
    if (waitMs > 0) return waitMs;

    const ages = [...before.ages, nowOf(this.#deps).age].slice(-limits.acmeOrdersPerHourMax);
    const orders = { ...before, ages, failures: before.failures + 1 };
    await store.writeUnder(mandate, { entries: { 'domain orders': orders } }, signal);
    const result = await this.#order(mandate, orders.accountKey, signal).catch((error: unknown) =>
      store.problemOf(error, mandate, signal),
    );
    if (typeof result === 'string') {
      await store.writeUnder(mandate, { entries: { 'domain orders': { ...orders, problem: result } } }, signal);
      return 0;
    }

    const [{ validFrom, validTo }, now] = [new X509Certificate(result.chain), nowOf(this.#deps)];
    const validity = { fromMs: Date.parse(validFrom), expiresMs: Date.parse(validTo), issuedAge: now.age };
    // With a clock that is ahead, every certificate seems old. Backing off spares the authority's weekly limit.
    const outcome =
      msUntilOrder(validity, { ages: [], failures: 0 }, now) === 0
        ? { problem: "The new certificate is already due for renewal. Check the machines' clocks" }
        : { problem: undefined, failures: 0 };
    const entries = {
      'domain certificate': { name, ...result, ...validity },
      'domain orders': { ...orders, ...outcome },
    };
    await store.writeUnder(mandate, { entries }, signal);
    log.info('domain.issued', { name, expires: new Date(validity.expiresMs).toISOString() });
    return 0;
  }

  async #order(mandate: Mandate, accountKey: string, signal: AbortSignal): ReturnType<typeof orderCertificate> {
    const { store, clock } = this.#deps;
    const [{ name }, services] = [mandate.settings, domainServices()];
    const provider = providerOf(mandate.settings, services);
    const pause = async (ms: number = limits.domainPollMs): Promise<void> => {
      await sleep(ms, clock, signal);
      store.mustHold(mandate);
    };
    const publish = async (value: string): Promise<void> => {
      store.mustHold(mandate);
      await provider.setChallenge(value, signal);
      const endMs = clock.monotonicMs() + limits.acmeRecordWaitMs;
      // Some networks block queries to other name servers, so a record that stays invisible is no reason to give up.
      while (clock.monotonicMs() < endMs && !(await isChallengeVisible({ name, value }, services))) await pause();
      await pause(services.settleMs);
    };
    const directory = services.acmeDirectory;
    const issued = await orderCertificate({ directory, name, accountKey }, { publish, pause }, signal);
    store.mustHold(mandate);
    // A record that is left behind does no harm, and the next order replaces it.
    await provider.setChallenge(undefined, signal).catch(ignoreOffshoreError);
    return issued;
  }
}
