// The name under which the local version of a conflict is kept: `plan (conflict, laptop, 2026-03-01).txt`. It is the
// only record of a conflict, which therefore ends when the file is deleted or renamed.

import { limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';

const suffix = / \(conflict, [^,]*, \d{4}-\d\d-\d\d(?:, \d+)?\)/;

export function isConflictName(name: string): boolean {
  return name.includes(' (conflict, ') && suffix.test(name);
}

/** An earlier suffix is replaced. `attempt` counts from 1. */
export function conflictName(
  name: string,
  { machine, date, attempt }: { readonly machine: string; readonly date: string; readonly attempt: number },
): string {
  const origin = machine.replace(/[^\w.-]/g, '').slice(0, 32);
  return withSuffix(name.replace(suffix, ''), ` (conflict, ${origin}, ${date}${attempt > 1 ? `, ${attempt}` : ''})`);
}

/** Inserts it before the extension. A name that would be too long loses the end of its stem. */
export function withSuffix(name: string, added: string): string {
  const extension = /(?<=.)\.\w{1,16}$/s.exec(name)?.[0] ?? '';
  const stem = [...name.slice(0, name.length - extension.length)];
  while (encodeUtf8(stem.join('') + added + extension).length > limits.nameBytesMax) stem.pop();
  return stem.join('') + added + extension;
}
