// The credentials of a closed simulated cluster: its secret, the node keys, and the root key for clients. Trackers run
// their production authentication and authorization code. TLS is not simulated: each request carries the certificate
// that a handshake would have verified. Seeders do not require tickets.

import { createECDH, createHash, createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { Logger } from '../../src/observe/log.ts';
import { writePrivate } from '../../src/platform/private-files.ts';
import type { ConnectionInfo } from '../../src/platform/tls/shared-port.ts';
import { type JoinRequest, joinAnswer } from '../../src/protocol/access-api.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { openTrackerIdentity, type TrackerIdentity } from '../../src/roles/tracker/access/tracker-identity.ts';
import type { TrackerClient } from '../../src/rpc/tracker-client.ts';
import { curve, pointOf } from '../../src/security/certificate.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { toBearer } from '../../src/security/key-pair.ts';
import type { PeerCertificate } from '../../src/security/peers.ts';
import type { NodeName } from '../../src/base/ids.ts';
import type { SimProcess } from './process.ts';

const retryDelayMs = 500;

export class SimCredentials implements Disposable {
  readonly disks: 'plain' | 'encrypted';
  readonly #seed: number;
  readonly #secret: ClusterSecret;
  readonly #bearer: string;
  /** Trackers store their keys in real files, which are exempt from fault injection. */
  readonly #directory = mkdtempSync(join(tmpdir(), 'offshore-sim-'));
  /** Keyed by node name. */
  readonly #certificates = new Map<string, PeerCertificate>();
  readonly #joined = new Set<string>();

  constructor(seed: number, disks: SimCredentials['disks'] = 'plain') {
    this.disks = disks;
    this.#seed = seed;
    this.#secret = new ClusterSecret(1, this.#derive('secret').toString('hex'));
    this.#bearer = toBearer(this.#secret.firstKey());
  }

  get authorityKey(): string {
    return this.#secret.authority.key;
  }

  /** The credentials that a process presents. Any process that is not a node authenticates as root. */
  presentedBy(name: string): { readonly connection: ConnectionInfo; readonly headers: Record<string, string> } {
    const certificate = this.#certificates.get(name);
    const connection = { protocol: 'tls', certificate, address: name, prove: () => undefined } as const;
    return { connection, headers: certificate === undefined ? { [headerNames.key]: this.#bearer } : {} };
  }

  /** Called each time one of the initial trackers starts. */
  trackerIdentity(name: string, log: Logger): TrackerIdentity {
    const data = join(this.#directory, name);
    if (!this.#certificates.has(name)) {
      writePrivate(`${data}/secrets/1`, this.#secret.reveal());
      writePrivate(`${data}/node.key`, String(this.#privateKey(name).export({ type: 'pkcs8', format: 'pem' })));
    }
    const identity = mustExist(
      openTrackerIdentity({ data, id: name as NodeName, start: 'found' }, { log }),
      'the tracker must have a secret',
    );
    // Encryption would replace an exposed secret with a random one, and the run could not be repeated.
    Object.defineProperty(identity.secrets, 'exposed', { value: undefined });
    const { raw } = new X509Certificate(String(identity.node.serverTls.options('own').cert));
    this.#certificates.set(name, { point: pointOf(identity.node.publicKey), chain: [raw] });
    return identity;
  }

  /** Called each time a seeder starts. A new disk gets a new key. Resolves once the key is registered. */
  async join(node: Omit<JoinRequest, 'role'>, process: SimProcess, trackers: () => TrackerClient): Promise<void> {
    const disk = `${node.name} ${node.incarnation}`;
    this.#certificates.set(node.name, { point: pointOf(createPublicKey(this.#privateKey(disk))), chain: [] });
    const request = {
      ...node,
      role: 'seeder',
      token: this.#secret.invite({ role: 'seeder', name: node.name }),
    } as const;
    while (!this.#joined.has(disk)) {
      try {
        await trackers().ask('joinNode', request, joinAnswer, new AbortController().signal);
        this.#joined.add(disk);
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        await process.wait('backoff', retryDelayMs);
      }
    }
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true });
  }

  /** Derives key material from the seed, so that runs are reproducible. */
  #derive(purpose: string): Buffer {
    return createHash('sha256').update(`${this.#seed} ${purpose}`).digest();
  }

  #privateKey(purpose: string) {
    const [pair, d] = [createECDH(curve), this.#derive(purpose)];
    pair.setPrivateKey(d);
    const point = pair.getPublicKey();
    const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)];
    return createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', d: d.toString('base64url'), x, y } });
  }
}
