// Recognizes data that will not compress, such as photos, videos and archives, from a sample of its bytes.

const counts = new Uint16Array(256);

/** Whether two sampled bytes are equal about as rarely as in random data. */
export function looksRandom(bytes: Uint8Array, sampleBytes: number): boolean {
  counts.fill(0);
  // Runs of 16 bytes touch few cache lines. An odd stride does not resonate with records of a fixed size.
  const stride = Math.max(16, Math.floor((16 * bytes.length) / sampleBytes) | 1);
  let samples = 0;
  let equalPairs = 0;
  for (let start = 0; start + 16 <= bytes.length; start += stride) {
    for (let at = start; at < start + 16; at += 1) {
      const byte = bytes[at] as number;
      equalPairs += counts[byte] as number;
      counts[byte] = (counts[byte] as number) + 1;
    }
    samples += 16;
  }
  return 256 * equalPairs <= 0.6 * samples * samples;
}
