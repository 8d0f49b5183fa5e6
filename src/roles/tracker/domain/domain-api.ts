// Routes for the domain name: its settings and state, and the certificate that gateways and S3 roles present for it.
// Only those roles get the private key, and no caller gets the DNS token.

import { X509Certificate } from 'node:crypto';
import type { Context, Hono } from 'hono';
import { mustExist } from '../../../base/assert.ts';
import { toPem } from '../../../base/certificate-file.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { publicUrlOf } from '../../../config/core/address.ts';
import { domainNameOf, type DomainStatus } from '../../../model/domain.ts';
import {
  type DomainCertificateAnswer,
  domainCertificateRequest,
  type DomainSettings,
  setDomainRequest,
} from '../../../protocol/domain-api.ts';
import { chainForName } from '../../../security/device-authority.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import { settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { noGateway } from '../../../storage/meta/core/settings.ts';
import { answerJson, frameOf, knockOf, mount, readJson } from '../../http/exchange.ts';
import { type AccessRouteDeps, auditCommand, nowOf } from '../access/route-helpers.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import { isAboutToExpire, msUntilOrder } from '../core/renewal.ts';
import type { WakeUps } from '../duties/wake-ups.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { AddressDuty } from './address-duty.ts';
import { providerOf } from './dns-providers.ts';
import type { DomainChange, DomainStore } from './domain-store.ts';
import { domainServices } from './services.ts';

export interface DomainApiDeps extends AccessRouteDeps {
  readonly store: DomainStore;
  readonly addressDuty: AddressDuty;
  readonly secretManager: Pick<SecretManager, 'mustSecret' | 'deviceAuthority' | 'ensureDeviceAuthority'>;
  readonly wakeUps: WakeUps;
  readonly drawSecret: () => string;
  /** Whether the tracker is stopping. Held requests would delay that. */
  readonly isStopping: () => boolean;
}

export function mountDomainApi(app: Hono, deps: DomainApiDeps): void {
  const { raft, store, wakeUps } = deps;
  mount(app, 'domain', async (c) => {
    mustLead(raft);
    return answerJson(c, { domain: domainStatusOf(deps) });
  });
  mount(app, 'setDomain', async (c, signal) => {
    const { domain } = await readJson(c, setDomainRequest, limits.jsonBodyBytesMax, signal);
    mustLead(raft);
    if (metaMachine(raft).level() < 6)
      throw new OffshoreError(
        'version-unsupported',
        { hint: 'Upgrade all nodes, then run: offshore config set format-level 6' },
        { message: 'A domain requires format level 6' },
      );
    if (domain !== undefined) await mustBeUsable(c, domain, signal);
    await auditCommand(
      c,
      deps,
      domain ? `domain set ${domain.name}${domain.isPublic ? ' --public' : ''}` : 'domain remove',
      signal,
    );
    await store.write(() => (domain === undefined ? removal(store) : replacement(domain, deps)), signal);
    return answerJson(c, {});
  });
  mount(app, 'domainCertificate', async (c, signal) => {
    const { known } = await readJson(c, domainCertificateRequest, limits.jsonBodyBytesMax, signal);
    mustLead(raft);
    // Otherwise the first certificate, whose fingerprint `serve` prints, would be replaced at once.
    await deps.secretManager.ensureDeviceAuthority(signal).catch(ignoreOffshoreError);
    const answer = certificateFor(c, known, deps);
    if (answer.version !== known) return answerJson(c, answer);
    const changes = (): number => wakeUps.countOf([vaultTable, settingsFact, accessFact]);
    const before = changes();
    const isOver = (): boolean => deps.isStopping() || raft.leadership() === undefined || changes() !== before;
    await wakeUps.sleep(limits.certificateHoldMs, isOver, signal);
    // The caller must ask again, so that a node that was removed meanwhile gets no new key.
    return answerJson(c, answer);
  });
}

