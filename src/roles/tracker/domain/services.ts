// The addresses of the certificate authority, the DNS providers and the resolver. This is the only file that names the
// real ones. Tests replace all of them at once, and a node under the test runner never uses them.

import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { testSwitches } from '../../../platform/test-switches.ts';

export interface DomainServices {
  readonly acmeDirectory: string;
  readonly desecApi: string;
  readonly desecUpdate: string;
  /** It has no IPv6 address, so it always sees the router's IPv4 address. */
  readonly desecCheckIp: string;
  readonly duckDns: string;
  /** `IP:PORT`; undefined for the machine's resolver. */
  readonly resolver: string | undefined;
  readonly nameServerPort: number;
  readonly settleMs: number;
}

export function domainServices({
  domainMocks,
  isUnderTest,
}: Pick<typeof testSwitches, 'domainMocks' | 'isUnderTest'> = testSwitches): DomainServices {
  if (domainMocks === undefined && !isUnderTest)
    return {
      acmeDirectory: 'https://acme-v02.api.letsencrypt.org/directory',
      desecApi: 'https://desec.io',
      desecUpdate: 'https://update.dedyn.io',
      desecCheckIp: 'https://checkipv4.dedyn.io',
      duckDns: 'https://www.duckdns.org',
      resolver: undefined,
      nameServerPort: 53,
      settleMs: limits.acmeRecordSettleMs,
    };
  const [acmeDirectory, provider, resolver] = domainMocks?.split(',') ?? [];
  if (!acmeDirectory || !provider || !resolver)
    throw new OffshoreError('remote-refused', {}, { message: 'A test must mock the authority, the provider and DNS' });
  const providers = { desecApi: provider, desecUpdate: provider, desecCheckIp: provider, duckDns: provider };
  return { acmeDirectory, ...providers, resolver, nameServerPort: Number(resolver.split(':')[1]), settleMs: 0 };
}
