import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ByteInput } from './input.ts';

async function readLines(pieces: string[]): Promise<string[]> {
  const input = new ByteInput(async () => (pieces.length === 0 ? undefined : Buffer.from(pieces.shift() ?? '')));
  const request = { prompt: '', signal: new AbortController().signal };
  const lines: string[] = [];
  for (let line = await input.nextLine(request); line !== undefined; line = await input.nextLine(request))
    lines.push(line);
  return lines;
}

test('a lone CR ends a line only in a text without LF, however the text is divided', async () => {
  for (const [text, lines] of [
    ['rm a\rcat b\r', ['rm a', 'cat b']],
    ['rm a\r\rcat b', ['rm a', '', 'cat b']],
    ['\r', ['']],
    ['rm a\r\ncat b\r\n', ['rm a', 'cat b']],
    ['a\rb\nc\rd', ['a\rb', 'c\rd']],
  ] as const)
    for (const pieces of [[text], [...text]]) assert.equal(await readLines(pieces), lines);
});

test.run();
