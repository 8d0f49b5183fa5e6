// Publishes files with their extended attributes: atomically if the cluster supports that, otherwise the files first
// and then the attributes.

import type { Expect, ExtendedChange, Operation, OperationId, Outcome } from '../../model/operation.ts';
import type { UploadContext } from './upload-context.ts';

export type PublishFileOperation = Extract<Operation, { readonly kind: 'publish' }>;

interface PublishOptions {
  readonly operationId: OperationId;
  readonly signal: AbortSignal;
  /** Operations that finish the upload, whatever the outcome for the file. */
  readonly after?: readonly Operation[];
  /**
   * Whether a refused attribute fails the file. With `may-fail`, older clusters get files and attributes in one batch.
   */
  readonly labels?: 'must-fit' | 'may-fail';
}

/** Returns one outcome per file, in order: the file's own, or the outcome of a refused attribute. */
export async function publishFiles(
  files: readonly PublishFileOperation[],
  { after = [], labels: attributePolicy = 'must-fit', ...options }: PublishOptions,
  { session, level }: Pick<UploadContext, 'session' | 'level'>,
): Promise<readonly Outcome[]> {
  const isPlain = files.every(({ extended }) => extended === undefined);
  if (isPlain || (await level.reaches(2, options.signal))) {
    return (await session.run([...files, ...after], options)).slice(0, files.length);
  }
  const plain = files.map(({ extended: _later, ...file }) => file);
  if (attributePolicy === 'may-fail') {
    const attributeOperations = files.flatMap(({ path, extended = [] }) =>
      extended.map((change) => setExtended(path, change)),
    );
    return (await session.run([...plain, ...attributeOperations, ...after], options)).slice(0, files.length);
  }
  const outcomes = (await session.run([...plain, ...after], options)).slice(0, files.length);
  return applyAttributes(files, outcomes, (updates) => session.run(updates, options));
}

/**
 * Sets one attribute per file in each round, conditional on the version that the previous round left: another writer
 * may have replaced the file.
 */
async function applyAttributes(
  files: readonly PublishFileOperation[],
  published: readonly Outcome[],
  run: (updates: readonly Operation[]) => Promise<readonly Outcome[]>,
): Promise<readonly Outcome[]> {
  const newest = [...published];
  for (let round = 0; ; round += 1) {
    const updates = files.flatMap((file, at) => {
      const operation = attributeOperationOf(file, round, newest[at]);
      return operation === undefined ? [] : [{ at, operation }];
    });
    if (updates.length === 0) return published.map((outcome, at) => (newest[at]?.ok === false ? newest[at] : outcome));
    const outcomes = await run(updates.map(({ operation }) => operation));
    for (const [position, { at }] of updates.entries()) {
      const outcome = outcomes[position];
      // An attribute that is to be removed may not exist.
      if (outcome !== undefined && (outcome.ok || outcome.code !== 'no-attribute')) newest[at] = outcome;
    }
  }
}

function attributeOperationOf(
  { path, extended = [] }: PublishFileOperation,
  round: number,
  newest: Outcome | undefined,
): Operation | undefined {
  const change = extended[round];
  if (change === undefined || newest?.ok !== true || newest.version === undefined) return undefined;
  const { version, ino } = newest;
  const expect: Expect = { kind: 'version', version, ...(ino === undefined ? {} : { ino }) };
  return { ...setExtended(path, change), expect };
}

function setExtended(path: string, change: ExtendedChange): Extract<Operation, { readonly kind: 'set-extended' }> {
  return { kind: 'set-extended', path, follow: 'final-symlink', ...change };
}
