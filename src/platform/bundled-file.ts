// Files that come with the program: beside its bundle, or inside of it when it is a single executable. `build.mjs` and
// `scripts/build/binary.mjs` put them there under the same names.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getAsset, isSea } from 'node:sea';
import { messageOf } from '../base/errors.ts';

/** `folder` is where the bundle is. */
export function readBundled(file: { readonly folder: string; readonly name: string }): Uint8Array {
  return isSea() ? new Uint8Array(getAsset(file.name)) : readFileSync(join(file.folder, file.name));
}

/** The exports of a native addon. */
export function loadBundledAddon(file: { readonly folder: string; readonly name: string }): unknown {
  if (isSea()) return loadAddonFromBytes(readBundled(file), unpackFolders());
  const path = join(file.folder, file.name);
  try {
    return loadAddon(path);
  } catch (error) {
    throw new Error(`cannot load ${path}: ${messageOf(error)}. It must be in the same directory as the program, on a file system that is not mounted "noexec".`, { cause: error });
  }
}

/** Names of the addon beside the bundle, by system, as JSON. There is none for systems without glibc. */
declare const OFFSHORE_FFI_ADDONS: string;

type Foreign = (...values: readonly unknown[]) => unknown;

/** What is used of koffi. The library `null` is Node.js itself. */
export interface Ffi {
  load(library: string | null): { func(declaration: string): Foreign & { readonly async: Foreign } };
  address(bytes: Uint8Array): bigint;
}

let ffi: Ffi | undefined;

/** Undefined on a system that the program has no such addon for. */
export function loadFfi(): Ffi | undefined {
  const name = (JSON.parse(OFFSHORE_FFI_ADDONS) as Readonly<Record<string, string>>)[systemName()];
  if (name !== undefined) ffi ??= loadBundledAddon({ folder: __dirname, name }) as Ffi;
  return ffi;
}

/** Called in place of `classic-level/binding.js`. `names` has the addon's file for each system that there is one for. */
export function loadLevelAddon({ folder, names }: { readonly folder: string; readonly names: Readonly<Record<string, string>> }): unknown {
  const name = names[systemName()];
  if (name !== undefined) return loadBundledAddon({ folder, name });
  throw new Error(`trackers and seeders cannot run on ${systemName()}: LevelDB is bundled only for ${Object.keys(names).join(', ')}. You can still use the shell with a cluster on other machines.`);
}

/** `linux-x64`; `linux-x64-musl` on Alpine, whose C library takes other addons. */
export function systemName(): string {
  return `${process.platform}-${process.arch}${existsSync('/etc/alpine-release') ? '-musl' : ''}`;
}

/**
 * The system loads programs from files only. The file lives for as long as loading takes, in a fresh folder that nobody else can enter:
 * so there is no cache that could be stale, damaged, planted, or written by two at once.
 */
export function loadAddonFromBytes(bytes: Uint8Array, folders: readonly string[]): unknown {
  const reasons: string[] = [];
  for (const folder of folders) {
    let own: string | undefined;
    try {
      own = mkdtempSync(join(folder, '.offshore-'));
      const path = join(own, 'addon.node');
      writeFileSync(path, bytes, { mode: 0o500, flag: 'wx' });
      return loadAddon(path);
    } catch (error) {
      reasons.push(`${folder}: ${messageOf(error)}`);
    } finally {
      if (own !== undefined) rmSync(own, { recursive: true, force: true });
    }
  }
  throw new Error(`cannot unpack a bundled file (${reasons.join('; ')}). Set TMPDIR to a writable directory on a file system that is not mounted "noexec".`);
}

/** Where machines allow it differs: `/tmp` is often mounted "noexec" on servers, `/dev/shm` in containers, and homes are read-only in units. */
function unpackFolders(): readonly string[] {
  return [...new Set([tmpdir(), '/dev/shm', '/var/tmp', process.env['HOME'] ?? '.', '.'])];
}

function loadAddon(path: string): unknown {
  const loaded: { exports: unknown } = { exports: {} };
  process.dlopen(loaded, path);
  return loaded.exports;
}
