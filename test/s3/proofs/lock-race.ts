// Two processes race for a series of locks with `If-None-Match: *` while the leader is killed repeatedly.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import * as assert from 'uvu/assert';
import type { LiveCluster } from '../../cluster/live-cluster.ts';
import type { S3User } from '../s3-user.ts';

export async function raceForLocks(cluster: LiveCluster, user: S3User, rounds: number): Promise<string> {
  await user.must('PUT', '/locks');
  const names = ['one', 'two'];
  const contenders = names.map((name) =>
    fork(new URL('./contender.mjs', import.meta.url), {
      env: { ...process.env, CONTENDER: JSON.stringify({ url: user.url, key: user.key, name }) },
    }),
  );
  const wins = [0, 0];
  let [kills, killing] = [0, Promise.resolve()];
  try {
    for (let round = 0; round < rounds; round += 1) {
      if (round % 200 === 20) {
        await killing;
        const leader = await cluster.leader();
        kills += 1;
        // Not awaited, so that the leader dies in the middle of a round.
        killing = cluster
          .cluster('kill', leader)
          .then(() => cluster.cluster('start', leader))
          .then(() => undefined);
      }
      const path = `/locks/${round % 10}.lock`;
      const replies = contenders.map((each) => once(each, 'message'));
      for (const each of round % 2 === 0 ? contenders : [...contenders].reverse()) each.send(path);
      const statuses = (await Promise.all(replies)).map(([status]) => status);
      assert.equal([...statuses].sort(), [200, 412], `round ${round}`);
      const winner = statuses.indexOf(200);
      assert.is((await user.must('GET', path)).text, names[winner]);
      wins[winner] = (wins[winner] ?? 0) + 1;
      await user.must('DELETE', path);
    }
  } finally {
    for (const each of contenders) each.kill();
    await killing;
  }
  return `${rounds} rounds with exactly one winner (${wins.join(' and ')} wins); the leader was killed ${kills} times`;
}
