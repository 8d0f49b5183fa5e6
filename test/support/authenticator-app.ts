// An authenticator app for tests, written from RFC 6238 without the product's code.

import { createHmac, randomBytes } from 'node:crypto';
import { generateSecondFactor } from '../../src/model/second-factor.ts';

/**
 * The cluster accepts the previous step, the current one and the next, each once and in order. So the first two codes
 * of a key are `ahead` 0 and 1, however slowly a test runs.
 */
export function codeOf(secret: string, ahead = 0): string {
  const bits = [...secret].map((letter) =>
    'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0'),
  );
  const key = Buffer.from((bits.join('').match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
  const counter = Buffer.alloc(8);
  counter.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30_000) + ahead));
  const digest = createHmac('sha1', key).update(counter).digest();
  return String((digest.readUInt32BE((digest.at(-1) ?? 0) % 16) % 2 ** 31) + 10 ** 10).slice(-6);
}

/** The account change that turns on a new second factor. */
export function newFactorChange() {
  const factor = generateSecondFactor(randomBytes);
  return { kind: 'second-factor-on', ...factor, code: codeOf(factor.secret) } as const;
}
