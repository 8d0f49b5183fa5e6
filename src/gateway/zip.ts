// Streams files and directories as one uncompressed zip. A first walk computes its length, so that a browser can show
// progress. Symbolic links and entries that the user may not read are skipped. A request is rejected only before the
// first byte is sent.

import { crc32 } from 'node:zlib';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import { KiB, limits } from '../base/limits.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import { disposition } from '../http/core/media-type.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpRequest } from '../http/request.ts';
import type { NodeInfo } from '../model/node-info.ts';
import {
  centralHeader,
  dataDescriptor,
  endOfCentralDirectory,
  entryBytes,
  toDeflateBlocks,
  localHeader,
  type ZipEntry,
} from './zip-format.ts';

interface Entry extends ZipEntry {
  readonly path: string;
  readonly node: ZipEntry['node'] & Pick<NodeInfo, 'ino'>;
}

interface ZipSelection {
  readonly directory: string;
  /** The directory entries to include; empty means all. */
  readonly names: readonly string[];
  readonly title: string;
}

type Files = Pick<RemoteFiles, 'list' | 'open' | 'stat'>;
type ZipRequest = Pick<HttpRequest, 'signal' | 'reserve' | 'read'>;

/** The memory that an entry uses, excluding its name and path. */
const entryMemoryBytes = 200;
const reserveStepBytes = 256 * KiB;

export async function zipOf(files: Files, selection: ZipSelection, request: ZipRequest): Promise<HttpReply> {
  const { entries, offset } = await listEntries(files, selection, request);
  const centralDirectoryBytes = entries.reduce((sum, entry) => sum + centralHeader(entry).length, 0);
  const end = endOfCentralDirectory(entries.length, centralDirectoryBytes, offset);
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    for (const entry of entries) {
      const { bytes: fileBytes } = entry.node;
      const file = fileBytes === 0 ? undefined : await openListed(files, entry, request.signal);
      yield localHeader(entry);
      if (file === undefined) continue;
      let start = 0;
      for await (const part of request.read(file, { start, end: fileBytes })) {
        entry.crc = crc32(part, entry.crc);
        yield toDeflateBlocks(part, { start, fileBytes });
        start += part.length;
      }
      yield dataDescriptor(entry);
    }
    for (let at = 0; at < entries.length; at += 100)
      yield Buffer.concat(entries.slice(at, at + 100).map(centralHeader));
    yield end;
  }
  const headers = {
    'content-type': 'application/zip',
    'content-length': String(offset + centralDirectoryBytes + end.length),
    'content-disposition': disposition(`${selection.title}.zip`, 'keep'),
  };
  return { status: 200, headers, body: body() };
}

/** `offset`: where the last entry ends. */
async function listEntries(
  files: Files,
  selection: ZipSelection,
  { signal, reserve }: ZipRequest,
): Promise<{ readonly entries: readonly Entry[]; readonly offset: number }> {
  const entries: Entry[] = [];
  const selected = new Set(selection.names);
  let [offset, unreserved] = [0, 0];
  const walk = async (directory: string, prefix: string): Promise<void> => {
    const renamed = new Set<string>();
    for await (const { name, node } of files.list(directory, signal)) {
      const { kind, ino, bytes, mode, mtimeMs } = node;
      const path = joinPath(directory, name);
      if ((prefix === '' && selected.size > 0 && !selected.has(name)) || !(await isReadable(files, path, node, signal)))
        continue;
      if (entries.length >= limits.zipEntriesMax) {
        const message = `A zip download cannot contain more than ${limits.zipEntriesMax} files and folders`;
        throw new OffshoreError('too-many', { hint: 'Download the subfolders separately' }, { message });
      }
      if (Buffer.byteLength(path) > limits.pathBytesMax) throw new OffshoreError('path-too-long');
      const entryName = name.includes('\\') ? await safeName(files, { directory, name, renamed }, signal) : name;
      const archivePath = `${prefix}${entryName}${kind === 'directory' ? '/' : ''}`;
      const entry = { path, name: archivePath, node: { kind, ino, bytes, mode, mtimeMs }, offset, crc: 0 };
      entries.push(entry);
      offset += entryBytes(entry);
      unreserved += entryMemoryBytes + path.length + archivePath.length;
      if (unreserved >= reserveStepBytes) {
        reserve(unreserved);
        unreserved = 0;
      }
      if (kind === 'directory') await walk(path, archivePath).catch(ignoreInaccessible);
    }
  };
  await walk(selection.directory, '');
  return { entries, offset };
}

/** Trackers show the content id of a file to its readers, and also to an owner without the right to read. */
async function isReadable(files: Files, path: string, node: NodeInfo, signal: AbortSignal): Promise<boolean> {
  if ((node.contentId ?? node.children) === undefined) return false;
  if (node.kind !== 'file' || (node.mode & 0o400) !== 0) return true;
  return (await files.open(path, signal).catch(ignoreInaccessible)) !== undefined;
}

/**
 * Windows treats a backslash as a separator, which would allow path traversal on extraction. The replacement name must
 * not collide with another entry.
 */
async function safeName(
  files: Files,
  { directory, name, renamed }: { readonly directory: string; readonly name: string; readonly renamed: Set<string> },
  signal: AbortSignal,
): Promise<string> {
  const sanitized = name.replaceAll('\\', '_');
  const isTaken = async (candidate: string): Promise<boolean> =>
    renamed.has(candidate) ||
    (Buffer.byteLength(candidate) <= limits.nameBytesMax &&
      (await files.stat(joinPath(directory, candidate), 'never', signal).catch(ignoreInaccessible)) !== undefined);
  let candidate = sanitized;
  // Start above the numbers already assigned, so that many such names take linear time.
  for (let number = renamed.size + 2; await isTaken(candidate); number += 1)
    candidate = sanitized.replace(/(?<=.)(\.[^.]*)?$/s, ` (${number})$1`);
  renamed.add(candidate);
  return candidate;
}

/** The length of the zip has already been sent, so the download must fail if the file's size has changed. */
async function openListed(files: Files, { path, node }: Entry, signal: AbortSignal): Promise<RemoteFile> {
  const file = await files.open(path, signal);
  if (file.node.ino !== node.ino || file.node.bytes !== node.bytes) throw new OffshoreError('changed');
  return file;
}

function ignoreInaccessible(error: unknown): undefined {
  if (isOffshoreError(error, 'permission-denied') || isOffshoreError(error, 'not-found')) return undefined;
  throw error;
}
