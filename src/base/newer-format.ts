// Tells a format that this program does not know from damage. The advice differs: upgrade, or discard the data.

import { DecodeError } from './codec.ts';

/**
 * For bytes that have passed their checksum. Formats change only by addition, so a newer program shows in a tag, flag,
 * name or version that decoders report as "unknown", in a wider range, or in fields that follow the known ones.
 */
export function isNewerFormat(error: unknown): boolean {
  return error instanceof DecodeError && /\bunknown\b|trailing bytes|out of range|neither 0 nor 1/.test(error.message);
}
