// Validates the parts of CSI requests. Whatever would have no effect is refused by name.

import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import { parseMillis } from '../base/units.ts';
import { parseStorageClass } from '../model/storage-class.ts';
import { CsiError, mustBeSet } from './csi-error.ts';
import { accessModes, type Capability, type CapacityRange, type Pairs } from './wire/services.ts';

export interface VolumeSettings {
  /** Absent: inherited from `/volumes`. */
  readonly storageClass?: string;
  readonly retentionMs: number;
}

/** The flags that can differ between bind mounts. `nosuid` and `nodev` are always set. */
export const bindFlags: readonly string[] = ['ro', 'noexec'];
const mountOptions = [...bindFlags, 'rw', 'nosuid', 'nodev'];

/** An id is one name below `/volumes`, and never that of the snapshots' directory. */
export function isValidId(id: string): boolean {
  return /^\w[\w.-]{0,254}$/.test(id);
}

export function parseName(name: string): string {
  if (isValidId(mustBeSet(name, 'name'))) return name;
  throw invalid('name must have at most 255 letters, digits, "_", "." and "-", and cannot begin with "." or "-"');
}

/** Returns the size to give the volume. */
export function parseCapacity(range: CapacityRange | null): number {
  const { requiredBytes = 0, limitBytes = 0 } = range ?? {};
  const bytes = requiredBytes || Math.min(limitBytes || Infinity, limits.volumeBytesDefault);
  if (bytes > 0 && Number.isSafeInteger(bytes) && bytes <= (limitBytes || Infinity)) return bytes;
  throw new CsiError('OUT_OF_RANGE', 'The size must be positive, below 8 PiB, and within its limit');
}

export function parseSettings(pairs: Pairs): VolumeSettings {
  const parameters = parseParameters(pairs, ['class', 'retention']);
  const [storageClass, retention] = [parameters.get('class'), parameters.get('retention')];
  if (storageClass !== undefined && parseStorageClass(storageClass) === undefined)
    throw invalid(`The parameter "class" must be a storage class such as copies=3 or ec=4+2, not "${storageClass}"`);
  const retentionMs = retention === undefined ? limits.volumeRetentionMsDefault : parseMillis(retention);
  if (retentionMs === undefined || /\d$/.test(retention ?? ''))
    throw invalid(`The parameter "retention" must be a duration such as 12h or 7d, not "${retention}"`);
  return { retentionMs, ...(storageClass !== undefined && { storageClass }) };
}

export function parseParameters(pairs: Pairs, supported: readonly string[]): ReadonlyMap<string, string> {
  const unknown = pairs.find(({ key }) => !supported.includes(key) && !key.startsWith('csi.storage.k8s.io/'));
  if (unknown !== undefined)
    throw invalid(`Unknown parameter "${unknown.key}". Supported: ${supported.join(', ') || 'none'}`);
  return new Map(pairs.map(({ key, value }) => [key, value]));
}

export function mustSupport(capabilities: readonly Capability[]): void {
  const problem = whyUnsupported(capabilities);
  if (problem !== undefined) throw invalid(problem);
}

export function whyUnsupported(capabilities: readonly Capability[]): string | undefined {
  mustBeSet(capabilities[0], 'A volume capability');
  for (const { mount, access } of capabilities) {
    if (mount === null) return 'Block volumes are not supported. Use volumeMode: Filesystem';
    if (!Object.values<number>(accessModes).includes(access?.mode ?? 0)) return 'The access mode is missing or unknown';
    if (!['', 'offshore'].includes(mount.fsType)) return `fsType must be empty or "offshore", not "${mount.fsType}"`;
    if (!/^\d*$/.test(mount.group) || Number(mount.group) >= 2 ** 31) return 'The mount group must be a numeric gid';
    const option = mount.flags.find((each) => !mountOptions.includes(each));
    if (option !== undefined) return `Unknown mount option "${option}". Supported: ${mountOptions.join(', ')}`;
  }
  return undefined;
}

function invalid(message: string): CsiError {
  return new CsiError('INVALID_ARGUMENT', message);
}
