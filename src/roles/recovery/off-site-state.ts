// A point of an off-site backup that is newer than anything on the disks.

import { within } from '../../async/deadline.ts';
import { openConfigured } from '../../backup/open-backup.ts';
import { selectPoint, readPointState } from '../../backup/restore/read-point.ts';
import { RestoreRepository } from '../../backup/restore/restore-repository.ts';
import type { Point } from '../../backup/store/points.ts';
import type { Repository } from '../../backup/store/repository.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { decodeBackupHeader } from '../../protocol/backup-file.ts';
import type { TargetSecrets } from '../../protocol/backup-target-api.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { backupsOf } from '../../storage/meta/core/backup/records.ts';
import type { MetaMachine } from '../../storage/meta/machine.ts';
import { backupDeps } from '../backup/targets.ts';
import { toSecretResponse } from '../tracker/access/secret-api.ts';
import { Vault } from '../tracker/access/vault.ts';
import { pagesOfBlocks } from '../tracker/recovery/state-pages.ts';
import { type FoundState, openStoredState } from './newest-state.ts';
import type { Scratch } from './scratch.ts';

/** Returns `state` itself if no target that it knows has a newer point. A target that fails is reported and skipped. */
export async function withNewerPoint(
  state: FoundState,
  { secret, say }: { readonly secret: ClusterSecret; readonly say: (line: string) => void },
  scratch: Scratch,
): Promise<FoundState> {
  const { rows } = state.machine;
  const vault = vaultOf(secret);
  const { signal } = new AbortController();
  let newest = state;
  for (const { name, url } of backupsOf(rows).targets.filter((each) => each.state === 'active')) {
    try {
      const keys = vault.read<TargetSecrets>(rows, `backup ${name}`);
      if (keys === undefined) continue;
      const opened = openConfigured({ url, ...keys, secret: toSecretResponse(secret) }, backupDeps);
      const repository = new RestoreRepository(opened.repository.target, opened.key, backupDeps);
      const { point } = await within(signal, limits.requestTimeoutMs, nodeClock, (inner) =>
        selectPoint(repository, { kind: 'time', wallMs: Infinity }, inner),
      );
      if (point.index <= newest.machine.progress().index) continue;
      const [source, header] = [`the backup ${name}`, decodeBackupHeader(point.header)];
      const machine = await openPointState({ repository, point, source }, scratch, signal);
      const secrets = [
        ...state.secrets,
        ...[ClusterSecret.parse(point.secret.number, point.secret.secret) ?? []].flat(),
      ];
      newest = { ...state, source, machine, secrets, founding: header.founding, witness: undefined, disk: undefined };
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      say(`The backup ${name} cannot be read: ${error.message}`);
    }
  }
  return newest;
}

export function openPointState(
  { repository, point, source }: { readonly repository: Repository; readonly point: Point; readonly source: string },
  scratch: Scratch,
  signal: AbortSignal,
): Promise<MetaMachine> {
  async function* rowsOf(): AsyncIterable<Uint8Array> {
    for await (const block of readPointState(repository, point, signal)) yield block.rows;
  }
  const header = decodeBackupHeader(point.header);
  return openStoredState({ source, header, pages: () => pagesOfBlocks(rowsOf()) }, async () => [], scratch);
}

export function vaultOf(secret: ClusterSecret): Vault {
  return new Vault({ secrets: { of: ({ key }) => (key === secret.authority.key ? secret : undefined) } });
}
