import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HarmlessSink } from './harmless-sink.ts';

async function shown(...parts: readonly string[]): Promise<string> {
  let text = '';
  const sink = new HarmlessSink({ isTerminal: true, columns: 80, write: async (data) => { text += String(data); }, flush: async () => undefined });
  for (const part of parts) await sink.write(part);
  await sink.flush();
  return text;
}

test('colours pass, whatever else steers a terminal is shown', async () => {
  assert.is(await shown('\x1b[1;34mdir\x1b[0m\tx\n', 'a\x1b[2Jb\x1b', '[', '31mc\x1b[0m\n'), '\x1b[1;34mdir\x1b[0m\tx\na\\x1b[2Jb\x1b[31mc\x1b[0m\n');
});

test('a name cannot hide the lines that follow: its colour ends with its line', async () => {
  assert.is(await shown('evil\x1b[8m\n', 'next\n'), 'evil\x1b[8m\x1b[0m\nnext\n');
});

test.run();
