// The notice at the bottom of the page: the result of an action with Undo, or the reason it failed.

import { signal } from '@preact/signals';
import type { Changed } from '../../api/file-calls.ts';
import { call, type Failure, toFailure } from './api.ts';

export interface Notice {
  readonly text: string;
  readonly isTrouble?: boolean;
  /** The operation that Undo reverts. */
  readonly operation?: string | undefined;
}

export const notice = signal<Notice | undefined>(undefined);
/** Counts this page's own changes. Views reload when it increases. */
export const ownChanges = signal(0);

export function failureText({ problem: { message, hint } }: Failure): string {
  return [message, hint].flatMap((text) => (text === undefined ? [] : [text.replace(/([^.?])$/, '$1.')])).join(' ');
}

/** `failed` is the start of the error notice. Returns undefined after a failure. */
export async function attempt<Result>(failed: string, work: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await work();
  } catch (error) {
    notice.value = { text: `${failed}. ${failureText(toFailure(error))}`, isTrouble: true };
    return undefined;
  } finally {
    ownChanges.value += 1;
  }
}

export async function change(
  failed: string,
  work: () => Promise<Changed>,
  done: (count: number, extent: 'all' | 'part') => string,
): Promise<boolean> {
  const changed = await attempt(failed, work);
  if (changed === undefined) return false;
  const { operation, done: count, problem } = changed;
  const said =
    count === 0 && problem !== undefined ? `${failed}.` : done(count, problem === undefined ? 'all' : 'part');
  notice.value = {
    text: problem === undefined ? said : `${said} ${problem.replace(/\.$/, '')}.`,
    isTrouble: problem !== undefined,
    operation: count > 0 ? operation : undefined,
  };
  return count > 0;
}

export function undo(operation: string): Promise<boolean> {
  return change(
    'Nothing was undone',
    () => call('undo', { operation }),
    (_, extent) => (extent === 'all' ? 'Undone.' : 'Some changes could not be undone.'),
  );
}
