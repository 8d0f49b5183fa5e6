// What a user receives on turning on a second factor: the key for an authenticator app, and single-use recovery codes.
// The browser generates both. The leader verifies codes (`roles/tracker/accounts/second-factors.ts`).

import { limits } from '../base/limits.ts';

export const base32Alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

export interface NewSecondFactor {
  /** 160 bits in base32. */
  readonly secret: string;
  readonly recoveryCodes: readonly string[];
}

export function generateSecondFactor(randomBytes: (length: number) => Uint8Array): NewSecondFactor {
  const letters = (length: number): string =>
    [...randomBytes(length)].map((byte) => base32Alphabet[byte % 32]).join('');
  return {
    secret: letters(32),
    recoveryCodes: Array.from({ length: limits.recoveryCodes }, () => `${letters(5)}-${letters(5)}`.toLowerCase()),
  };
}

/** The URL in the QR code. Apps show `account`, and a colon would end the issuer's name early. */
export function authenticatorUrl({ secret, account }: { readonly secret: string; readonly account: string }): string {
  return `otpauth://totp/OFFSHORE:${encodeURIComponent(account.replaceAll(':', '.'))}?secret=${secret}&issuer=OFFSHORE`;
}
