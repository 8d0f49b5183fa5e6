// A backup file as the state that founding trackers begin with. It is read twice: once to the end before anybody is told of it, so that
// a damaged one changes nothing, and once to load it.

import { mustExist } from '../../base/assert.ts';
import { compareBytes, toHex } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import { MiB } from '../../base/limits.ts';
import type { Sha256 } from '../../model/chunk.ts';
import type { OperationId } from '../../model/operation.ts';
import { readBackup, type BackupHeader } from '../../protocol/backup-file.ts';
import type { FoundingBackup } from '../../raft/driver/members/founding-backup.ts';
import { decodeSnapshotPage } from '../../raft/driver/snapshots/snapshot-page.ts';
import type { FileIo } from '../../storage/file-io.ts';
import { encodeCommand, encodeEntry } from '../../storage/meta/core/codec/command-codec.ts';
import type { MetaFolders } from '../../storage/meta/folders.ts';
import type { StateProgress } from '../../storage/state-machine.ts';
import { accessFact } from '../../storage/meta/core/access/records.ts';
import type { Command } from '../../storage/meta/core/command.ts';
import { type TrackerIdentity, missingSecretError } from './access/tracker-identity.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { KvEntry } from '../../storage/kv/kv.ts';
import { adaptToLostSeeders } from './backup/lost-seeders.ts';
import { decryptBackupPage } from './encryption/backup-pages.ts';

export interface BackupFileDeps {
  readonly files: FileIo;
  readonly sha256: Sha256;
  readonly states: Pick<MetaFolders, 'open' | 'stage'>;
  readonly identity?: TrackerIdentity | undefined;
}

/** `keys: 'root'` ends all keys of the backup but root's first one. */
export interface Restore {
  readonly path: string;
  /** The tracker's folder. */
  readonly data: string;
  readonly keys: 'all' | 'root';
  readonly seeders?: 'lost' | undefined;
}

/** Checks the whole file. Throws `backup-damaged`, or `not-found`. */
export async function openBackup(restore: Restore, deps: BackupFileDeps): Promise<FoundingBackup> {
  const { path } = restore;
  let header: BackupHeader | undefined;
  let digest = '';
  for await (const part of readBackup(chunksOf(path, deps.files), deps.sha256)) {
    if (part.kind === 'header') header = part.header;
    else if (part.kind === 'end') digest = part.digest;
  }
  const found = mustExist(header, 'a whole backup has a header');
  const { founding, nextId, index, term } = found;
  // Founders compare this, so all of them end the same keys.
  const choices = `${restore.keys === 'all' ? '' : ' keys=root'}${restore.seeders === undefined ? '' : ' seeders=lost'}`;
  const wish = choices === '' ? digest : toHex(deps.sha256([encodeUtf8(digest + choices)]));
  return { digest: wish, founding, nextId, at: { index, term }, load: (folder, progress) => load({ ...restore, digest, header: found, folder, progress }, deps) };
}

interface Load extends Restore {
  readonly digest: string;
  readonly header: BackupHeader;
  readonly folder: string;
  readonly progress: StateProgress;
}

/** The state as it was, then one entry that every founder applies alike: what came after the backup counts no more. */
async function load({ path, data, keys, seeders, digest, header, folder, progress }: Load, deps: BackupFileDeps): Promise<void> {
  const { index, term, config: confState, clusterAge, wallMs } = header;
  const staging = await deps.states.stage(folder, `backup-${digest}`);
  // What a crash left of an earlier attempt.
  const { last } = staging.part;
  try {
    for await (const part of readBackup(chunksOf(path, deps.files), deps.sha256)) {
      if (part.kind === 'page') await staging.put(decodeBackupPage(part.bytes, { secrets: deps.identity?.secrets.all ?? [], data }).filter((entry) => last === undefined || compareBytes(entry.key, last) > 0));
    }
    await staging.seal({ index, term, confState });
  } catch (error) {
    await staging.discard();
    throw error;
  }
  const machine = await deps.states.open(folder);
  try {
    const fact = machine.rows.get(accessFact, 'only');
    const own = deps.identity?.secrets.newest?.authority;
    const hasSecret = fact !== undefined && own !== undefined && (own.key === fact.authority.key || own.number > fact.authority.number);
    if (fact !== undefined && !hasSecret && (fact.access === 'closed' || own !== undefined)) throw missingSecretError(data, fact.authority.number);
    if (seeders === 'lost') await adaptToLostSeeders(machine, { wallMs, clusterAge }, digest.slice(0, 32) as OperationId);
    // Adapting has reused indexes that clients may hold from the lost history. Below level 6, older founders count them as kept.
    const from = machine.level() >= 6 ? index : machine.progress().index;
    const commands: readonly Command[] = [{ kind: 'restored', from }, ...(hasSecret ? [{ kind: 'access', change: { kind: 'close-restored', keys } } as const] : [])];
    await machine.apply([{ ...progress, data: encodeEntry({ wallMs, clusterAge }, commands.map(encodeCommand)) }]);
  } finally {
    await machine.close();
  }
}

export function decodeBackupPage(...page: Parameters<typeof decryptBackupPage>): readonly KvEntry[] {
  try {
    return decodeSnapshotPage(decryptBackupPage(...page)).entries;
  } catch (error) {
    if (error instanceof DecodeError) throw new OffshoreError('backup-damaged', {}, { cause: error });
    throw error;
  }
}

export async function* chunksOf(path: string, files: FileIo): AsyncGenerator<Uint8Array, void, undefined> {
  const file = await files.open(path, 'read');
  try {
    for (let at = 0; ;) {
      const chunk = await file.read(at, 4 * MiB);
      if (chunk.length === 0) return;
      yield chunk;
      at += chunk.length;
    }
  } finally {
    await file.close();
  }
}
