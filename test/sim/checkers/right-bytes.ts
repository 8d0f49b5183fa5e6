// A seeder hands out the bytes that it was given, or none (G3). Clients compare them again and go elsewhere, which would hide it here.

import { assert } from '../../../src/base/assert.ts';
import { toHex } from '../../../src/base/bytes.ts';
import { fromClassCode } from '../../../src/model/storage-class.ts';
import { sha256Of } from '../../../src/platform/node-crypto.ts';
import { headerNames } from '../../../src/protocol/headers.ts';
import type { Answer, Message } from '../../../src/protocol/send.ts';
import { chunkOfPath } from './chunk-path.ts';

/** `answer` leaves the seeder `from` now. Shards are compared where they are joined. */
export function checkBytes(from: string, message: Message, answer: Answer): void {
  // A reader that verifies the bytes itself gets them unchecked.
  if (message.headers[headerNames.verifies] !== undefined) return;
  const named = message.method === 'GET' && answer.status === 200 ? chunkOfPath(message.path) : undefined;
  if (named === undefined || fromClassCode(named.classCode).kind === 'ec') return;
  assert(toHex(sha256Of(answer.body)) === named.chunk, `right bytes: ${from} answers with something else than ${named.chunk}`);
}
