// The reason why a benchmark produced no result.

import { messageOf } from '../../src/base/errors.ts';
import { Unavailable } from './unavailable.ts';

export interface Problem {
  /** `unavailable` means that this machine lacks a prerequisite; any other error is `failed`. */
  readonly kind: 'unavailable' | 'failed';
  readonly text: string;
}

export function problemOf(error: unknown): Problem {
  return { kind: error instanceof Unavailable ? 'unavailable' : 'failed', text: messageOf(error) };
}
