import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../../../base/assert.ts';
import { ByteReader, DecodeError } from '../../../../base/codec.ts';
import { decodeOutcomes, encodeOutcomes, isStorable } from './outcome-codec.ts';
import { readSigned } from '../records/record-parts.ts';

test('a detail keeps its name, also one that means something to a plain object', () => {
  const details = Object.fromEntries([['__proto__', 'x'], ['path', '/a']]);
  const [found] = decodeOutcomes(mustExist(encodeOutcomes([{ ok: false, code: 'not-found', details }]), 'it has a stored form'));
  assert.equal(found?.ok === false && Object.entries(found.details), [['__proto__', 'x'], ['path', '/a']]);
});

test('0 has no sign: a row that is written again keeps its bytes', () => {
  assert.is(readSigned(new ByteReader(Uint8Array.of(1, 5))), -5);
  assert.throws(() => readSigned(new ByteReader(Uint8Array.of(1, 0))), (error: unknown) => error instanceof DecodeError);
});

test('what no session could remember is told before it is written', () => {
  const refusal = (name: string): boolean => isStorable({ ok: false, code: 'invalid-name', details: { name } });
  assert.equal([refusal('a'), refusal('\ud83d')], [true, false]);
  assert.is(isStorable({ ok: false, code: 'bad-request', details: { mode: 0.5 } }), false);
});

test.run();
