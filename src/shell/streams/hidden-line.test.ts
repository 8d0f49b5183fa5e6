import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { editHiddenLine } from './hidden-line.ts';

test('Enter ends a hidden line, and the keys after it are left for the next', () => {
  for (const enter of ['\r', '\n', '\r\n'])
    assert.equal(editHiddenLine('se', `cret${enter}next\r`), { kind: 'line', text: 'secret', rest: 'next\r' });
});

test('Backspace removes one whole character, and Ctrl-U the line', () => {
  assert.equal(editHiddenLine('', '\x7fa🔑🔑\x7fb\b'), { kind: 'editing', text: 'a🔑' });
  assert.equal(editHiddenLine('wrong', '\x15right'), { kind: 'editing', text: 'right' });
});

test('arrows and other control keys do not become part of a hidden line', () => {
  assert.equal(editHiddenLine('', 'a\x1b[D\x1bOA\x1b[3~\x04\x1ab'), { kind: 'editing', text: 'ab' });
});

test('Ctrl-C interrupts a hidden line, and Ctrl-D ends the input if the line is empty', () => {
  assert.equal(editHiddenLine('sec', '\x03ret\r'), { kind: 'interrupt' });
  assert.equal(editHiddenLine('', '\x04'), { kind: 'end' });
});

test.run();
