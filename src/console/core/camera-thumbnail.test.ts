import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { cameraThumbnail } from './camera-thumbnail.ts';
import '../../../test/support/properties.ts';

const small = 'ffd8ffdb0000ffd9';

/** Big endian: a first directory with the orientation, a second with place and length of the small picture. */
function photo(orientation: number): Buffer {
  const first = `0001 0112 0003 00000001 000${orientation}0000 0000001a`;
  const second = '0002 0201 0004 00000001 00000038 0202 0004 00000001 00000008 00000000';
  return Buffer.from(
    `ffd8 ffe1 0048 457869660000 4d4d002a00000008 ${first} ${second} ${small}`.replaceAll(' ', ''),
    'hex',
  );
}

test('it finds the picture of an upright photo, and passes over one that would have to be turned', () => {
  assert.is(Buffer.from(cameraThumbnail(photo(1)) ?? []).toString('hex'), small);
  assert.is(cameraThumbnail(photo(6)), undefined);
});

test('damaged or cut bytes give nothing, or bytes that begin like a JPEG', () => {
  fc.assert(
    fc.property(fc.nat(75), fc.nat(255), fc.nat(76), (at, byte, length) => {
      const bytes = photo(1).fill(byte, at, at + 1);
      const found = cameraThumbnail(bytes.subarray(0, length));
      return found === undefined || (found[0] === 0xff && found[1] === 0xd8);
    }),
  );
});

test.run();
