// Everything outside the home that a domain needs: Debian's Pebble as the certificate authority, and the mock DNS
// providers. Nodes that get `variables` use these and nothing else (src/roles/tracker/domain/services.ts).

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { toPem } from '../../src/base/certificate-file.ts';
import { curve, issueCertificate } from '../../src/security/certificate.ts';
import { pause } from '../cluster/live-cluster.ts';
import { freePorts } from '../support/free-ports.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';
import { MockProviders } from './mock-providers.ts';

export interface MockInternetOptions {
  /** Where the servers listen: loopback, or an address in a network namespace of the test. */
  readonly address?: string;
  /** 53 makes the DNS server usable in a resolv.conf. */
  readonly dnsPort?: number;
  /** The lifetime of certificates. */
  readonly seconds?: number;
}

export class MockInternet {
  readonly providers: MockProviders;
  /** For the environment of every tracker. */
  readonly variables: Readonly<Record<string, string>>;
  /** The root of the certificates that Pebble issues, in PEM. */
  root = '';
  /** What Pebble has printed. */
  log = '';
  readonly #folder: string;
  readonly #pebble: ChildProcess;

  static async start({
    address = '127.0.0.1',
    dnsPort,
    seconds = 90 * 86_400,
  }: MockInternetOptions = {}): Promise<MockInternet> {
    const [folder, port] = [await makeTempFolder(), await freePorts(2)];
    const ca = writeServerCertificate(folder, address);
    const pebble = {
      listenAddress: `${address}:${port}`,
      managementListenAddress: `${address}:${port + 1}`,
      certificate: `${folder}/server.pem`,
      privateKey: `${folder}/server.key`,
      certificateValidityPeriod: seconds,
    };
    writeFileSync(`${folder}/pebble.json`, JSON.stringify({ pebble }));
    const internet = new MockInternet(folder, pebble.listenAddress, await new MockProviders().listen(address, dnsPort));
    while (internet.root === '') {
      if (internet.#pebble.exitCode !== null) {
        await internet.close();
        throw new Error(`pebble exited: ${internet.log}`);
      }
      await pause(100);
      internet.root = await once(
        get(`https://${pebble.managementListenAddress}/roots/0`, { ca, agent: false }),
        'response',
      ).then(
        ([response]) => text(response),
        () => '',
      );
    }
    writeFileSync(internet.rootFile, internet.root);
    return internet;
  }

  private constructor(folder: string, listenAddress: string, providers: MockProviders) {
    this.providers = providers;
    this.#folder = folder;
    this.variables = {
      TEST_OFFSHORE_DOMAIN_MOCKS: `https://${listenAddress}/dir,${providers.url},${providers.dns}`,
      NODE_EXTRA_CA_CERTS: `${folder}/server-ca.pem`,
    };
    // Every order has to pass its own challenge.
    const settings = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '30', PEBBLE_AUTHZREUSE: '0' };
    this.#pebble = spawn('pebble', ['-strict', '-config', `${folder}/pebble.json`, '-dnsserver', providers.dns], {
      env: { PATH: process.env['PATH'], ...settings },
    });
    for (const stream of [this.#pebble.stdout, this.#pebble.stderr])
      stream?.on('data', (part: Buffer) => (this.log += part.toString()));
  }

  get rootFile(): string {
    return `${this.#folder}/root.pem`;
  }

  /** Of Pebble's own HTTPS. */
  get serverFiles(): { readonly chain: string; readonly key: string } {
    return { chain: `${this.#folder}/server.pem`, key: `${this.#folder}/server.key` };
  }

  /** As Pebble has counted them. */
  get orders(): number {
    return this.log.match(/Added order /g)?.length ?? 0;
  }

  /** Creates a home directory whose Chromium trusts `root`. Requires `certutil`, from libnss3-tools. */
  browserHome(): string {
    const home = `${this.#folder}/browser`;
    mkdirSync(`${home}/.pki/nssdb`, { recursive: true });
    const certutil = (...args: string[]): Buffer => execFileSync('certutil', ['-d', `sql:${home}/.pki/nssdb`, ...args]);
    certutil('-N', '--empty-password');
    certutil('-A', '-n', 'pebble', '-t', 'C,,', '-i', this.rootFile);
    return home;
  }

  async close(): Promise<void> {
    this.providers.close();
    if (this.#pebble.kill('SIGKILL')) await once(this.#pebble, 'close');
    await removeTempFolder(this.#folder);
  }
}

/** For Pebble's own HTTPS. Returns the certificate of its issuer. */
function writeServerCertificate(folder: string, address: string): string {
  const newKeys = () => generateKeyPairSync('ec', { namedCurve: curve });
  const [authority, server] = [newKeys(), newKeys()];
  const issuer = { subject: { role: 'authority', name: 'pebble' }, privateKey: authority.privateKey } as const;
  const ca = toPem(issueCertificate(issuer.subject, authority.publicKey, issuer));
  const subject = { role: 'gateway', name: 'pebble', address } as const;
  writeFileSync(`${folder}/server-ca.pem`, ca);
  writeFileSync(`${folder}/server.pem`, toPem(issueCertificate(subject, server.publicKey, issuer)));
  writeFileSync(`${folder}/server.key`, server.privateKey.export({ type: 'pkcs8', format: 'pem' }));
  return ca;
}
