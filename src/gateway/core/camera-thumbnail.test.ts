import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { cameraThumbnail } from './camera-thumbnail.ts';
import '../../../test/support/properties.ts';

const thumbnailHex = 'ffd8ffdb0000ffd9';

/** A JPEG with big-endian Exif data: IFD0 holds the orientation, and IFD1 the offset and length of the thumbnail. */
function photo(orientation: number): Buffer {
  const ifd0 = `0001 0112 0003 00000001 000${orientation}0000 0000001a`;
  const ifd1 = '0002 0201 0004 00000001 00000038 0202 0004 00000001 00000008 00000000';
  return Buffer.from(
    `ffd8 ffe1 0048 457869660000 4d4d002a00000008 ${ifd0} ${ifd1} ${thumbnailHex}`.replaceAll(' ', ''),
    'hex',
  );
}

test('the thumbnail of an upright photo is extracted, and a thumbnail that needs rotation is skipped', () => {
  assert.is(Buffer.from(cameraThumbnail(photo(1)) ?? []).toString('hex'), thumbnailHex);
  assert.is(cameraThumbnail(photo(6)), undefined);
});

test('corrupt or truncated input yields either no thumbnail or bytes with a JPEG signature', () => {
  fc.assert(
    fc.property(fc.nat(75), fc.nat(255), fc.nat(76), (at, byte, length) => {
      const bytes = photo(1).fill(byte, at, at + 1);
      const found = cameraThumbnail(bytes.subarray(0, length));
      return found === undefined || (found[0] === 0xff && found[1] === 0xd8);
    }),
  );
});

test.run();
