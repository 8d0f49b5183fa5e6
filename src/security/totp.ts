// Time-based one-time passwords (RFC 6238), with the only parameters that every authenticator app supports: SHA-1, six
// digits and steps of 30 s. It keeps no state: the caller must throttle guesses, and refuse a step that was used.

import { createHmac } from 'node:crypto';
import { base32Alphabet } from '../model/second-factor.ts';

const stepMs = 30_000;

/** The step in which `code` is valid. The neighbours of the current step count too, for slow fingers and clocks. */
export function stepOfCode(
  { secret, code }: { readonly secret: string; readonly code: string },
  wallMs: number,
): number | undefined {
  const current = Math.floor(wallMs / stepMs);
  return [current + 1, current, current - 1].find((step) => step >= 0 && codeAt(secret, step) === code);
}

function codeAt(secret: string, step: number): string {
  const bits = [...secret].reduce((value, letter) => (value << 5n) | BigInt(base32Alphabet.indexOf(letter)), 0n);
  const key = Buffer.from(bits.toString(16).padStart(40, '0'), 'hex');
  const counter = Buffer.from(step.toString(16).padStart(16, '0'), 'hex');
  const digest = createHmac('sha1', key).update(counter).digest();
  const number = digest.readUInt32BE(digest.readUInt8(19) & 0x0f) & 0x7fff_ffff;
  return String(number % 1_000_000).padStart(6, '0');
}
