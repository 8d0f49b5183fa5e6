import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../../test/support/properties.ts';
import { type ChecksumAlgorithm, checksumAlgorithms } from '../../model/s3.ts';
import { readRequest } from '../core/request.ts';
import { withQueryHeaders } from '../core/string-to-sign.ts';
import { checksumHeader, digestOf, combineChecksums } from './checksums.ts';

const hexOf = async (algorithm: ChecksumAlgorithm, ...parts: readonly Uint8Array[]): Promise<string> =>
  Buffer.from(await digestOf(algorithm, parts), 'base64').toString('hex');

test('each CRC gives the check value of its definition', async () => {
  const checks = (['CRC32', 'CRC32C', 'CRC64NVME'] as const).map((each) => hexOf(each, Buffer.from('123456789')));
  assert.equal(await Promise.all(checks), ['cbf43926', 'e3069283', 'ae8b14860a799888']);
});

test('the xxHash checksums have the seed and byte order of the reference implementation', async () => {
  const checks = (['XXHASH64', 'XXHASH3', 'XXHASH128'] as const).map((each) =>
    hexOf(each, Buffer.from('1234'), Buffer.from('56789')),
  );
  assert.equal(await Promise.all(checks), ['8cb841db40e6ae83', '72dcb18b67a17dff', '33119477ede5dcd5e9716427681d5860']);
});

test('a presigned URL keeps its checksum, unless it is the checksum of an empty body', async () => {
  for (const algorithm of checksumAlgorithms)
    for (const body of ['', 'x']) {
      const [name, value] = [checksumHeader(algorithm), await digestOf(algorithm, [Buffer.from(body)])];
      const head = { method: 'PUT', target: `/b/k?${name}=${encodeURIComponent(value)}`, headers: new Map(), nowMs: 0 };
      assert.is(
        withQueryHeaders(readRequest(head, undefined)).headers.get(name),
        body === '' ? undefined : value,
        name,
      );
    }
});

test('the CRC of an object can be combined from the CRCs of its parts', async () => {
  const part = fc.oneof(
    fc.uint8Array({ maxLength: 40 }),
    fc.nat(200_000).map((bytes) => Buffer.alloc(bytes, String(bytes))),
  );
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom('CRC32', 'CRC32C', 'CRC64NVME'),
      fc.array(part, { minLength: 1, maxLength: 4 }),
      async (algorithm, parts) => {
        const values = await Promise.all(
          parts.map(async (each) => ({ value: await digestOf(algorithm, [each]), bytes: each.length })),
        );
        const whole = await digestOf(algorithm, [Buffer.concat(parts)]);
        assert.is((await combineChecksums({ algorithm, type: 'FULL_OBJECT' }, values)).value, whole);
        assert.is(await digestOf(algorithm, parts), whole);
      },
    ),
    runs(60),
  );
});

test.run();
