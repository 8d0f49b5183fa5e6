// What few commands need, loaded by the first that does: threads that hash, the kernel's file systems, other programs.
// `ls` does without them, and its user waits a tenth less.

import { limits } from '../../base/limits.ts';
import type { HashPool } from '../../platform/hash-pool.ts';
import type { DiskAttributes, LocalMounts, ShellDeps } from '../../shell/shell-io.ts';
import { hostname } from 'node:os';
import type { Logins } from '../../shell/logins.ts';

export function lateHashPool(): HashPool {
  let loading: Promise<HashPool> | undefined;
  const load = async (): Promise<HashPool> => (await import('../../platform/hash-pool.ts')).hashPool({ unthreadedBytesMax: limits.hashUnthreadedBytesMax });
  return {
    name: async (bytes) => (await (loading ??= load())).name(bytes),
    nameOwned: async (bytes) => (await (loading ??= load())).nameOwned(bytes),
    hash: async (bytes) => (await (loading ??= load())).hash(bytes),
    checksums: async (bytes) => (await (loading ??= load())).checksums(bytes),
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

/** Names of addons beside the bundle, by system: the build has the one of its own, if there is any. */
declare const OFFSHORE_ATTRIBUTES_ADDONS: Readonly<Record<string, string>>;

export async function diskAttributes(): Promise<DiskAttributes | undefined> {
  const { loadBundledAddon, systemName } = await import('../../platform/bundled-file.ts');
  const name = OFFSHORE_ATTRIBUTES_ADDONS[systemName()];
  return name === undefined ? undefined : (loadBundledAddon({ folder: __dirname, name }) as DiskAttributes);
}

export const runLocal: ShellDeps['runLocal'] = async (...call) => (await import('./local-program.ts')).runLocal(...call);

export function lateLogins(load: () => Promise<Omit<Logins, 'machine'>>): Logins {
  return {
    machine: hostname().slice(0, 64) || 'machine',
    drawKey: async () => (await load()).drawKey(),
    drawSecret: async () => (await load()).drawSecret(),
    openSecret: async (...call) => (await load()).openSecret(...call),
    firstKeyIn: async (...call) => (await load()).firstKeyIn(...call),
    accept: async (...call) => (await load()).accept(...call),
    check: async (...call) => (await load()).check(...call),
    keep: async (...call) => (await load()).keep(...call),
    forget: async (...call) => (await load()).forget(...call),
  };
}
