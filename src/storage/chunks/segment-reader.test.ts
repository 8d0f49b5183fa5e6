// Which reads of a segment pass through the page cache.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../base/limits.ts';
import type { FileIo } from '../file-io.ts';
import { BodyCodec } from './encoding/body-codec.ts';
import { SegmentReader } from './segment-reader.ts';

test('a large read bypasses the page cache unless it is repeated soon, and a small read never does', async () => {
  let caching = '';
  const read = async (_offset: number, _length: number, requested: string) => {
    caching = requested;
    return new Uint8Array(0);
  };
  const reader = new SegmentReader(
    { folder: '/store' },
    {
      codec: new BodyCodec({ key: undefined, compresses: false }, []),
      io: { open: async () => ({ read }) } as unknown as FileIo,
    },
  );
  const cachingOf = (offset: number, length: number = limits.directBytesMin) =>
    reader.bytes(1, offset, length).then(() => caching);

  assert.equal([await cachingOf(0, 4096), await cachingOf(0), await cachingOf(0)], ['cache', 'bypass', 'cache']);
  for (let other = 1; other <= limits.directReadsTrackedMax; other += 1) assert.is(await cachingOf(other), 'bypass');
  assert.is(await cachingOf(0), 'bypass');
});

test.run();
