// The certificate that a gateway presents to browsers: supplied by the owner, and reloaded when its files change.
// OFFSHORE's own programs get the node certificate. So do other clients that request the host name `offshore`, unless
// the owner's certificate covers that name.

import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { createSecureContext, type TlsOptions } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import type { ServerTls, TlsClient } from '../../platform/tls/shared-port.ts';
import { serverName } from '../../security/certificate.ts';
import type { NodeIdentity } from '../access/node-identity.ts';
import { type CertificateFiles, readCertificateFiles } from './certificate-files.ts';

export class CustomCertificate implements ServerTls {
  readonly #files: CertificateFiles;
  readonly #deps: { readonly identity: NodeIdentity | undefined; readonly clock: Clock; readonly log: Logger };
  #loaded: { readonly version: string; readonly options: TlsOptions };
  #checkedMs: number;

  /** Throws `bad-option` for files that cannot be used. */
  constructor(
    files: CertificateFiles,
    deps: { readonly identity: NodeIdentity | undefined; readonly clock: Clock; readonly log: Logger },
  ) {
    this.#files = files;
    this.#deps = deps;
    this.#checkedMs = deps.clock.monotonicMs();
    try {
      this.#loaded = this.#readFiles(this.#version());
    } catch (cause) {
      throw new OffshoreError(
        'bad-option',
        { option: '--certificate' },
        { cause, message: `--certificate and --certificate-key cannot be used: ${messageOf(cause)}` },
      );
    }
  }

  isClosed(): boolean {
    return this.#deps.identity?.isClosed === true;
  }

  options(client: TlsClient): TlsOptions {
    if (client === 'own' && this.#deps.identity !== undefined) return this.#deps.identity.serverTls.options(client);
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - this.#checkedMs < limits.certificateCheckMs) return this.#loaded.options;
    this.#checkedMs = nowMs;
    try {
      const version = this.#version();
      if (version !== this.#loaded.version) this.#loaded = this.#readFiles(version);
    } catch (error) {
      this.#deps.log.warn('gateway.certificate-unread', errorFields(error));
    }
    return this.#loaded.options;
  }

  #version(): string {
    return [this.#files.chain, this.#files.key]
      .map((path) => statSync(path))
      .map(({ ino, mtimeMs, size }) => `${ino} ${mtimeMs} ${size}`)
      .join();
  }

  #readFiles(version: string): { readonly version: string; readonly options: TlsOptions } {
    const tlsOptions = {
      ...readCertificateFiles(this.#files),
      ca: [],
      minVersion: 'TLSv1.2' as const,
    };
    // Throws if OpenSSL would refuse to serve the certificate, for example because the key is too short.
    createSecureContext(tlsOptions);
    if (new X509Certificate(tlsOptions.cert).checkHost(serverName) !== undefined)
      return { version, options: tlsOptions };
    const SNICallback: TlsOptions['SNICallback'] = (name, done) =>
      done(null, name === serverName ? this.#deps.identity?.context() : undefined);
    return { version, options: { ...tlsOptions, SNICallback } };
  }
}
