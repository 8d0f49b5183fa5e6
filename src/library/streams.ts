// Connects Node's streams to the client's iterables, with backpressure. Destroying a stream aborts its transfer, and an
// aborted transfer destroys its stream, even while the stream is idle.

import { Readable, Writable } from 'node:stream';
import { notNeeded, onAbort, orAborted, toAbortError } from '../async/abort.ts';
import { Canceller } from '../async/canceller.ts';
import { joinSignals } from '../async/join-signals.ts';
import type { ReadStream, WriteStream } from './api.ts';
import type { Call, Calls } from './calls.ts';

type StreamCall = Call & {
  readonly path: string;
  readonly options: { readonly encoding?: BufferEncoding | undefined };
};

export function readableOf(
  calls: Calls,
  call: StreamCall,
  parts: (signal: AbortSignal, onOpen: () => void) => AsyncIterable<Buffer>,
): ReadStream {
  let resume = (): void => {};
  const stream = Object.assign(new Readable({ read: () => resume() }), { path: call.path, bytesRead: 0 });
  void transfer(calls, call, stream, async (signal) => {
    if (call.options.encoding !== undefined) stream.setEncoding(call.options.encoding);
    for await (const part of parts(signal, () => emitOpen(stream))) {
      stream.bytesRead += part.length;
      const resumed = new Promise<void>((resolve) => {
        resume = resolve;
      });
      if (!stream.push(part)) await orAborted(resumed, signal);
    }
    stream.push(null);
  });
  return stream;
}

export function writableOf(
  calls: Calls,
  call: StreamCall,
  store: (parts: AsyncIterable<Uint8Array>, signal: AbortSignal, onOpen: () => void) => Promise<void>,
): WriteStream {
  const writes = new Readable({ objectMode: true, read() {} }).on('error', () => {});
  const writable: Writable = new Writable({
    write: (part, _encoding, done) => void writes.push({ part, done }),
    final: (done) => {
      writes.push(null);
      void stored.then(() => done(stream.errored));
    },
  });
  const stream = Object.assign(writable, { path: call.path, bytesWritten: 0 });
  async function* parts(): AsyncGenerator<Uint8Array> {
    for await (const { part, done } of writes as AsyncIterable<{ part: Buffer; done(): void }>) {
      yield part;
      stream.bytesWritten += part.length;
      // The client has copied the part, so the caller may reuse its buffer.
      done();
    }
  }
  const stored: Promise<void> = transfer(calls, call, stream, (signal) => {
    stream.setDefaultEncoding(call.options.encoding ?? 'utf8');
    onAbort(signal, () => writes.destroy(toAbortError(signal)));
    return store(parts(), signal, () => emitOpen(stream));
  });
  return stream;
}

function emitOpen(stream: Readable | Writable): void {
  for (const event of ['open', 'ready']) stream.emit(event);
}

/** Never rejects: the stream gets the error. */
async function transfer(
  calls: Calls,
  call: Call,
  stream: Readable | Writable,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const destroyed = new Canceller();
  stream.once('close', () => destroyed.abort(notNeeded));
  await calls
    .runUnlimited(call, (outer) => {
      const { signal, off } = joinSignals(destroyed.signal, outer);
      return work(signal).finally(off);
    })
    .catch((error: Error) => stream.destroy(error));
}
