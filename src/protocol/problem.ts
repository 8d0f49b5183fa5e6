// Errors on the wire: a status from the table and a small JSON body. Both directions, so that they cannot drift apart.

import { concatBytes } from '../base/bytes.ts';
import { isErrorCode } from '../base/error-codes.ts';
import { OffshoreError, type ErrorDetails } from '../base/errors.ts';
import { headerNames, jsonType } from './headers.ts';
import { decodeJson, encodeJson } from './json-body.ts';
import type { Answer } from './send.ts';

export interface Problem {
  readonly error: { readonly code: string; readonly message: string; readonly details: ErrorDetails };
}

export function toProblem({ code, message, details }: OffshoreError): Problem {
  return { error: { code, message, details } };
}

/** The answer that tells `error` to the other side. */
export function toProblemAnswer(error: OffshoreError): Answer {
  const retry = error.row.retry === 'later' ? { [headerNames.retryAfter]: '1' } : {};
  return { status: error.row.status, headers: { [headerNames.contentType]: jsonType, ...retry }, body: [encodeJson(toProblem(error))] };
}

/** The error that an answer with status 400 or above carries; `bad-answer` when it is not one of ours. */
export function fromProblemAnswer(answer: Answer, from: string): OffshoreError {
  return fromProblem(parseJson(answer), from) ?? new OffshoreError('bad-answer', { node: from, status: answer.status });
}

/** Undefined when the value is no problem with a known code. */
export function fromProblem(value: unknown, from: string): OffshoreError | undefined {
  if (!isProblem(value) || !isErrorCode(value.error.code)) return undefined;
  return new OffshoreError(value.error.code, { ...value.error.details, node: value.error.details['node'] ?? from }, { message: value.error.message });
}

function isProblem(value: unknown): value is Problem {
  if (typeof value !== 'object' || value === null || !('error' in value)) return false;
  const error = value.error;
  return typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'string'
    && 'message' in error && typeof error.message === 'string' && 'details' in error && typeof error.details === 'object' && error.details !== null;
}

/** Body of an answer as JSON, or undefined when it is none. */
export function parseJson(answer: Answer): unknown {
  try {
    return decodeJson(concatBytes(answer.body));
  } catch {
    return undefined;
  }
}
