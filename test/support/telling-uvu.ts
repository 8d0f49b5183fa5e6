// What tests get for 'uvu' (scripts/telling-tests.mjs). uvu takes the `details` of any error for text; an OffshoreError has details of its
// own, and uvu then ended the suite without a word about what failed. Here such an error arrives as a plain one.
// It also reports skipped tests (skip.ts), which uvu takes for passed: scripts/testing/run-group.mjs corrects the count.

import * as uvu from 'uvu';
import { missingForGroup, Skipped, skipIf } from './skip.ts';

export const test = telling(uvu.test);

export function suite<T>(title?: string, context?: T): uvu.Test<T> {
  return telling(uvu.suite(title, context));
}

function telling<T>(tests: uvu.Test<T>): uvu.Test<T> {
  const add = (name: string, handler: uvu.Callback<T>): void => {
    const missing = missingForGroup();
    tests(name, async (context) => {
      try {
        skipIf(missing);
        await handler(context);
      } catch (error) {
        if (!(error instanceof Skipped)) throw isTold(error) ? error : plain(error);
        process.stdout.write(`\nSKIP ${JSON.stringify({ ...error.missing, name })}\n`);
      }
    });
  };
  return Object.assign(add, { only: tests.only, skip: tests.skip, before: unlessSkipped(tests.before), after: unlessSkipped(tests.after), run: tests.run });
}

/** Drops the hooks of a skipped group. */
function unlessSkipped<T>(hook: uvu.Test<T>['before']): uvu.Test<T>['before'] {
  const guarded = (add: (handler: uvu.Callback<T>) => void) => (handler: uvu.Callback<T>): void => {
    if (missingForGroup() === undefined) add(handler);
  };
  return Object.assign(guarded(hook), { each: guarded(hook.each) });
}

/** Assertions of uvu say what differs, and are shown so. */
function isTold(error: unknown): boolean {
  return error instanceof Error && error.name === 'Assertion';
}

function plain(error: unknown): Error {
  if (!(error instanceof Error)) return new Error(String(error));
  const details = 'details' in error ? ` ${JSON.stringify(error.details)}` : '';
  return Object.assign(new Error(`${error.message}${details}`), { stack: error.stack ?? '' });
}
