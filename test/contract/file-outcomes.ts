// Helpers with which the RemoteFiles contract suites run an operation and check its outcome.

import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { Operation } from '../../src/model/operation.ts';

const { signal } = new AbortController();

export async function mustRun(files: RemoteFiles, operation: Operation): Promise<void> {
  assert.is(await resultCode(files, operation), 'ok', JSON.stringify(operation));
}

export async function resultCode(files: RemoteFiles, operation: Operation): Promise<string> {
  const [outcome] = await files.run([operation], { signal });
  return outcome === undefined ? 'nothing' : outcome.ok ? 'ok' : outcome.code;
}

export async function assertRejects(promise: Promise<unknown>, expected: string): Promise<void> {
  const error: unknown = await promise.then(
    () => undefined,
    (failure: unknown) => failure,
  );
  assert.ok(isOffshoreError(error), `${expected}: ${String(error)}`);
  assert.is(error.code, expected);
}

export async function collect<T>(iterable: AsyncIterable<T>): Promise<T[]> {
  const items: T[] = [];
  for await (const item of iterable) items.push(item);
  return items;
}
