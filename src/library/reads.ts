// The calls that only read. They serve the present and views of the past alike.

import { chunkBuffers } from '../async/chunk-buffers.ts';
import { OffshoreError } from '../base/errors.ts';
import { libraryLimits as limits } from '../base/limits/library.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import type { Conditional, Dirent, ReadableFileSystem, ReaddirOptions, ReadStreamOptions } from './api.ts';
import { invalidArgument, parsePath, withEncoding } from './arguments.ts';
import type { Calls } from './calls.ts';
import { NodeStats, versionOf } from './stats.ts';
import { readableOf } from './streams.ts';

type Reads = Omit<ReadableFileSystem, 'close' | typeof Symbol.asyncDispose>;

export function readsOf(files: RemoteFiles, calls: Calls): Reads {
  const open = async (path: string, { ifVersion }: Conditional, signal: AbortSignal): Promise<RemoteFile> => {
    const file = await files.open(parsePath(path), signal);
    if (ifVersion !== undefined && ifVersion !== versionOf(file.node)) throw new OffshoreError('precondition-failed');
    return file;
  };

  const readdir = (
    path: string,
    options: ReaddirOptions & { readonly withFileTypes?: boolean } = {},
  ): Promise<(string | Dirent)[]> =>
    calls.run({ name: 'readdir', path, options, supported: ['withFileTypes', 'recursive'] }, async (signal) => {
      const entries: (string | Dirent)[] = [];
      const directories = [{ parentPath: parsePath(path), prefix: '' }];
      for (const { parentPath, prefix } of directories)
        for await (const { name, node } of files.list(parentPath, signal)) {
          entries.push(
            options.withFileTypes ? Object.assign(new NodeStats(node), { name, parentPath }) : prefix + name,
          );
          if (options.recursive && node.kind === 'directory')
            directories.push({ parentPath: parsePath(`${parentPath}/${name}`), prefix: `${prefix}${name}/` });
        }
      return entries;
    });

  const readFile = (path: string, given?: BufferEncoding | ReadStreamOptions): Promise<string | Buffer> => {
    const options = withEncoding(given);
    return calls.run({ name: 'readFile', path, options, supported: ['encoding', 'ifVersion'] }, async (signal) => {
      const bytes = await readWhole(await open(path, options, signal), signal);
      return options.encoding === undefined ? bytes : bytes.toString(options.encoding);
    });
  };

  return {
    readdir: readdir as Reads['readdir'],
    readFile: readFile as Reads['readFile'],
    stat: (path, options = {}) =>
      calls.run(
        { name: 'stat', path, options },
        async (signal) => new NodeStats(await files.stat(parsePath(path), 'final-symlink', signal)),
      ),
    lstat: (path, options = {}) =>
      calls.run(
        { name: 'lstat', path, options },
        async (signal) => new NodeStats(await files.stat(parsePath(path), 'never', signal)),
      ),
    createReadStream(path, given) {
      const options = withEncoding(given);
      const call = {
        name: 'createReadStream',
        path,
        options,
        supported: ['encoding', 'start', 'end', 'ifVersion'],
      } as const;
      return readableOf(calls, call, async function* (signal, onOpen) {
        const { start = 0, end = Infinity } = options;
        if (start > end) throw invalidArgument("The option 'start' must not be greater than 'end'");
        const file = await calls.limit(signal, () => open(path, options, signal));
        onOpen();
        if (start >= file.node.bytes) return;
        for await (const part of file.read(
          { start, end: Math.min(end + 1, file.node.bytes) },
          { signal, fetch: 'blocks' },
        )) {
          // The part belongs to a pool or a cache, and the caller may keep or change what it gets.
          const copy = Buffer.from(part);
          chunkBuffers.sent(part);
          yield copy;
        }
      });
    },
  };
}

async function readWhole(file: RemoteFile, signal: AbortSignal): Promise<Buffer> {
  const end = file.node.bytes;
  if (end > limits.readFileBytesMax)
    throw new OffshoreError('file-too-large', { hint: 'Use createReadStream for files of more than 2 GiB.' });
  const bytes = Buffer.allocUnsafe(end);
  let offset = 0;
  for await (const part of file.read({ start: 0, end }, { signal })) {
    bytes.set(part, offset);
    offset += part.length;
    chunkBuffers.sent(part);
  }
  return bytes;
}
