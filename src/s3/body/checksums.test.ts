import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../../test/support/properties.ts';
import type { ChecksumAlgorithm } from '../../model/s3.ts';
import { joinChecksums, startDigest } from './checksums.ts';

function digestOf(algorithm: ChecksumAlgorithm, ...parts: readonly Uint8Array[]): Buffer {
  const digest = startDigest(algorithm);
  for (const part of parts) digest.update(part);
  return digest.digest();
}

test('each CRC gives the check value of its definition', () => {
  const checks = (['CRC32', 'CRC32C', 'CRC64NVME'] as const).map((each) =>
    digestOf(each, Buffer.from('123456789')).toString('hex'),
  );
  assert.equal(checks, ['cbf43926', 'e3069283', 'ae8b14860a799888']);
});

test('the CRC of an object follows from those of its parts', () => {
  const part = fc.oneof(
    fc.uint8Array({ maxLength: 40 }),
    fc.nat(200_000).map((bytes) => Buffer.alloc(bytes, String(bytes))),
  );
  fc.assert(
    fc.property(
      fc.constantFrom('CRC32', 'CRC32C', 'CRC64NVME'),
      fc.array(part, { minLength: 1, maxLength: 4 }),
      (algorithm, parts) => {
        const values = parts.map((each) => ({
          value: digestOf(algorithm, each).toString('base64'),
          bytes: each.length,
        }));
        const whole = digestOf(algorithm, Buffer.concat(parts)).toString('base64');
        assert.is(joinChecksums({ algorithm, type: 'FULL_OBJECT', value: '' }, values).value, whole);
        assert.is(digestOf(algorithm, ...parts).toString('base64'), whole);
      },
    ),
    runs(60),
  );
});

test.run();
