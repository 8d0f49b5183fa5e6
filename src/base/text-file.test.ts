import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { textEncodings } from '../../test/support/text-encodings.ts';
import { decodeTextFile } from './text-file.ts';

test('text decodes the same from every encoding and line ending', () => {
  for (const text of ['ab\n', 'Müller 😀\n\n写真 2024.jpg\n']) {
    for (const [form, save] of Object.entries(textEncodings)) {
      assert.is(decodeTextFile(save(text))?.replace(/[ \t]+$/gm, ''), text, form);
    }
  }
});

test('spaces and a CR inside a line are kept, since file names can have them', () => {
  assert.is(decodeTextFile(Buffer.from(' a\rb \r\n')), ' a\rb \n');
});

test('CR line endings and the byte order marks of concatenated files are handled', () => {
  assert.is(decodeTextFile(Buffer.from('a\rb\r')), 'a\nb\n');
  assert.is(decodeTextFile(Buffer.from('\uFEFFa\r\n\uFEFFb\r\n')), 'a\nb\n');
  assert.is(decodeTextFile(new Uint8Array(0)), '');
});

test('binary data, legacy encodings and truncated UTF-16 are not text', () => {
  assert.is(decodeTextFile(Buffer.from('3082010a0282010100c3', 'hex')), undefined);
  assert.is(decodeTextFile(Buffer.from('Müller', 'latin1')), undefined);
  assert.is(decodeTextFile(Buffer.from('\uFEFFabc', 'utf16le').subarray(0, 7)), undefined);
  assert.is(decodeTextFile(new Uint8Array(64)), undefined);
});

test.run();
