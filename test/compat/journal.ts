// Leaves unreplayed journals with every kind of stream, like a mount that crashes after `fsync`.

import type { Ino, WallMillis } from '../../src/base/ids.ts';
import { fileRecord, groupRecord } from '../../src/protocol/journal-record.ts';
import type { FixtureLeaseHolder } from './fixture-lease-holder.ts';

/** The expected content of each file after the journals are replayed. */
export const journaled = {
  '/journaled/moved': 'before\nand synced\n',
  '/journaled/new': 'synced\n'.repeat(300),
  '/witnessed/before': 'before\nlogged\nwitnessed\n',
};

const write = (offset: number, text: string) => [{ kind: 'write', offset, bytes: Buffer.from(text) } as const];

export async function leaveJournal(holder: FixtureLeaseHolder): Promise<void> {
  const lease = await holder.acquire('/journaled');
  const wallMs = Date.now() as WallMillis;
  const file = {
    path: '/journaled/before',
    ino: lease.next,
    version: await holder.flushNewFile(lease, 'before', wallMs),
  };
  await holder.journal(lease, {
    file,
    record: fileRecord.encode({ mtimeMs: wallMs, steps: write(7, 'and synced\n') }),
  });
  const content = { kind: 'inline', bytes: new Uint8Array(0) } as const;
  const publish = { kind: 'publish', path: '/journaled/new', content, attributes: {}, parents: 'must-exist' } as const;
  const rename = { kind: 'rename', from: file.path, to: '/journaled/moved', replace: 'never' } as const;
  const done = { wallMs, ino: (lease.next + 1) as Ino };
  const record = groupRecord.encode([
    { id: 0, change: { operation: publish, done, steps: write(0, journaled[publish.path]) } },
    { id: 1, change: { operation: rename, done: { wallMs }, steps: [] } },
  ]);
  await holder.journal(lease, { record });
}

export async function leaveWitnessedJournal(holder: FixtureLeaseHolder): Promise<void> {
  const lease = await holder.acquire('/witnessed');
  const mtimeMs = Date.now() as WallMillis;
  const file = {
    path: '/witnessed/before',
    ino: lease.next,
    version: await holder.flushNewFile(lease, 'before', mtimeMs),
  };
  const record = (offset: number, text: string) => fileRecord.encode({ mtimeMs, steps: write(offset, text) });
  await holder.witness(lease, file, [record(7, 'logged\n'), record(14, 'witnessed\n')]);
}
