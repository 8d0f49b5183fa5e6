// The calls that store bytes. Small unconditional writes go in groups, and all others one by one.

import { EventEmitter } from 'node:events';
import { orAborted } from '../async/abort.ts';
import { limits } from '../base/limits.ts';
import type { FileSource, RemoteFiles, UploadSource } from '../client/remote-files.ts';
import type { AttributeChange, Expect } from '../model/operation.ts';
import type { FileData, FileSystem, WriteFileOptions } from './api.ts';
import { invalidArgument, parseData, parsePath, withEncoding } from './arguments.ts';
import type { Calls } from './calls.ts';
import { preconditionOf } from './stats.ts';
import { writableOf } from './streams.ts';
import { WriteGroups } from './write-groups.ts';

export interface WriteTarget {
  readonly attributes: AttributeChange;
  readonly expect?: Expect;
}

export const writeOptions = ['encoding', 'mode', 'ifVersion'] as const;

export function writesOf(
  files: RemoteFiles,
  calls: Calls,
): Pick<FileSystem, 'writeFile' | 'appendFile' | 'createWriteStream'> {
  const groups = new WriteGroups(files, calls.closing);
  const store = async (
    source: UploadSource,
    path: string,
    options: WriteFileOptions,
    signal: AbortSignal,
  ): Promise<void> => {
    const target = { ...writeTargetOf(options), signal };
    if (options.flag === 'a') await files.edit(parsePath(path), { kind: 'write', at: 'end', source }, target);
    else await files.upload(source, parsePath(path), target);
  };
  const writes: Pick<FileSystem, 'writeFile' | 'createWriteStream'> = {
    writeFile(path, data, given) {
      const options = withEncoding(given);
      return calls.runUnlimited(
        { name: 'writeFile', path, options, supported: [...writeOptions, 'flag'] },
        (signal) => {
          // The caller's iterable may never yield again, so an abort does not wait for it.
          if (isAsyncIterable(data))
            return orAborted(
              store({ kind: 'stream', stream: bytesOf(data, options.encoding) }, path, options, signal),
              signal,
            );
          const source = sourceOf(parseData(data, options.encoding));
          const { attributes, expect } = writeTargetOf(options);
          return source.bytes <= limits.smallFileBytes && expect === undefined && options.flag !== 'a'
            ? groups.write({ path: parsePath(path), source, attributes }, signal)
            : calls.limit(signal, () => store(source, path, options, signal));
        },
      );
    },
    createWriteStream(path, given) {
      const options = withEncoding(given);
      return writableOf(
        calls,
        { name: 'createWriteStream', path, options, supported: [...writeOptions, 'flags'] },
        async (stream, signal, onOpen) => {
          const fileOptions = { ...options, flag: options.flags };
          await calls.limit(signal, () =>
            files.checkUpload(parsePath(path), 0, { ...writeTargetOf(fileOptions), signal, asks: 'always' }),
          );
          onOpen();
          await store({ kind: 'stream', stream }, path, fileOptions, signal);
        },
      );
    },
  };
  return {
    ...writes,
    appendFile: (path, data, given) => writes.writeFile(path, data, { flag: 'a', ...withEncoding(given) }),
  };
}

export function writeTargetOf(options: WriteFileOptions): WriteTarget {
  const attributes = options.mode === undefined ? {} : { mode: options.mode & 0o7777 };
  if (options.flag !== 'wx') return { attributes, ...preconditionOf(options) };
  if (options.ifVersion !== undefined) throw invalidArgument("The option 'ifVersion' cannot be combined with 'wx'");
  return { attributes, expect: { kind: 'absent' } };
}

/** Reads copies: bytes that the caller changed after they were hashed would make the file unreadable. */
export function sourceOf(bytes: Uint8Array): FileSource {
  return {
    kind: 'file',
    bytes: bytes.length,
    read: async (offset, length) => Buffer.from(bytes.subarray(offset, offset + length)),
  };
}

function isAsyncIterable(data: unknown): data is AsyncIterable<FileData> {
  return typeof data === 'object' && data !== null && Symbol.asyncIterator in data;
}

/** The client may read later. A Node stream that fails before then must already have a listener, or it ends the process. */
function bytesOf(data: AsyncIterable<FileData>, encoding: BufferEncoding | undefined): AsyncIterable<Uint8Array> {
  if (data instanceof EventEmitter) data.on('error', () => {});
  return (async function* () {
    for await (const part of data) yield parseData(part, encoding);
  })();
}
