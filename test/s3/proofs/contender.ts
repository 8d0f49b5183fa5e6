// A child process that tries to acquire each lock that its parent sends it. Like an SDK, it retries with the same
// invocation id after a 5xx response or a connection error.

import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { S3User } from '../s3-user.ts';

const { url, key, name } = JSON.parse(process.env['CONTENDER'] ?? '');
const user = new S3User(url, key);

process.on('message', async (path: string) => {
  const requestOptions = { body: name, headers: { 'if-none-match': '*', 'amz-sdk-invocation-id': randomUUID() } };
  for (;;) {
    const status = await user.request('PUT', path, requestOptions).then(
      (response) => response.status,
      () => 503,
    );
    if (status < 500) return process.send?.(status);
    await pause(200);
  }
});
