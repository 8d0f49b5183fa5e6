// What few commands need, loaded by the first that does: threads that hash, the kernel's file systems, other programs.
// `ls` does without them, and its user waits a tenth less.

import { limits } from '../../base/limits.ts';
import type { HashPool } from '../../platform/hash-pool.ts';
import type { DiskAttributes, LocalMounts, ShellDeps } from '../../shell/shell-io.ts';
import { hostname } from 'node:os';
import type { Logins } from '../../shell/cluster/logins.ts';

/** `isMount` is asked at the first hash. */
export function lateHashPool(isMount: () => boolean): HashPool {
  let loading: Promise<HashPool> | undefined;
  let loaded: HashPool | undefined;
  const load = async (): Promise<HashPool> => {
    loaded = isMount()
      ? (await import('../../platform/hashing/node-hasher.ts')).mountHasher()
      : (await import('../../platform/hash-pool.ts')).hashPool({ unthreadedBytesMax: limits.hashUnthreadedBytesMax });
    return loaded;
  };
  const use = <T>(call: (pool: HashPool) => Promise<T>): Promise<T> =>
    loaded === undefined ? (loading ??= load()).then(call) : call(loaded);
  return {
    name: (bytes) => use((pool) => pool.name(bytes)),
    nameOwned: (bytes) => use((pool) => pool.nameOwned(bytes)),
    hash: (bytes) => use((pool) => pool.hash(bytes)),
    checksums: (bytes) => use((pool) => pool.checksums(bytes)),
    midstatesOf: (chunk) => loaded?.midstatesOf?.(chunk),
    close: async () => (await loading)?.close(),
  };
}

/** `onServe`: from now on this process has files to save before it ends. */
export function lateMounts(options: { readonly onServe: () => void }): LocalMounts {
  const load = async (): Promise<LocalMounts> => (await import('./local-mounts.ts')).localMounts(options);
  return {
    serve: async (...call) => (await load()).serve(...call),
    detach: async (...call) => (await load()).detach(...call),
    unmount: async (...call) => (await load()).unmount(...call),
  };
}

/** Names of addons beside the bundle, by system, as JSON: the build has the one of its own, if there is any. */
declare const OFFSHORE_ATTRIBUTES_ADDONS: string;

export async function diskAttributes(): Promise<DiskAttributes | undefined> {
  const { loadBundledAddon, systemName } = await import('../../platform/bundled-file.ts');
  const name = (JSON.parse(OFFSHORE_ATTRIBUTES_ADDONS) as Readonly<Record<string, string>>)[systemName()];
  return name === undefined ? undefined : (loadBundledAddon({ folder: __dirname, name }) as DiskAttributes);
}

export const runLocal: ShellDeps['runLocal'] = async (...call) => (await import('./local-program.ts')).runLocal(...call);

export function lateLogins(load: () => Promise<Omit<Logins, 'machine'>>): Logins {
  return {
    machine: hostname().slice(0, 64) || 'machine',
    generateKey: async (...call) => (await load()).generateKey(...call),
    generateSecret: async () => (await load()).generateSecret(),
    deriveFromSecret: async (...call) => (await load()).deriveFromSecret(...call),
    readFirstKey: async (...call) => (await load()).readFirstKey(...call),
    unlock: async (...call) => (await load()).unlock(...call),
    locate: async (...call) => (await load()).locate(...call),
    accept: async (...call) => (await load()).accept(...call),
    logIn: async (...call) => (await load()).logIn(...call),
    askBrowser: async (...call) => (await load()).askBrowser(...call),
    save: async (...call) => (await load()).save(...call),
    remove: async (...call) => (await load()).remove(...call),
  };
}
