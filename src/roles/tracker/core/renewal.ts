// Decides when the certificate of the domain name is ordered. Waits are measured in cluster age, so neither a new
// leader nor a clock that jumps shortens them.

import { limits } from '../../../base/limits.ts';
import { hour } from '../../../base/limits/measures.ts';

export interface Validity {
  readonly fromMs: number;
  readonly expiresMs: number;
  /** The cluster's age when it got the certificate. */
  readonly issuedAge: number;
}

export interface OrderHistory {
  /** The cluster's age at each of the latest orders, oldest first. */
  readonly ages: readonly number[];
  /** Orders since the last good certificate. An order counts from its start, because its leader may die. */
  readonly failures: number;
}

interface Now {
  readonly age: number;
  readonly wallMs: number;
}

/** Zero if an order is due: when a third of the lifetime is left, and the limits allow one. */
export function msUntilOrder(validity: Validity | undefined, { ages, failures }: OrderHistory, now: Now): number {
  const backoffMs = Math.min(limits.acmeRetryMsMax, limits.acmeRetryMs * 2 ** (failures - 1));
  return Math.max(
    0,
    validity === undefined ? 0 : remainingMs(validity, now) - lifetimeMs(validity) / 3,
    failures === 0 ? 0 : (ages.at(-1) ?? 0) + backoffMs - now.age,
    (ages.at(-limits.acmeOrdersPerHourMax) ?? -hour) + hour - now.age,
  );
}

export function isAboutToExpire(validity: Validity, now: Now): boolean {
  return remainingMs(validity, now) < Math.min(limits.certificateAlarmMs, lifetimeMs(validity) / 4);
}

/** A clock that is behind must not hide an expiry. */
function remainingMs(validity: Validity, { age, wallMs }: Now): number {
  return Math.min(validity.expiresMs - wallMs, validity.issuedAge + lifetimeMs(validity) - age);
}

function lifetimeMs({ fromMs, expiresMs }: Validity): number {
  return expiresMs - fromMs;
}
