// Decrypts the chunks of a backup on another thread, because the main thread is the bottleneck of a restore. The thread
// starts on first use, and ends when it has been idle for a second.

import { Worker } from 'node:worker_threads';
import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { DecryptOwned } from '../../backup/store/cipher.ts';

// Source text, because a bundle has no second file to start. It frees outputs as async/free-buffer.ts does.
const threadSource = `
const { parentPort } = require('node:worker_threads');
const { createDecipheriv } = require('node:crypto');
const closedPort = new MessageChannel().port1;
closedPort.close();
parentPort.on('message', ({ key, nonce, label, tag, body }) => {
  const cipher = createDecipheriv('aes-256-gcm', key, nonce).setAAD(Buffer.from(label)).setAuthTag(tag);
  for (let at = 0; at < body.length; at += 98304) {
    const plain = cipher.update(body.subarray(at, at + 98304));
    body.set(plain, at);
    closedPort.postMessage(undefined, [plain.buffer]);
  }
  try {
    cipher.final();
  } catch {
    return parentPort.postMessage(undefined);
  }
  parentPort.postMessage(body, [body.buffer]);
});
`;

/** In the order of their jobs. */
const waiting: { resolve(plain: Uint8Array | undefined): void; reject(error: Error): void }[] = [];
let worker: Worker | undefined;

export const decryptInThread: DecryptOwned = (job) =>
  new Promise((resolve, reject) => {
    worker ??= startThread();
    worker.postMessage(job, [job.body.buffer as ArrayBuffer]);
    worker.ref();
    waiting.push({ resolve, reject });
  });

function startThread(): Worker {
  const started = new Worker(threadSource, { eval: true });
  const stop = (): void => {
    if (worker === started) worker = undefined;
    void started.terminate();
  };
  const idle = setTimeout(() => waiting.length === 0 && stop(), 1000).unref();
  started.on('message', (plain: Uint8Array | undefined) => {
    if (plain !== undefined) chunkBuffers.adopt(plain);
    waiting.shift()?.resolve(plain);
    idle.refresh();
    if (waiting.length === 0) started.unref();
  });
  return started.on('error', (error) => {
    stop();
    for (const { reject } of waiting.splice(0)) reject(error);
  });
}
