// What is applied and how far that goes reach the disk in one batch (pitfall P7). Sessions hide most of what applying an entry twice
// would do, so histories do not show it.

import { assert } from '../../../src/base/assert.ts';
import { equalBytes } from '../../../src/base/bytes.ts';
import { keyHeads } from '../../../src/storage/meta/core/draft.ts';
import { tableAt, toBytes } from '../../../src/storage/meta/core/records/key.ts';
import { progressTable } from '../../../src/storage/meta/core/records/records-local.ts';
import { firstHashedTable } from '../../../src/storage/meta/core/records/tables.ts';
import { hasTable } from '../../../src/storage/meta/core/state-hash.ts';
import type { KvWrite } from '../../../src/storage/kv/kv.ts';

const progressKey = toBytes(keyHeads(1)[progressTable.number] as string);

/** `writes`: one synced batch of a state's store. */
export function checkStateBatch(who: string, writes: readonly KvWrite[]): void {
  const applies = writes.some(({ key }) => hasTable(key) && (key[tableAt] as number) >= firstHashedTable);
  assert(!applies || writes.some(({ key }) => equalBytes(key, progressKey)), `effects and progress are one batch: ${who} wrote what it applied, and not how far that goes`);
}
