// A gateway's end of one tunnel: it joins a WebSocket to a TCP connection with a node. It forwards nothing unless the
// client's first byte begins a TLS handshake, because nodes grant more to plain HTTP from their own machine.

import { connect, type Socket } from 'node:net';
import { emptyBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { limits as generalLimits } from '../../base/limits.ts';
import { tunnelLimits as limits } from '../../base/limits/tunnels.ts';
import type { HttpNode } from '../http-connection.ts';
import { handshakeRecord } from '../tls/shared-port.ts';
import { acceptOf, frameHead, frameHeadBytesMax, FrameReader } from './frames.ts';

export interface RelayOptions {
  readonly client: Socket;
  /** The request's Sec-WebSocket-Key. */
  readonly key: string;
  readonly node: HttpNode;
}

/** Accepts the WebSocket once the node has accepted the connection. If it does not, the client is left untouched. */
export function relay(
  { client, key, node: { host, port } }: RelayOptions,
  { clock, onBytes }: { readonly clock: Clock; readonly onBytes: (count: number) => void },
): Promise<'relaying' | 'unreachable'> {
  // The node's bytes are read behind room for a frame head, and reading pauses until they are written: no copy is needed.
  let buffer = Buffer.allocUnsafeSlow(limits.tunnelFirstBufferBytes);
  const forward = (length: number): boolean => {
    const [head, end] = [frameHead('server', length), frameHeadBytesMax + length];
    const start = frameHeadBytesMax - head.length;
    buffer.set(head, start);
    client.write(buffer.subarray(start, end), () => node.resume());
    if (end === limits.tunnelFirstBufferBytes) buffer = Buffer.allocUnsafeSlow(limits.tunnelBufferBytes);
    onBytes(length);
    return false;
  };
  const node: Socket = connect({
    host,
    port,
    noDelay: true,
    onread: { buffer: () => buffer.subarray(frameHeadBytesMax), callback: forward },
  });
  const cancel = clock.schedule(generalLimits.connectTimeoutMs, () => node.destroy());
  const closeNode = (): void => void node.destroy();
  client.once('close', closeNode);
  return new Promise<'relaying' | 'unreachable'>((resolve) => {
    node.on('error', closeNode).once('close', () => {
      client.off('close', closeNode);
      resolve('unreachable');
    });
    node.once('connect', () => {
      client.write(
        `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: ${acceptOf(key)}\r\n\r\n`,
      );
      client.setTimeout(generalLimits.socketIdleMsMax, () => client.destroy());
      node.once('close', () => client.end(frameHead('server', 0, 'close'), () => client.destroy()));
      forwardToNode(client, node, onBytes);
      resolve('relaying');
    });
  }).finally(cancel);
}

function forwardToNode(client: Socket, node: Socket, onBytes: (count: number) => void): void {
  let hasBegun = false;
  const frames = new FrameReader('server', client, (payload) => {
    if (!hasBegun && payload[0] !== handshakeRecord) node.destroy();
    if (node.destroyed) return;
    hasBegun = true;
    node.write(payload);
    onBytes(payload.length);
  });
  // Bytes read, not payloads: a payload of one byte keeps its whole buffer in memory.
  let [received, written] = [0, 0];
  const flush = (): void => {
    const flushed = received;
    node.write(emptyBytes, () => {
      written = flushed;
      client.resume();
    });
    node.uncork();
  };
  client.once('end', () => node.destroy());
  client.on('data', (bytes: Buffer) => {
    if (node.destroyed) return;
    // TLS delivers 16 KiB at a time. All that arrive in one turn of the event loop share a system call.
    if (node.writableCorked === 0) {
      node.cork();
      setImmediate(flush);
    }
    received += bytes.length;
    if (received - written > limits.tunnelBufferBytes) client.pause();
    if (frames.take(bytes) === 'over') node.destroy();
  });
}
