// Random values of the nouns in `base`, and the way to make records that equal the code's own. Every property test builds on these.

import * as fc from 'fast-check';
import { toHex } from '../../src/base/bytes.ts';

/** An object like the code's own; fast-check's have no prototype and equal nothing. `optional` fields are absent at times. */
export function plain<T>(fields: { readonly [Name in keyof NoInfer<T>]-?: fc.Arbitrary<unknown> }, ...optional: readonly (keyof NoInfer<T>)[]): fc.Arbitrary<T> {
  const requiredKeys = (Object.keys(fields) as (keyof T)[]).filter((name) => !optional.includes(name));
  // Brands say nothing at run time, so fields are given as what they are made of.
  return fc.record(fields as Record<string, fc.Arbitrary<unknown>>, { noNullPrototype: true, requiredKeys: requiredKeys as string[] }) as unknown as fc.Arbitrary<T>;
}

/** Indexes, counts, lengths: small ones, and those at the ends of their encodings. */
export const number: fc.Arbitrary<number> = fc.oneof(
  fc.nat(300), fc.constantFrom(0, 127, 128, 2 ** 14, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 49, Number.MAX_SAFE_INTEGER), fc.maxSafeNat(),
);

export const positive: fc.Arbitrary<number> = number.map((value) => Math.max(1, value));

export const signed: fc.Arbitrary<number> = fc.oneof(number, positive.map((value) => -value));

export const u32: fc.Arbitrary<number> = fc.integer({ min: 0, max: 0xffff_ffff });

export const bytes: fc.Arbitrary<Uint8Array> = fc.uint8Array({ maxLength: 40 });

const surrogates = { first: 0xd800, count: 0x800 };

/**
 * Any Unicode scalar value, like fast-check's unit `binary`, which takes over a second to build a table of all of them.
 * The inverse mapping lets fast-check insert dangerous strings such as `__proto__`.
 */
export const character: fc.Arbitrary<string> = fc.nat(0x10ffff - surrogates.count).map(
  (index) => String.fromCodePoint(index < surrogates.first ? index : index + surrogates.count),
  (value) => {
    if (typeof value !== 'string' || !/^\P{Surrogate}$/u.test(value)) throw new Error('not a single character');
    const code = value.codePointAt(0) ?? 0;
    return code < surrogates.first ? code : code - surrogates.count;
  },
);

/** Well-formed, of one to four bytes a character. */
export const text: fc.Arbitrary<string> = fc.oneof(fc.string({ maxLength: 12 }), fc.string({ unit: character, maxLength: 8 }));

/** An identifier of so many bytes. */
export function hex(length: number): fc.Arbitrary<string> {
  return fc.uint8Array({ minLength: length, maxLength: length }).map(toHex);
}

export function list<T>(item: fc.Arbitrary<T>, maxLength = 4): fc.Arbitrary<T[]> {
  return fc.array(item, { maxLength });
}
