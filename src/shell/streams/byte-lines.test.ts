import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../base/errors.ts';
import { limits, MiB } from '../../base/limits.ts';
import { toLines } from './byte-lines.ts';

async function* zeros(bytes: number): AsyncGenerator<Uint8Array> {
  for (let sent = 0; sent < bytes; sent += MiB) yield new Uint8Array(MiB);
}

test('a file without newlines does not fill the memory: its line is refused', async () => {
  const read = async (): Promise<void> => { for await (const line of toLines(zeros(limits.heldLineBytesMax + 2 * MiB))) assert.unreachable(`${line.length} bytes`); };
  await read().then(() => assert.unreachable(), (error: unknown) => assert.ok(isOffshoreError(error, 'bad-request')));
});

test.run();
