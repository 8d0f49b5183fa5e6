// Every table and fact of the state, by the start of its keys.

import * as accessRecords from '../../src/storage/meta/core/access/records.ts';
import * as accountsRecords from '../../src/storage/meta/core/accounts/records.ts';
import * as backupRecords from '../../src/storage/meta/core/backup/records.ts';
import * as claims from '../../src/storage/meta/core/claims/claims.ts';
import * as encryptionRecords from '../../src/storage/meta/core/encryption/records.ts';
import * as journalRecords from '../../src/storage/meta/core/journal/records.ts';
import * as editLocks from '../../src/storage/meta/core/leases/edit-locks.ts';
import * as recordsChange from '../../src/storage/meta/core/records/records-change.ts';
import * as recordsCluster from '../../src/storage/meta/core/records/records-cluster.ts';
import * as recordsContent from '../../src/storage/meta/core/records/records-content.ts';
import * as recordsData from '../../src/storage/meta/core/records/records-data.ts';
import * as recordsFacts from '../../src/storage/meta/core/records/records-facts.ts';
import * as recordsJobs from '../../src/storage/meta/core/records/records-jobs.ts';
import * as recordsLeases from '../../src/storage/meta/core/records/records-leases.ts';
import * as recordsLocal from '../../src/storage/meta/core/records/records-local.ts';
import * as recordsLocks from '../../src/storage/meta/core/records/records-locks.ts';
import * as recordsNames from '../../src/storage/meta/core/records/records-names.ts';
import * as recordsSnapshots from '../../src/storage/meta/core/records/records-snapshots.ts';
import * as holds from '../../src/storage/meta/core/retention/holds.ts';
import * as eventQueues from '../../src/storage/meta/core/s3/event-queues.ts';
import * as shares from '../../src/storage/meta/core/shares.ts';
import * as sharingRecords from '../../src/storage/meta/core/sharing/records.ts';
import { type Table, tableNumbers } from '../../src/storage/meta/core/records/tables.ts';

const modules = [
  accessRecords,
  accountsRecords,
  backupRecords,
  claims,
  encryptionRecords,
  journalRecords,
  editLocks,
  recordsChange,
  recordsCluster,
  recordsContent,
  recordsData,
  recordsFacts,
  recordsJobs,
  recordsLeases,
  recordsLocal,
  recordsLocks,
  recordsNames,
  recordsSnapshots,
  holds,
  eventQueues,
  shares,
  sharingRecords,
];

/** The names are `table 6` and `fact 1`. */
export const tables = new Map(
  modules
    .flatMap((module): unknown[] => Object.values(module))
    .filter(
      (value): value is Table<unknown, unknown> => value instanceof Object && 'number' in value && 'decode' in value,
    )
    .map((table) => [
      table.number === tableNumbers.facts ? `fact ${table.key('only').charCodeAt(0)}` : `table ${table.number}`,
      table,
    ]),
);
