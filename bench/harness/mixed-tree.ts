// A tree like a household's: by size, 45% videos, 35% photos, 15% logs, and 5% small documents. Videos and photos are
// random. Logs and documents compress to about a third. No two files share content.

import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { seededRng } from '../../src/base/rng.ts';

export function writeMixedTree(
  top: string,
  { bytes, documents }: { readonly bytes: number; readonly documents: number },
): void {
  const rng = seededRng(1);
  const kinds = [
    { name: 'videos', share: 0.45, count: Math.ceil(bytes / 250e6), content: randomBytes },
    { name: 'photos', share: 0.35, count: Math.ceil(bytes / 8e6), content: randomBytes },
    { name: 'logs', share: 0.15, count: Math.ceil(bytes / 50e6), content: randomText },
    { name: 'documents', share: 0.05, count: documents, content: randomText },
  ];
  for (const { name, share, count, content } of kinds) {
    const weights = Array.from({ length: count }, () => 0.02 + rng() ** 2);
    const scale = (bytes * share) / weights.reduce((sum, weight) => sum + weight);
    for (const [at, weight] of weights.entries()) {
      const path = `${top}/${name}/${Math.floor(at / 400)}/${Math.floor(at / 20)}/${at}`;
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content(Math.round(weight * scale)));
    }
  }
}

const wordBytes = 8;
const words = new Float64Array(
  Uint8Array.from(randomBytes(512 * wordBytes), (byte, at) => (at % wordBytes === 0 ? 32 : 97 + (byte % 26))).buffer,
);

function randomText(bytes: number): Uint8Array {
  const text = new Float64Array(Math.ceil(bytes / wordBytes));
  for (let at = 0; at < text.length; at += 1) text[at] = words[Math.floor(Math.random() * words.length)] as number;
  return new Uint8Array(text.buffer, 0, bytes);
}
