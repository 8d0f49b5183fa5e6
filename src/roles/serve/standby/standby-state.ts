// What outlasts the trackers of a standby: how to read the backup, the secrets, and the last complete point. It is stored
// like a node's disk.key, and one write replaces all of it. The secret of an encrypted cluster is never stored readable.

import type { Point } from '../../../backup/store/points.ts';
import { mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { Trust } from '../../../model/access.ts';
import type { TargetAddress } from '../../../model/backup.ts';
import { nodeFileIo } from '../../../platform/node-file-io.ts';
import { readPrivate, removePrivate, writePrivate } from '../../../platform/private-files.ts';
import type { SecretAnswer } from '../../../protocol/access-api.ts';
import { ClusterSecret } from '../../../security/cluster-secret.ts';
import { diskKeyFile, openWrappings, toWrapping, writeKeyFile } from '../../../storage/encryption/key-file.ts';
import { standbyKeyOf } from '../../access/lasting-keys.ts';
import { readWrappings } from '../../recovery/tracker-disk.ts';
import { readUnlockFile, type UnlockFile } from '../../tracker/encryption/key-shares.ts';

export interface StandbyContents {
  /** Names its receipt. */
  readonly id: string;
  readonly cluster: string;
  readonly address: TargetAddress;
  /** In hex: the key of the backup, and that of the cache of blocks. */
  readonly backupKey: string;
  readonly cacheKey: string;
  readonly pingUrl?: string | undefined;
  readonly isEncrypted: boolean;
  /** One for each lasting key, newest last. A disk's key may still be wrapped with any of them. */
  readonly secrets: readonly SecretAnswer[];
  /** Where the log of its last tracker began. */
  readonly lastIndex: number;
  readonly kept?: KeptPoint;
}

/** The disks have every chunk of this point, and the cache has its blocks. */
export interface KeptPoint extends FirstSite {
  /** The header is in base64. */
  readonly point: Omit<Point, 'header'> & { readonly header: string };
}

/** How to tell whether the first site is alive. */
export interface FirstSite {
  readonly trust: Trust | undefined;
  readonly everyMs: number;
}

export class StandbyState {
  readonly directory: string;
  readonly unlockFile: UnlockFile | undefined;
  #contents: StandbyContents;

  /** Undefined if the directory has none. `askSecret` is called only if no file opens it. */
  static async open(
    directory: string,
    {
      unlockFile,
      askSecret,
    }: { readonly unlockFile?: string | undefined; readonly askSecret: () => Promise<ClusterSecret> },
  ): Promise<StandbyState | undefined> {
    const wrappings = readWrappings(directory);
    if (wrappings === undefined) return undefined;
    const path = unlockFile ?? wrappings.find((each) => each.unlockFile !== undefined)?.unlockFile?.path;
    const file = path === undefined ? undefined : await readUnlockFile(path, nodeFileIo()).catch(() => undefined);
    const stored = ClusterSecret.parse(1, readPrivate(`${directory}/secret`) ?? '');
    const contents =
      openWrappings<StandbyContents>(
        wrappings,
        [stored && standbyKeyOf(stored), file?.key].flatMap((key) => key ?? []),
      ) ?? openWrappings<StandbyContents>(wrappings, [standbyKeyOf(await askSecret())]);
    if (contents !== undefined) return new StandbyState(directory, contents, file);
    const hint =
      'Use the secret that was saved last. If `encrypt` has replaced it within the last cycle, use the old one.';
    throw new OffshoreError(
      'disk-key-wrong',
      { hint },
      { message: `Wrong key: this secret does not open ${directory}` },
    );
  }

  constructor(directory: string, contents: StandbyContents, unlockFile: UnlockFile | undefined) {
    this.directory = directory;
    this.#contents = contents;
    this.unlockFile = unlockFile;
  }

  get contents(): StandbyContents {
    return this.#contents;
  }

  get keptPoint(): Point | undefined {
    const point = this.#contents.kept?.point;
    return point && { ...point, header: Buffer.from(point.header, 'base64') };
  }

  /** Whether it starts without being given the secret. */
  get startsUnattended(): boolean {
    return !this.#contents.isEncrypted || this.unlockFile !== undefined;
  }

  keep(point: Point, site: FirstSite): Promise<void> {
    return this.save({ kept: { ...site, point: { ...point, header: Buffer.from(point.header).toString('base64') } } });
  }

  async save(changes: Partial<StandbyContents>): Promise<void> {
    const [directory, file] = [this.directory, this.unlockFile];
    const contents = { ...this.#contents, ...changes };
    const newest = toSecret(mustExist(contents.secrets.at(-1), 'a standby has a secret'));
    const readable = ClusterSecret.parse(1, readPrivate(`${directory}/secret`) ?? '');
    // Until the file `secret` has been replaced, it must still open the rest.
    const secrets = [newest, contents.kept && toSecret(contents.kept.point.secret), !contents.isEncrypted && readable];
    const keys = new Map(
      secrets.flatMap((secret) => (secret ? [standbyKeyOf(secret)] : [])).map((key) => [key.id, key]),
    );
    const value = [
      ...[...keys.values()].map((key) => toWrapping(key, contents)),
      ...(file === undefined
        ? []
        : [{ ...toWrapping(file.key, contents), unlockFile: { id: file.key.id, path: file.path } }]),
    ];
    await nodeFileIo().makeFolder(directory);
    await writeKeyFile(diskKeyFile, { directory, value }, nodeFileIo());
    this.#contents = contents;
    if (contents.isEncrypted) removePrivate(`${directory}/secret`);
    else if (readable?.reveal() !== newest.reveal()) writePrivate(`${directory}/secret`, `${newest.reveal()}\n`);
  }
}

export function withSecret(secrets: readonly SecretAnswer[], added: SecretAnswer): readonly SecretAnswer[] {
  return [...secrets.filter((each) => !toSecret(each).lastingKey().equals(toSecret(added).lastingKey())), added];
}

export function toSecret({ number, secret }: SecretAnswer): ClusterSecret {
  return mustExist(ClusterSecret.parse(number, secret), 'points have valid secrets');
}