/** Only the leader knows it. */
export function domainStatusOf(deps: DomainApiDeps): DomainStatus | undefined {
  const { store, raft, addressDuty } = deps;
  const [term, settings, url] = [
    mustExist(raft.leadership(), 'the caller leads').term,
    store.read('domain'),
    store.gatewaySetting,
  ];
  const mandate = store.mandate(term);
  if (mandate === undefined) {
    if (settings === undefined && !store.isDiscarded) return undefined;
    const name = settings?.name ?? domainNameOf(url) ?? 'NAME';
    const cause = settings
      ? 'This cluster was restored, and leaves the name to the original. To take it over'
      : 'The DNS token was discarded with the stolen secret. Revoke it at the provider, create a new one, and';
    const problem = `${cause} run: offshore domain set ${name}${settings?.isPublic ? ' --public' : ''}`;
    return { name, state: 'paused', isPublic: settings?.isPublic ?? false, needsAttention: true, problem };
  }
  const { name, isPublic } = mandate.settings;
  const [record, orders, stored] = [
    store.read('domain address'),
    store.read('domain orders'),
    store.read('domain certificate'),
  ];
  const [certificate, now] = [stored?.name === name ? stored : undefined, nowOf(deps)];
  const isExpiring = certificate !== undefined && isAboutToExpire(certificate, now);
  const waitMs =
    orders && (certificate === undefined || isExpiring) ? msUntilOrder(undefined, { ...orders, failures: 0 }, now) : 0;
  // The last order may still be under way.
  const isWaiting = waitMs > 0 && orders?.failures === 0;
  const failure =
    record?.problem ??
    orders?.problem ??
    (isWaiting
      ? `The limit of ${limits.acmeOrdersPerHourMax} orders an hour is reached. The next one follows in ${Math.ceil(waitMs / 60_000)} min`
      : undefined) ??
    (isExpiring ? 'The certificate has not been renewed yet' : undefined);
  const isUnresolved = addressDuty.isUnresolved(mandate);
  const problem = failure ?? (isUnresolved ? unresolvedText(name) : undefined);
  return {
    name,
    state: failure ? 'failing' : isUnresolved ? 'unresolved' : record?.isLinked ? 'ok' : 'pending',
    isPublic,
    needsAttention: failure !== undefined && (record?.problem !== undefined || certificate === undefined || isExpiring),
    ...(record?.address !== undefined && { address: record.address }),
    ...(domainNameOf(url) === name && { url }),
    ...(certificate && { expiresMs: certificate.expiresMs }),
    ...(problem !== undefined && { problem }),
  };
}

function unresolvedText(name: string): string {
  return `The name does not resolve to this address on your network. If that lasts for minutes while the internet works, the router blocks it: add ${name} to the exceptions of its DNS rebind protection`;
}

async function mustBeUsable(c: Context, settings: DomainSettings, signal: AbortSignal): Promise<void> {
  if (!frameOf(c).gate.isClosed())
    throw new OffshoreError(
      'unsafe-change',
      { hint: 'Close it first: offshore secure' },
      { message: 'An open cluster cannot have a domain' },
    );
  // Deleting the challenge proves that the token may change this name.
  await providerOf(settings, domainServices())
    .setChallenge(undefined, signal)
    .catch((cause: unknown) => {
      // The client would repeat a request that fails with any code that allows it.
      if (!isOffshoreError(cause) || signal.aborted) throw cause;
      throw new OffshoreError('remote-refused', cause.details, { cause, message: cause.message });
    });
}

/** It ends the backoff, because the cause may have been mended, but not the limit on orders. */
function replacement(settings: DomainSettings, { store, drawSecret }: DomainApiDeps): DomainChange {
  const orders = store.read('domain orders');
  return {
    entries: {
      domain: { ...settings, id: drawSecret(), restores: store.restores },
      'domain address': undefined,
      'domain orders': orders && { ...orders, failures: 0, problem: undefined },
    },
  };
}

function removal(store: DomainStore): DomainChange {
  const [linked, [gateway]] = [domainNameOf(store.gatewaySetting), store.gateways];
  const names = store.isDiscarded ? [linked] : [store.read('domain')?.name, store.read('domain certificate')?.name];
  const url = gateway
    ? publicUrlOf({ host: gateway.hostname.replace(/[[\]]/g, ''), port: Number(gateway.port) }, {})
    : noGateway;
  return {
    entries: { domain: undefined, 'domain address': undefined, 'domain certificate': undefined },
    gateway: linked !== undefined && names.includes(linked) ? url : undefined,
  };
}

/**
 * Without a domain, the cluster's own authority certifies the host of the `gateway` setting. A node cannot choose that
 * name, as it can choose its URL, except the very first gateway.
 */
function certificateFor(c: Context, known: string, { store, secretManager }: DomainApiDeps): DomainCertificateAnswer {
  const trusted = store.read('domain certificate');
  if (trusted !== undefined) {
    const { name, chain, key, issuedAge } = trusted;
    const version = `trusted ${name} ${issuedAge} ${trusted.expiresMs}`;
    return version === known ? { version } : { version, certificate: { name, chain, key } };
  }
  // After a theft, the copies serve browsers until the domain is set again.
  if (known.startsWith('trusted ') && (store.isDiscarded || store.read('domain') !== undefined))
    return { version: known };
  const [name, [leaf]] = [domainNameOf(store.gatewaySetting), knockOf(c).connection.certificate?.chain ?? []];
  if (name === undefined || leaf === undefined) return { version: '' };
  const [secret, peer] = [secretManager.mustSecret(), mustExist(frameOf(c).caller.peer, 'only nodes may call it')];
  const devices = secretManager.deviceAuthority();
  const version = `own ${name} ${secret.authority.key} ${peer.key} ${devices?.number}`;
  if (version === known) return { version };
  const issued = secret.issue(
    { role: peer.role, name: peer.name, hostName: name },
    new X509Certificate(leaf).publicKey,
  );
  return {
    version,
    certificate: { name, chain: toPem(issued) + (devices ? chainForName(devices, secret, name) : '') },
  };
}
