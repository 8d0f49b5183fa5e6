// Guards `config set` and `retention` when they shorten history: asks for confirmation on a terminal, and warns and
// continues in a script.

import { type HistoryLoss, lossText } from '../../../model/retention.ts';

export interface RetentionShortening {
  /** For example, `history-age from 7d to 30s`. */
  readonly what: string;
  readonly loss: HistoryLoss;
  /** `ask`: the session is interactive, and neither --yes nor --dry-run was given. */
  readonly mode: 'ask' | 'warn';
}

export interface ConfirmationPrompter {
  confirm(question: string): Promise<boolean>;
  warn(text: string): Promise<void>;
}

export async function confirmShortening(
  { what, loss, mode }: RetentionShortening,
  prompter: ConfirmationPrompter,
): Promise<boolean> {
  const deletesData = loss.versions + loss.files > 0 || loss.more;
  const text = deletesData
    ? `changing ${what} permanently deletes ${lossText(loss)} within the hour`
    : `changing ${what} reduces how much removed and replaced data can be recovered`;
  if (mode === 'ask') return prompter.confirm(`${text}. Continue? (y/N)`);
  await prompter.warn(text);
  return true;
}

/** An addition to the error message for a duration without a unit. */
export function missingUnitWarning(value: string, loss: HistoryLoss | undefined): string {
  if (loss === undefined || loss.versions + loss.files === 0) return '';
  return `. ${value} seconds would permanently delete ${lossText(loss)}`;
}
