// A process that tries to take each lock that its parent names, as an SDK would: after a 5xx or a broken connection it asks again, with the same invocation id.

import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { S3User } from '../s3-user.ts';

const { url, key, name } = JSON.parse(process.env['CONTENDER'] ?? '');
const user = new S3User(url, key);

process.on('message', async (path: string) => {
  const asking = { body: name, headers: { 'if-none-match': '*', 'amz-sdk-invocation-id': randomUUID() } };
  for (;;) {
    const status = await user.ask('PUT', path, asking).then(
      (answer) => answer.status,
      () => 503,
    );
    if (status < 500) return process.send?.(status);
    await pause(200);
  }
});
