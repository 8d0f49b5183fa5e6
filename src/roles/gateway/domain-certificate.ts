// The certificate that a gateway or an S3 role presents to clients that request the cluster's name. It comes from the
// leader, and a copy is kept for starts without one. Clients that request any other name, or none, see no change.

import { createSecureContext, type SecureContext, type TlsOptions } from 'node:tls';
import * as v from 'valibot';
import { sleep } from '../../async/sleep.ts';
import { ignoreOffshoreError, isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { errorFields } from '../../observe/log.ts';
import { readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import type { ServerTls, TlsClient } from '../../platform/tls/shared-port.ts';
import { type DomainCertificateAnswer, domainCertificateAnswer } from '../../protocol/domain-api.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { allowClusterName } from '../http/host-names.ts';
import type { RoleDeps } from '../role.ts';

export interface DomainCertificateDeps extends RoleDeps {
  readonly access: NodeAccess;
  /** From `--certificate`. */
  readonly custom: ServerTls | undefined;
}

const noCertificate: DomainCertificateAnswer = { version: '' };

/** A damaged copy counts as none: the leader sends another. */
export function readSavedCertificate(directory: string): DomainCertificateAnswer {
  try {
    return v.parse(domainCertificateAnswer, JSON.parse(readPrivate(`${directory}/domain.json`) ?? ''));
  } catch {
    return noCertificate;
  }
}

export class DomainCertificate implements ServerTls {
  readonly #directory: string;
  readonly #deps: DomainCertificateDeps;
  readonly #trackers: TrackerClient;
  readonly #closing = new AbortController();
  #version = '';
  #named: { readonly name: string; readonly context: SecureContext } | undefined;
  /** Each new object costs a new TLS server. */
  readonly #withName = new WeakMap<TlsOptions, TlsOptions>();

  constructor(
    { data = '', trackers }: { readonly data?: string | undefined; readonly trackers: readonly string[] },
    deps: DomainCertificateDeps,
  ) {
    this.#directory = data;
    this.#deps = deps;
    this.#trackers = new TrackerClient(
      { trackers, timeoutMs: limits.certificateHoldMs + limits.requestTimeoutMs },
      { ...deps, send: deps.access.dialer.send, identity: new ClusterIdentity() },
    );
    this.#use(readSavedCertificate(data));
  }

  isClosed(): boolean {
    return this.#deps.access.isClosed();
  }

  options(client: TlsClient): TlsOptions {
    const usual = (this.#deps.custom ?? this.#deps.access.identity.serverTls).options(client);
    if (client === 'own' || this.#named === undefined) return usual;
    const options = this.#withName.get(usual) ?? {
      ...usual,
      SNICallback: (name, done) => {
        if (name.toLowerCase() === this.#named?.name) done(null, this.#named.context);
        else if (usual.SNICallback === undefined) done(null, undefined);
        else usual.SNICallback(name, done);
      },
    };
    this.#withName.set(usual, options);
    return options;
  }

  /** Fetches each new certificate, from when the node has joined until `close`. Rejects only for a bug. */
  async follow(joined: Promise<void>): Promise<void> {
    const [{ signal }, { clock }] = [this.#closing, this.#deps];
    await joined.catch(() => this.close());
    while (!signal.aborted) {
      let pauseMs: number = limits.certificatePauseMs;
      try {
        const [request, holdMs] = [{ known: this.#version }, limits.certificateHoldMs];
        const answer = await this.#trackers.ask('domainCertificate', request, domainCertificateAnswer, signal, holdMs);
        if (answer.version !== request.known) {
          if (this.#use(answer)) this.#save(answer);
          else pauseMs = limits.passRenewMs;
        }
      } catch (error) {
        if (signal.aborted) return;
        ignoreOffshoreError(error);
        const isLeaderOld = isOffshoreError(error, 'no-such-route');
        pauseMs = isLeaderOld ? limits.passRenewMs : limits.certificateRetryMs;
      }
      await sleep(pauseMs, clock, signal).catch(() => undefined);
    }
  }

  close(): void {
    this.#closing.abort();
  }

  /** False if OpenSSL refuses it. */
  #use({ version, certificate }: DomainCertificateAnswer): boolean {
    const { access, custom, log } = this.#deps;
    // The owner's certificate is better than one from the cluster's own authority.
    const isServed = certificate !== undefined && (certificate.key !== undefined || custom === undefined);
    const key = certificate?.key ?? access.identity.serverTls.options('other').key;
    try {
      this.#named = isServed
        ? { name: certificate.name, context: createSecureContext({ cert: certificate.chain, key, ca: [] }) }
        : undefined;
    } catch (error) {
      log.warn('gateway.certificate-unread', errorFields(error));
      return false;
    }
    this.#version = version;
    allowClusterName(certificate?.key === undefined ? undefined : certificate.name);
    return true;
  }

  /** A full disk must not stop the node. */
  #save(answer: DomainCertificateAnswer): void {
    const path = `${this.#directory}/domain.json`;
    try {
      if (answer.certificate === undefined) removePrivate(path);
      else writePrivate(path, `${JSON.stringify(answer)}\n`);
    } catch (error) {
      this.#deps.log.warn('access.not-saved', errorFields(error));
    }
  }
}
