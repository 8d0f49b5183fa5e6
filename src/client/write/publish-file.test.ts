import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Ino, LogIndex } from '../../base/ids.ts';
import type { Expect, Operation, OperationId, Outcome } from '../../model/operation.ts';
import { type PublishFileOperation, publishFiles } from './publish-file.ts';
import type { UploadContext } from './upload-context.ts';

const path = '/f';
const file: PublishFileOperation = {
  ...{ kind: 'publish', path, content: { kind: 'inline', bytes: new Uint8Array(1) }, attributes: {}, parents: 'make' },
  extended: [{ name: 'a', value: '' }, { name: 'gone' }, { name: 'b', value: '' }, { name: 'c', value: '' }],
};

/**
 * Returns the attributes that were set and the result of the publish, when another writer replaces the file after
 * `batches` batches.
 */
async function race(batches: number): Promise<readonly [applied: readonly string[], result: string]> {
  const ino = 7 as Ino;
  let version = 1 as LogIndex;
  let ran = 0;
  const applied: string[] = [];
  const fits = (expect: Expect | undefined): boolean => expect?.kind !== 'version' || expect.version === version;
  const runOne = (operation: Operation): Outcome => {
    if (operation.kind === 'set-extended') {
      if (!fits(operation.expect)) return { ok: false, code: 'precondition-failed', details: {} };
      if (operation.name === 'gone') return { ok: false, code: 'no-attribute', details: {} };
      applied.push(operation.name);
    }
    version = (version + 1) as LogIndex;
    return { ok: true, index: version, version, ino };
  };
  const run = async (operations: readonly Operation[]): Promise<readonly Outcome[]> => {
    if (ran === batches) version = (version + 1) as LogIndex;
    ran += 1;
    return operations.map(runOne);
  };
  const context = { session: { run }, level: { reaches: async () => false } } as unknown as UploadContext;
  const options = { operationId: '' as OperationId, signal: new AbortController().signal };
  const [outcome] = await publishFiles([file], options, context);
  return [applied, outcome?.ok === false ? outcome.code : 'ok'];
}

test('below format level 2, no attribute is set on a file that another writer has replaced', async () => {
  assert.equal(await race(1), [[], 'precondition-failed']);
  assert.equal(await race(2), [['a'], 'precondition-failed']);
  assert.equal(await race(9), [['a', 'b', 'c'], 'ok']);
});

test.run();
