// WebSocket framing (RFC 6455) for a stream of bytes. Payloads pass through as they arrive: no message is reassembled,
// so a frame of any length costs no memory.

import { createHash } from 'node:crypto';
import type { Writable } from 'node:stream';

export type Side = 'client' | 'server';

const opcodes = { continuation: 0, binary: 2, close: 8, ping: 9, pong: 10 } as const;
const controlBytesMax = 125;
export const frameHeadBytesMax = 14;

/** The value of Sec-WebSocket-Accept. */
export function acceptOf(key: string): string {
  return createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
}

/**
 * A client's mask is zero, which leaves the payload as it is. Masks keep a web page from choosing the bytes that a
 * proxy sees (RFC 6455, 10.3), and these bytes are ciphertext.
 */
export function frameHead(from: Side, length: number, kind: keyof typeof opcodes = 'binary'): Buffer {
  const lengthBytes = length <= controlBytesMax ? 0 : length < 2 ** 16 ? 2 : 8;
  const head = Buffer.allocUnsafe(2 + lengthBytes + (from === 'client' ? 4 : 0)).fill(0);
  head[0] = 0x80 | opcodes[kind];
  head[1] = (from === 'client' ? 0x80 : 0) | (lengthBytes === 0 ? length : lengthBytes === 2 ? 126 : 127);
  if (lengthBytes === 2) head.writeUInt16BE(length, 2);
  if (lengthBytes === 8) head.writeUInt32BE(length, 6);
  return head;
}

export class FrameReader {
  readonly #side: Side;
  readonly #socket: Writable;
  readonly #onPayload: (bytes: Buffer) => void;
  /** The current frame's head, followed by its payload if it is a control frame. */
  readonly #head = Buffer.alloc(frameHeadBytesMax + controlBytesMax);
  #filled = 0;
  /** The payload bytes of the current data frame that have not arrived yet. */
  #remaining = 0;
  /** Rotated so that its highest byte applies to the next payload byte. */
  #mask = 0;

  /** Pings are answered on `socket`, so everything else must be written to it in whole frames. */
  constructor(side: Side, socket: Writable, onPayload: (bytes: Buffer) => void) {
    this.#side = side;
    this.#socket = socket;
    this.#onPayload = onPayload;
  }

  /** Unmasks `bytes` in place. `over`: the peer has closed the WebSocket, or has broken the protocol. */
  take(bytes: Buffer): 'more' | 'over' {
    for (let at = 0; at < bytes.length; ) {
      if (this.#remaining > 0) {
        const payload = bytes.subarray(at, at + this.#remaining);
        at += payload.length;
        this.#remaining -= payload.length;
        this.#onPayload(this.#unmask(payload));
      } else {
        this.#head[this.#filled++] = bytes[at++] ?? 0;
        if (this.#filled >= 2 && this.#takeHead() === 'over') return 'over';
      }
    }
    return 'more';
  }

  #takeHead(): 'more' | 'over' {
    const head = this.#head;
    const [first, second] = [head.readUInt8(0), head.readUInt8(1)];
    // With the reserved bits, which only extensions may set.
    const [opcode, short, isMasked] = [first & 0x7f, second & 0x7f, second >= 0x80];
    const isData = opcode === opcodes.binary || opcode === opcodes.continuation;
    const isPing = (opcode === opcodes.ping || opcode === opcodes.pong) && short <= controlBytesMax;
    if (!(isData || isPing) || isMasked !== (this.#side === 'server')) return 'over';
    const end = (short === 127 ? 10 : short === 126 ? 4 : 2) + (isMasked ? 4 : 0);
    if (this.#filled < end + (isPing ? short : 0)) return 'more';
    this.#filled = 0;
    this.#mask = isMasked ? head.readInt32BE(end - 4) : 0;
    if (isData) this.#remaining = short === 127 ? head.readUIntBE(4, 6) : short === 126 ? head.readUInt16BE(2) : short;
    // A peer that does not read must not fill our memory with pongs.
    else if (opcode === opcodes.ping && !this.#socket.writableNeedDrain)
      this.#socket.write(
        Buffer.concat([frameHead(this.#side, short, 'pong'), this.#unmask(head.subarray(end, end + short))]),
      );
    return short === 127 && head.readUInt16BE(2) !== 0 ? 'over' : 'more';
  }

  /** Our own clients need no work here, but a proxy may frame the bytes again. */
  #unmask(payload: Buffer): Buffer {
    for (let at = 0; this.#mask !== 0 && at < payload.length; at += 1) {
      this.#mask = (this.#mask << 8) | (this.#mask >>> 24);
      payload[at] = (payload[at] ?? 0) ^ this.#mask;
    }
    return payload;
  }
}
