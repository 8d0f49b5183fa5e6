// Reads the kernel's requests from /dev/fuse until the directory is unmounted (docs/decisions/0085). The event loop
// polls the device where Node.js allows that; otherwise threads wait in blocking reads. Neither closes the device:
// responses still in flight must not reach another file that reuses the descriptor.

import { read } from 'node:fs';
import { Socket, type SocketConstructorOpts } from 'node:net';
import { promisify } from 'node:util';
import { limits } from '../../base/limits.ts';
import type { KernelMessage } from '../../mount/device.ts';
import { errnoCodeOf } from '../errno-code.ts';
import type { DeviceCalls } from './device-calls.ts';
import { RequestBuffers } from './request-buffers.ts';

type MessageHandler = (message: KernelMessage) => void;

interface RequestSource {
  readonly file: number;
  readonly buffers: RequestBuffers;
  readonly calls: DeviceCalls | undefined;
}

/** The part of Node's undocumented binding of libuv's pipes that is used here. */
interface PipeBinding {
  readonly Pipe: new (type: number) => PipeHandle;
  readonly constants: { readonly SOCKET: number };
}

interface PipeHandle {
  /** Zero, or a negative error number. */
  open(file: number): number;
  readStop(): number;
}

export async function readRequests(
  file: number,
  onMessage: MessageHandler,
  calls: DeviceCalls | undefined,
  disconnected: AbortSignal,
): Promise<void> {
  const buffers = new RequestBuffers();
  const handle = maybeOpenAsPipe(file);
  try {
    if (handle !== undefined)
      await readInEventLoop(handle, buffers, withInlinePolling(onMessage, { file, buffers, calls }), disconnected);
    else await Promise.all(Array.from({ length: limits.mountReceivers }, () => readInThread(file, buffers, onMessage)));
  } catch (error) {
    const code = errnoCodeOf(error);
    const isUnmounted = code === 'ENODEV' || code === 'ECONNABORTED';
    if (!isUnmounted && !disconnected.aborted) throw error;
  }
}

/** `new Socket({ fd })` refuses character devices, though libuv can wait for any descriptor that can be polled. */
function maybeOpenAsPipe(file: number): PipeHandle | undefined {
  try {
    const { Pipe, constants } = (process as unknown as { binding(name: string): PipeBinding }).binding('pipe_wrap');
    const handle = new Pipe(constants.SOCKET);
    return handle.open(file) === 0 ? handle : undefined;
  } catch {
    return undefined;
  }
}

function readInEventLoop(
  handle: PipeHandle,
  buffers: RequestBuffers,
  onMessage: MessageHandler,
  disconnected: AbortSignal,
): Promise<never> {
  const onread = {
    buffer: () => buffers.take(),
    callback: (length: number, buffer: Uint8Array): boolean => {
      onMessage(buffers.toMessage(buffer, length));
      return true;
    },
  };
  return new Promise((_, reject) => {
    const socket = new Socket({ handle, onread, readable: true, writable: false } as SocketConstructorOpts);
    socket._destroy = (error) => {
      handle.readStop();
      reject(error);
    };
    disconnected.addEventListener('abort', () => socket.destroy());
  });
}

/**
 * A program sends its next request within microseconds of a response. Waiting for it here saves an event loop
 * iteration.
 */
function withInlinePolling(onMessage: MessageHandler, { file, buffers, calls }: RequestSource): MessageHandler {
  // Runs the promise jobs, as Node.js does between two callbacks.
  const { _tickCallback: runJobs } = process as { _tickCallback?: () => void };
  if (calls === undefined || runJobs === undefined) return onMessage;
  return (message) => {
    onMessage(message);
    const endMs = performance.now() + limits.mountTurnMs;
    for (let count = 1; count < limits.mountRequestsInTurnMax; count += 1) {
      runJobs();
      if (buffers.areAllReleased && performance.now() < endMs) calls.waitUntilReadable(file, limits.mountTurnMs);
      const buffer = buffers.take();
      const length = calls.read(file, buffer, buffer.length);
      // The event loop's own read reports any persistent error.
      if (length <= 0) return buffers.recycle(buffer);
      onMessage(buffers.toMessage(buffer, length));
    }
  };
}

async function readInThread(file: number, buffers: RequestBuffers, onMessage: MessageHandler): Promise<never> {
  const readInto = promisify(read);
  for (;;) {
    const buffer = buffers.take();
    try {
      const { bytesRead } = await readInto(file, buffer, 0, buffer.length, null);
      if (bytesRead === 0) throw new Error('the device is disconnected');
      onMessage(buffers.toMessage(buffer, bytesRead));
    } catch (error) {
      const code = errnoCodeOf(error);
      if (code !== 'ENOENT' && code !== 'EINTR' && code !== 'EAGAIN') throw error;
    }
  }
}
