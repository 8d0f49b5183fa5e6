// The notice at the bottom of the page: the result of an action with Undo, or the reason it failed.

import { signal } from '@preact/signals';
import type { FileChangeResult } from '../../api/file-calls.ts';
import { call, type ApiError, toApiError } from './api.ts';

export interface Notice {
  readonly text: string;
  readonly isError?: boolean;
  /** The operation that Undo reverts. */
  readonly operation?: string | undefined;
}

export const notice = signal<Notice | undefined>(undefined);
/** Counts this page's own changes. Views reload when it increases. */
export const localChangeCount = signal(0);

export function failureText({ problem: { message, hint } }: ApiError): string {
  return [message, hint].flatMap((text) => (text === undefined ? [] : [text.replace(/([^.?])$/, '$1.')])).join(' ');
}

/** `errorPrefix` is the start of the error notice. Returns undefined after a failure. */
export async function attempt<Result>(errorPrefix: string, work: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await work();
  } catch (error) {
    notice.value = { text: `${errorPrefix}. ${failureText(toApiError(error))}`, isError: true };
    return undefined;
  } finally {
    localChangeCount.value += 1;
  }
}

export async function runChange(
  errorPrefix: string,
  work: () => Promise<FileChangeResult>,
  done: (count: number, extent: 'all' | 'part') => string,
): Promise<boolean> {
  const result = await attempt(errorPrefix, work);
  if (result === undefined) return false;
  const { operation, done: count, problem } = result;
  const summary =
    count === 0 && problem !== undefined ? `${errorPrefix}.` : done(count, problem === undefined ? 'all' : 'part');
  notice.value = {
    text: problem === undefined ? summary : `${summary} ${problem.replace(/\.$/, '')}.`,
    isError: problem !== undefined,
    operation: count > 0 ? operation : undefined,
  };
  return count > 0;
}

export function undo(operation: string): Promise<boolean> {
  return runChange(
    'Nothing was undone',
    () => call('undo', { operation }),
    (_, extent) => (extent === 'all' ? 'Undone.' : 'Some changes could not be undone.'),
  );
}
