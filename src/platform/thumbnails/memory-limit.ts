// Sets the maximum in a WebAssembly module's memory section (WebAssembly 2.0, 5.5.8). The codecs declare 2 GiB or no
// maximum, and Node's resource limits do not cover WebAssembly memory.

import { assert } from '../../base/assert.ts';

const pageBytes = 65_536;

export function withMemoryLimit(wasm: Uint8Array, bytesMax: number): Uint8Array {
  let at = 8;
  const readNumber = (): number => {
    for (let value = 0, shift = 0; ; shift += 7) {
      const byte = wasm[at++] ?? 0;
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
  };
  for (;;) {
    assert(at < wasm.length, 'a codec defines its own memory');
    const start = at;
    const [section, bytes] = [readNumber(), readNumber()];
    const end = at + bytes;
    if (section === 5) {
      const [memories, , initialPages] = [readNumber(), readNumber(), readNumber()];
      assert(memories === 1, 'a codec has one memory');
      const body = [1, 1, ...toLeb128(initialPages), ...toLeb128(Math.floor(bytesMax / pageBytes))];
      return Buffer.concat([wasm.subarray(0, start), Uint8Array.of(5, body.length, ...body), wasm.subarray(end)]);
    }
    at = end;
  }
}

function toLeb128(pages: number): number[] {
  return [(pages & 0x7f) | 0x80, ((pages >> 7) & 0x7f) | 0x80, pages >> 14];
}
