import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../../../base/errors.ts';
import { checkBatch, costOf } from '../check.ts';
import type { BatchCommand } from '../command.ts';
import { encodeCommand } from './command-codec.ts';

test('a leader refuses a batch that no entry can hold or the codec cannot write', () => {
  const make: BatchCommand = { kind: 'batch', operation: 'ab'.repeat(16) as never, user: 'u', operations: [{ kind: 'make-directory', path: '/a', mode: 0, parents: 'make' }] };
  const code = (each: BatchCommand): string => {
    try {
      checkBatch(each);
      encodeCommand(each);
      return 'ok';
    } catch (error) {
      return isOffshoreError(error) ? error.code : String(error);
    }
  };
  assert.is(code(make), 'ok');
  assert.is(code({ ...make, operation: 'xyz' as never }), 'bad-request');
  assert.is(code({ ...make, user: '\ud800' }), 'bad-request');
  assert.is(code({ ...make, operations: [{ kind: 'make-directory', path: '/\ud800', mode: 0, parents: 'make' }] }), 'bad-request');
  assert.is(code({ ...make, operations: [{ kind: 'make-directory', path: '/a', mode: 0.5, parents: 'make' }] }), 'bad-request');
  assert.is(code({ ...make, operations: Array.from({ length: 1001 }, () => make.operations[0] as never) }), 'body-too-large');
  assert.is(code({ ...make, session: { id: 1 as never, firstSequence: 1, firstUnacked: 2 } }), 'bad-request');
  assert.equal(costOf(make), { operations: 1, chunkRefs: 0 });
});

test.run();
