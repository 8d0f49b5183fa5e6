// Parsing of multipart forms as browsers send them, split at arbitrary points.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readForm } from './form-parts.ts';

const type = 'multipart/form-data; boundary=----WebKitFormBoundary7MA4YWxk';

async function* inPieces(body: Buffer, bytes: number): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < body.length; at += bytes) yield body.subarray(at, at + bytes);
}

test('every file is parsed intact wherever the body is split', async () => {
  const parts = [
    ['a', 'plain'],
    ['b%22c\\d%0Ae', '\r\n------WebKitFormBoundary7MA4YWx\r\n--\r\n'],
    ['', ''],
    ['größe', '\r\n'],
  ] as const;
  const body = Buffer.from(
    `${parts.map(([name, text]) => `------WebKitFormBoundary7MA4YWxk\r\nContent-Disposition: form-data; name="file"; filename="${name}"\r\nContent-Type: text/plain\r\n\r\n${text}\r\n`).join('')}------WebKitFormBoundary7MA4YWxk--\r\n`,
  );

  for (let bytes = 1; bytes <= body.length; bytes += 1) {
    const found: string[][] = [];
    for await (const { fileName = 'none', content } of readForm(type, inPieces(body, bytes))) {
      const pieces: Uint8Array[] = [];
      for await (const piece of content) pieces.push(piece);
      found.push([fileName, Buffer.concat(pieces).toString()]);
    }
    assert.equal(
      found,
      [
        ['a', 'plain'],
        ['b"c\\d\ne', parts[1][1]],
        ['', ''],
        ['größe', '\r\n'],
      ],
      `pieces of ${bytes}`,
    );
  }
});

test('the unread remainder of a file is skipped', async () => {
  const file = (name: string): string =>
    `--b\r\ncontent-disposition: form-data; name=x; filename="${name}"\r\n\r\n${'x'.repeat(1000)}\r\n`;
  const names: (string | undefined)[] = [];
  for await (const { fileName, content } of readForm(
    'multipart/form-data;boundary="b"',
    inPieces(Buffer.from(`${file('1')}${file('2')}${file('3')}--b--`), 100),
  )) {
    names.push(fileName);
    if (fileName === '2') for await (const _ of content) break;
  }
  assert.equal(names, ['1', '2', '3']);
});

test.run();
