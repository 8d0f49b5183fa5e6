// Skips tests that cannot run on this machine. telling-uvu.ts reports each skip with its reason, and scripts/test.mjs
// counts it as skipped instead of passed.

import { pathOfProgram } from './installed.ts';

/** What a test needs and this machine lacks. */
export interface MissingRequirement {
  /** `program` is only for what scripts/testing/programs.mjs installs: in CI, such a skip is a failure. */
  readonly kind: 'program' | 'privilege' | 'kernel feature' | 'processor feature' | 'outside data';
  readonly reason: string;
}

export class Skipped extends Error {
  readonly missing: MissingRequirement;

  constructor(missing: MissingRequirement) {
    super(missing.reason);
    this.missing = missing;
  }
}

/** Stops the running test. It throws, so `finally` blocks still clean up. */
export function skip(kind: MissingRequirement['kind'], reason: string): never {
  throw new Skipped({ kind, reason });
}

export function skipIf(missing: MissingRequirement | undefined): void {
  if (missing !== undefined) throw new Skipped(missing);
}

export function missingProgram(name: string): MissingRequirement | undefined {
  return pathOfProgram(name) === undefined ? { kind: 'program', reason: `${name} is not installed` } : undefined;
}

export function requireProgram(name: string): void {
  skipIf(missingProgram(name));
}

let missingInGroup: MissingRequirement | undefined;

/** If something is missing, every test that `declare` adds is skipped, and its `before` and `after` hooks do not run. */
export function skipGroupIf(missing: MissingRequirement | undefined, declare: () => void): void {
  const outer = missingInGroup;
  missingInGroup = outer ?? missing;
  try {
    declare();
  } finally {
    missingInGroup = outer;
  }
}

/** What the group that is being declared lacks, if anything. */
export function missingForGroup(): MissingRequirement | undefined {
  return missingInGroup;
}
