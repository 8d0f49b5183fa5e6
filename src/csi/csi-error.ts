// Failures with the gRPC status that the CSI specification requires for them. Kubernetes shows the message as an event.

import type { ErrorCodeName } from '../base/error-codes.ts';
import { hintOf, isOffshoreError, messageOf, type OffshoreError } from '../base/errors.ts';

type StatusName =
  | 'INVALID_ARGUMENT'
  | 'NOT_FOUND'
  | 'ALREADY_EXISTS'
  | 'PERMISSION_DENIED'
  | 'RESOURCE_EXHAUSTED'
  | 'FAILED_PRECONDITION'
  | 'ABORTED'
  | 'OUT_OF_RANGE'
  | 'INTERNAL'
  | 'UNAVAILABLE'
  | 'UNAUTHENTICATED';

export class CsiError extends Error {
  readonly status: StatusName;

  constructor(status: StatusName, message: string) {
    super(message);
    this.status = status;
  }
}

const statuses: Partial<Record<ErrorCodeName, StatusName>> = {
  'bad-request': 'INVALID_ARGUMENT',
  'key-refused': 'UNAUTHENTICATED',
  'permission-denied': 'PERMISSION_DENIED',
  'quota-exceeded': 'RESOURCE_EXHAUSTED',
  'version-unsupported': 'FAILED_PRECONDITION',
};

/** Other errors of the cluster become UNAVAILABLE: the change may have happened, so the provisioner must not give up. */
export function toCsiError(error: unknown): CsiError {
  if (error instanceof CsiError) return error;
  if (!isOffshoreError(error)) return new CsiError('INTERNAL', messageOf(error));
  return new CsiError(statuses[error.code] ?? 'UNAVAILABLE', explain(error));
}

/** One line for a pod's log or events. The usual hints for keys and outages are meant for a person at a shell. */
export function explain(error: OffshoreError): string {
  const { code, message, details } = error;
  if (code === 'no-tracker' || code === 'unreachable' || code === 'timeout')
    return `Cannot reach the OFFSHORE cluster: ${message}. Check that its trackers are running.`;
  if (code === 'key-refused' && details['hint'] === undefined) return `${message}. Replace the key in OFFSHORE_KEY.`;
  return `${message}. ${hintOf(error) ?? ''}`.trim();
}

export function mustBeSet<Value>(value: Value | null | undefined, field: string): Value {
  if (value === null || value === undefined || value === '')
    throw new CsiError('INVALID_ARGUMENT', `${field} is required`);
  return value;
}
