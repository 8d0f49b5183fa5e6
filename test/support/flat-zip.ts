// Builds a ZIP archive of a flat directory of in-memory files.

import { OffshoreError } from '../../src/base/errors.ts';
import type { RemoteFile } from '../../src/client/remote-files.ts';
import { zipOf } from '../../src/gateway/zip.ts';
import type { NodeInfo } from '../../src/model/node-info.ts';

export interface FlatFile {
  readonly name: string;
  readonly bytes?: Buffer;
  readonly mtimeMs?: number;
}

const { signal } = new AbortController();

/** Returns the archive and the value of its Content-Length header. */
export async function zipOfFlatDirectory(
  entries: readonly FlatFile[],
  reserve: (bytes: number) => void = () => undefined,
): Promise<{ readonly zip: Buffer; readonly length: number }> {
  const opened = new Map(entries.map((file, ino) => [`/${file.name}`, toRemoteFile(file, ino)]));
  const open = async (path: string): Promise<RemoteFile> =>
    opened.get(path) ?? Promise.reject(new OffshoreError('not-found'));
  const files = {
    open,
    stat: async (path: string) => (await open(path)).node,
    async *list() {
      for (const [path, { node }] of opened) yield { name: path.slice(1), node };
    },
  };
  const { headers, body } = await zipOf(
    files,
    { directory: '/', names: [], title: 'all' },
    { signal, reserve, read: (file, range) => file.read(range, { signal }) },
  );
  const parts: Uint8Array[] = [];
  for await (const part of body as AsyncIterable<Uint8Array>) parts.push(part);
  return { zip: Buffer.concat(parts), length: Number(headers?.['content-length']) };
}

function toRemoteFile({ bytes = Buffer.alloc(0), mtimeMs = 0 }: FlatFile, ino: number): RemoteFile {
  const node = { kind: 'file', ino, bytes: bytes.length, mode: 0o644, mtimeMs, contentId: 'ab' } as NodeInfo;
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    for (let at = 0; at < bytes.length; at += 100_000) yield bytes.subarray(at, at + 100_000);
  }
  return { node, read } as unknown as RemoteFile;
}
