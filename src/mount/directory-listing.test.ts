import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { DirectoryEntry } from '../model/node-info.ts';
import { DirectoryListing } from './directory-listing.ts';

const entries = [...'abcdefgh'].map((name) => ({ name }) as DirectoryEntry);
const sources = {
  memory: async function* () {
    yield entries;
  },
  trackers: async function* () {
    yield* [entries.slice(0, 2), [], entries.slice(2, 5), entries.slice(5)];
  },
};

for (const [name, source] of Object.entries(sources)) {
  test(`a listing from ${name} can continue, seek forward and rewind`, async () => {
    let starts = 0;
    const listing = new DirectoryListing(() => {
      starts += 1;
      return source();
    }, 1);
    const take = async (from: number, count: number) => {
      let names = '';
      await listing.visitFrom(from, (entry) => {
        names += entry.name;
        return names.length < count;
      });
      return names;
    };
    assert.equal([await take(0, 3), await take(1, 3), await take(6, 9), await take(20, 1)], ['abc', 'bcd', 'gh', '']);
    assert.is(starts, 1);
    assert.equal([await take(2, 2), await take(0, 1)], ['cd', 'a']);
    assert.is(starts, 3);
  });
}

test('a listing that has failed is read again, and does not end early', async () => {
  let failures = 1;
  const listing = new DirectoryListing(async function* () {
    yield entries.slice(0, 1);
    if (failures-- > 0) throw new Error('moved');
    yield entries.slice(1, 2);
  }, 0);
  await listing.visitFrom(0, () => true).catch(() => undefined);
  const names: string[] = [];
  await listing.visitFrom(1, ({ name }) => names.push(name) > 0);
  assert.equal(names, ['b']);
});

test.run();
