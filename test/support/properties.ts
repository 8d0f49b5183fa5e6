// How property tests search. A usual run has a fixed seed, so that its result depends on the commit alone. OFFSHORE_PROPERTY_RUNS multiplies
// the runs of all properties and takes new seeds: `OFFSHORE_PROPERTY_RUNS=100 node scripts/test.mjs codecs` is a long search.

import * as fc from 'fast-check';
import { assert } from '../../src/base/assert.ts';

const wanted = process.env['OFFSHORE_PROPERTY_RUNS'];
const times = Number(wanted ?? 1);
assert(times > 0 && Number.isFinite(times), 'OFFSHORE_PROPERTY_RUNS must be a number above 0');
if (wanted === undefined) fc.configureGlobal({ seed: 1 });

/** Parameters of `fc.assert` for a property that is tried `count` times in a usual run. A failure shows its seed, the smallest case and the error. */
export function runs(count: number): { readonly numRuns: number; readonly includeErrorInReport: true } {
  return { numRuns: Math.ceil(count * times), includeErrorInReport: true };
}

/** Steps to be played one after the other. Without `size` fast-check makes ten at most, whatever `maxLength` says. */
export function sequence<Step>(step: fc.Arbitrary<Step>, maxLength: number): fc.Arbitrary<Step[]> {
  return fc.array(step, { minLength: 1, maxLength, size: 'max' });
}
