// Hashes passwords with scrypt. The hash records its parameters, so that they can be raised later.

import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';

/** N, r and p: one of OWASP's equivalent settings. It takes 32 MiB, which a small board can spare. */
const cost = [32_768, 8, 3] as const;

export async function hashPassword(password: string): Promise<string> {
  const salt = randomBytes(16).toString('base64url');
  return ['scrypt', cost.join(), salt, (await derive(password, salt, cost)).toString('base64url')].join('$');
}

/** Takes as long without a hash, so that the time does not reveal which users exist. */
export async function verifyPassword(password: string, hash: string | undefined): Promise<boolean> {
  const [, parameters = cost.join(), salt = '', key] = hash?.split('$') ?? [];
  const derived = await derive(password, salt, parameters.split(',').map(Number));
  return key !== undefined && timingSafeEqual(derived, Buffer.from(key, 'base64url'));
}

/** Keyboards differ in how they encode accented letters, hence the normalization (NIST SP 800-63B). */
function derive(password: string, salt: string, [N = 0, r = 0, p = 0]: readonly number[]): Promise<Buffer> {
  return new Promise((resolve, reject) =>
    scrypt(password.normalize('NFKC'), salt, 32, { N, r, p, maxmem: 256 * N * r }, (error, key) =>
      error === null ? resolve(key) : reject(error),
    ),
  );
}
