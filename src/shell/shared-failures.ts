// Failures that affect many files: full disks, a quota, an unavailable cluster. Each cause is reported once, with the
// number of affected files and some of their names.

import { isOffshoreError } from '../base/errors.ts';
import { counted } from './core/format.ts';
import { exitStatus, quoteName, toFailure, type Failure } from './failure.ts';

/** A file on which an operation failed. */
export interface FailedFile {
  /** As in `cannot VERB 3 files`. */
  readonly verb: string;
  /** The message to use if only this file failed. */
  readonly what: string;
  readonly path: string;
}

interface Cause {
  readonly failure: Failure;
  readonly first: FailedFile;
  readonly names: string[];
  files: number;
}

const namesShown = 3;

export class SharedFailures {
  #causes = new Map<string, Cause>();

  /** Returns `individual` if the cause is specific to this file, which the caller must then report itself. */
  add(file: FailedFile, error: unknown): 'shared' | 'individual' {
    if (!isSharedFailure(error)) return 'individual';
    const failure = toFailure(error);
    const key = JSON.stringify([file.verb, failure]);
    const cause = this.#causes.get(key) ?? { failure, first: file, names: [], files: 0 };
    cause.files += 1;
    if (cause.names.length < namesShown) cause.names.push(quoteName(file.path));
    this.#causes.set(key, cause);
    return 'shared';
  }

  /** Returns one message per cause, and clears the causes. */
  take(): readonly {
    readonly message: string;
    readonly files: number;
    readonly failure: Failure;
    readonly path: string;
  }[] {
    const causes = [...this.#causes.values()];
    this.#causes = new Map();
    return causes.map(({ failure, first, names, files }) => ({
      message: `${files === 1 ? first.what : `cannot ${first.verb} ${counted(files, 'file', 'files')}`}: ${failure.text}${files === 1 ? '' : ` (${names.join(', ')}${files > names.length ? ', …' : ''})`}`,
      files,
      failure,
      path: first.path,
    }));
  }
}

/** Whether the cause is in the cluster or the destination disk, rather than in the file. */
export function isSharedFailure(error: unknown): boolean {
  return (
    isOffshoreError(error) &&
    (error.row.exit === exitStatus.unavailable || error.row.exit === exitStatus.noSpace) &&
    error.code !== 'attributes-full' &&
    error.code !== 'locked'
  );
}
