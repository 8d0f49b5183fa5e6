// Runs commands against a real cluster that has too few nodes. Each command must report which nodes are missing.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from './live-cluster.ts';

test('commands report the cause when there is no seeder or no majority of trackers', async () => {
  await withCluster({ seeders: 0, shell: 'in-process' }, async (cluster) => {
    const stored = await cluster.run(['put', '-', '/file'], { stdin: 'x'.repeat(5000) });
    assert.is(stored.code, 5);
    assert.match(
      stored.stderr,
      /the cluster has no seeders yet.*\n.*\n.*NO SEEDER: .* Add one: offshore --role=seeder /,
    );

    await cluster.cluster('kill', 'tracker-1', 'tracker-2');
    const [text, json] = await Promise.all([
      cluster.run(['ls', '/', '--timeout', '15s']),
      cluster.run(['ls', '/', '--json', '--timeout', '15s']),
    ]);
    assert.is(
      text.stderr.match(
        /the cluster is not available: 2 of 3 trackers must be up, but only tracker-3 is responding: start tracker-1, tracker-2/g,
      )?.length,
      1,
      text.stderr,
    );
    assert.equal([text.code, text.stdout], [5, '']);
    assert.equal(
      json.stderr
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).type),
      ['error'],
    );

    await cluster.cluster('start', 'tracker-1');
    await cluster.must(['ls', '/']);
  });
});

test.run();
