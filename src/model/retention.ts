// How much of the past is kept: of the whole cluster by its settings, of what is below a directory by what that says.

import type { LogIndex } from '../base/ids.ts';

/** An absent part is that of the directory above, and in the end the cluster's. */
export interface Retention {
  /** How long replaced and removed files are kept. */
  readonly ageMs?: number;
  /** Versions of a file that are kept at most, the present one among them. */
  readonly versions?: number;
}

/** A directory that says for itself what is kept of what is below it. */
export interface RetentionRule {
  readonly path: string;
  readonly version: LogIndex;
  readonly retention: Retention;
}

/** Rules of directories, and what holds where none says anything. */
export interface Retentions {
  readonly usual: Required<Retention>;
  readonly rules: readonly RetentionRule[];
}

/** What would expire soon if retention were shortened. */
export interface HistoryLoss {
  readonly versions: number;
  /** Removed files and directories. */
  readonly files: number;
  /** Counting stopped before the end of history. */
  readonly more: boolean;
}

/** `12 earlier versions and 3 removed files`. */
export function lossText({ versions, files, more }: HistoryLoss): string {
  const counted = (count: number, noun: string): string => `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
  return `${more ? 'at least ' : ''}${counted(versions, 'earlier version')} and ${counted(files, 'removed file')}`;
}
