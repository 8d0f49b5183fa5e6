// Files and folders as one zip, stored and not packed. One walk gives its length, so that a browser shows how long it takes; then the bytes follow.
// Symbolic links, and what the user may not read, are left out. Sizes beyond 32 bits use zip64 (APPNOTE.TXT, 4.3 to 4.5).

import { crc32 } from 'node:zlib';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { disposition } from '../http/core/media-type.ts';
import type { Reply } from './shared-request.ts';

interface Entry {
  readonly path: string;
  readonly name: Buffer;
  readonly node: Pick<NodeInfo, 'kind' | 'ino' | 'bytes' | 'mode' | 'mtimeMs'>;
  readonly offset: number;
  crc: number;
}

const most = 0xffff_ffff;
/** The CRC and the sizes follow the bytes; names are UTF-8. */
const flags = 0x0808;

/** Of the entries of `folder` that `names` has, or of all. */
export async function zipOf(
  files: RemoteFiles,
  wanted: { readonly folder: string; readonly names: readonly string[]; readonly title: string },
  signal: AbortSignal,
): Promise<Reply> {
  const entries: Entry[] = [];
  let offset = 0;
  const walk = async (directory: string, lead: string): Promise<void> => {
    for await (const {
      name,
      node: { kind, ino, bytes, mode, mtimeMs, contentId, children },
    } of files.list(directory, signal)) {
      if (
        (contentId ?? children) === undefined ||
        (lead === '' && wanted.names.length > 0 && !wanted.names.includes(name))
      )
        continue;
      if (entries.length >= limits.zipEntriesMax)
        throw new OffshoreError('too-many', {}, { message: `A zip holds at most ${limits.zipEntriesMax} files` });
      // Windows takes a backslash for a slash, and could be led out of its folder.
      const shown = `${lead}${name.replaceAll('\\', '_')}${kind === 'directory' ? '/' : ''}`;
      const entry = {
        path: joinPath(directory, name),
        name: Buffer.from(shown),
        node: { kind, ino, bytes, mode, mtimeMs },
        offset,
        crc: 0,
      };
      entries.push(entry);
      offset += localHead(entry).length + bytes + descriptor(entry).length;
      if (kind === 'directory')
        await walk(entry.path, shown).catch((error: unknown) =>
          isOffshoreError(error, 'permission-denied') ? undefined : Promise.reject(error),
        );
    }
  };
  await walk(wanted.folder, '');
  const listBytes = entries.reduce((sum, entry) => sum + centralHead(entry).length, 0);
  const end = endOf(entries.length, listBytes, offset);
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    for (const entry of entries) {
      yield localHead(entry);
      const file = entry.node.bytes === 0 ? undefined : await files.open(entry.path, signal);
      if (file !== undefined && (file.node.ino !== entry.node.ino || file.node.bytes !== entry.node.bytes))
        throw new OffshoreError('changed');
      for await (const part of file?.read(
        { start: 0, end: file.node.bytes },
        { signal, chunksInFlight: limits.gatewayChunksInFlight },
      ) ?? []) {
        entry.crc = crc32(part, entry.crc);
        yield part;
      }
      yield descriptor(entry);
    }
    yield* entries.map(centralHead);
    yield end;
  }
  const headers = {
    'content-type': 'application/zip',
    'content-length': String(offset + listBytes + end.length),
    'content-disposition': disposition(`${wanted.title}.zip`, 'keep'),
  };
  return { status: 200, headers, body: body() };
}

function localHead({ name, node }: Entry): Buffer {
  const extra = node.bytes < most ? fields() : fields([2, 1], [2, 16], [8, 0], [8, 0]);
  const size = node.bytes < most ? 0 : most;
  return Buffer.concat([
    fields(
      [4, 0x04034b50],
      [2, 45],
      [2, flags],
      [2, 0],
      [4, dosTime(node.mtimeMs)],
      [4, 0],
      [4, size],
      [4, size],
      [2, name.length],
      [2, extra.length],
    ),
    name,
    extra,
  ]);
}

function descriptor({ crc, node: { bytes } }: Entry): Buffer {
  const width = bytes < most ? 4 : 8;
  return fields([4, 0x08074b50], [4, crc], [width, bytes], [width, bytes]);
}

function centralHead({ name, node, crc, offset }: Entry): Buffer {
  const wide = [node.bytes, node.bytes, offset].filter((each) => each >= most).map((each) => [8, each] as const);
  const seconds = Math.min(Math.max(0, Math.floor(node.mtimeMs / 1000)), 2 ** 31 - 1);
  const extra = fields(
    ...(wide.length === 0 ? [] : [[2, 1] as const, [2, 8 * wide.length] as const, ...wide]),
    [2, 0x5455],
    [2, 5],
    [1, 1],
    [4, seconds],
  );
  const size = Math.min(node.bytes, most);
  const mode = ((node.kind === 'directory' ? 0o040700 : 0o100600) | (node.mode & 0o777)) * 0x10000;
  const head = fields(
    [4, 0x02014b50],
    [2, 0x032d],
    [2, 45],
    [2, flags],
    [2, 0],
    [4, dosTime(node.mtimeMs)],
    [4, crc],
    [4, size],
    [4, size],
    [2, name.length],
    [2, extra.length],
    [6, 0],
    [4, mode],
    [4, Math.min(offset, most)],
  );
  return Buffer.concat([head, name, extra]);
}

function endOf(count: number, listBytes: number, offset: number): Buffer {
  const short = fields(
    [4, 0x06054b50],
    [4, 0],
    [2, Math.min(count, 0xffff)],
    [2, Math.min(count, 0xffff)],
    [4, listBytes],
    [4, Math.min(offset, most)],
    [2, 0],
  );
  if (count < 0xffff && offset < most) return short;
  const long = fields(
    [4, 0x06064b50],
    [8, 44],
    [2, 45],
    [2, 45],
    [8, 0],
    [8, count],
    [8, count],
    [8, listBytes],
    [8, offset],
    [4, 0x07064b50],
    [4, 0],
    [8, offset + listBytes],
    [4, 1],
  );
  return Buffer.concat([long, short]);
}

/** Numbers of so many bytes each, the lowest byte first. */
function fields(...all: readonly (readonly [number, number])[]): Buffer {
  return Buffer.from(
    all.flatMap(([bytes, value]) => Array.from({ length: bytes }, (_, at) => Math.floor(value / 256 ** at) % 256)),
  );
}

function dosTime(ms: number): number {
  const at = new Date(Math.min(Math.max(ms, Date.UTC(1980, 0)), Date.UTC(2107, 0)));
  const date = (at.getUTCFullYear() - 1980) * 512 + (at.getUTCMonth() + 1) * 32 + at.getUTCDate();
  return date * 0x10000 + at.getUTCHours() * 2048 + at.getUTCMinutes() * 32 + (at.getUTCSeconds() >> 1);
}
