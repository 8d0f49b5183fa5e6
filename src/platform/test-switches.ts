// Switches that the test runner sets through the environment (docs/HACKING.md). They are not options, and may change.

/** Only exact names count: `NODE_DEBUG=*` must not change how a real cluster stores its data. */
const names = process.env['NODE_DEBUG']?.split(',') ?? [];

export const testSwitches = {
  /** Overwrites a buffer when it returns to its pool, so that any later use fails a checksum. */
  poisonsBuffers: names.includes('offshore-buffers'),
  /** For clusters that live for seconds: nodes optimize their code late, and new storage classes get few partitions. */
  isShortLived: names.includes('offshore-short-lived'),
  /** No real certificate authority or DNS provider may be contacted. */
  isUnderTest: names.some((name) => name.startsWith('offshore-')),
  /** `ACME-DIRECTORY,PROVIDER-URL,DNS-IP:PORT`: replaces every outside service that a domain uses. */
  domainMocks: process.env['TEST_OFFSHORE_DOMAIN_MOCKS'],
} as const;

export const shortLivedPartitions = 64;
