import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checkedBody } from './body-checksums.ts';

const sum = (algorithm: string, form: 'hex' | 'base64'): string =>
  createHash(algorithm).update('Wikipedia').digest(form);

/** Returns the body, or the error message if the body is rejected. */
async function send(name: string, value: string, text: string): Promise<string> {
  async function* parts(): AsyncGenerator<Uint8Array, void, undefined> {
    yield Buffer.from(text.slice(0, 4));
    yield Buffer.from(text.slice(4));
  }
  let read = '';
  try {
    const { body } = checkedBody((headerName) => (headerName === name.toLowerCase() ? value : undefined), parts());
    for await (const part of body) read += Buffer.from(part).toString();
  } catch (error) {
    return (error as Error).message;
  }
  return read;
}

test('each checksum header accepts a matching body and rejects a different body', async () => {
  for (const [name, value] of [
    ['Content-MD5', sum('md5', 'base64')],
    ['OC-Checksum', `SHA1:${sum('sha1', 'hex')}`],
    ['OC-Checksum', `MD5:${sum('md5', 'hex').toUpperCase()} WHIRLPOOL:00`],
    ['OC-Checksum', `SHA3-256:${sum('sha3-256', 'hex')}`],
    ['OC-Checksum', 'Adler32:11e60398'],
    ['Digest', `SHA-256=${sum('sha256', 'base64')},unixsum=30637`],
    ['Content-Digest', `sha-512=:${sum('sha512', 'base64')}:`],
    ['Repr-Digest', `sha-256=:${sum('sha256', 'base64')}:`],
  ] as const) {
    assert.is(await send(name, value, 'Wikipedia'), 'Wikipedia', value);
    assert.is(await send(name, value, 'WikipediA'), `${name} does not match the body`, value);
  }
});

test('an unsupported or malformed checksum is rejected with an error that names the header', async () => {
  assert.match(await send('OC-Checksum', 'WHIRLPOOL:00', ''), 'OC-Checksum must use MD5');
  assert.match(await send('Content-MD5', 'abc', ''), 'Content-MD5 does not contain a valid MD5 checksum');
});

test.run();
