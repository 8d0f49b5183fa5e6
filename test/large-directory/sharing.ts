// Checks that sharing a directory and revoking the grant take one log entry each, whatever the directory's size.

import { countText } from '../../src/base/human-format.ts';
import { ShellUser } from '../access/shell-user.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';

/** Returns the failed checks. */
export async function shareAndRevoke(
  cluster: LiveCluster,
  directory: string,
  name: string,
): Promise<readonly string[]> {
  const user = await ShellUser.add(cluster, 'anna');
  await cluster.must(['chmod', '700', directory]);
  const readCode = async () => (await user.run(['cat', `${directory}/${name}`])).code;
  const lastIndex = async (): Promise<number> => JSON.parse((await cluster.run(['status', '--json'])).stdout).index;
  const failures = (await readCode()) === 6 ? [] : ['the directory was readable without a grant'];
  for (const [verb, expectedCode] of [
    ['edit', 0],
    ['remove', 6],
  ] as const) {
    const [before, startMs] = [await lastIndex(), performance.now()];
    await cluster.must(['grant', verb, directory, 'anna']);
    const [ms, entries, code] = [performance.now() - startMs, (await lastIndex()) - before, await readCode()];
    process.stdout.write(
      `grant ${verb}: ${countText(entries, 'log entry', 'log entries')}, ${ms.toFixed(0)} ms; then the grantee's cat exits ${code}\n`,
    );
    if (entries !== 1 || code !== expectedCode) failures.push(`grant ${verb} must take effect with one entry`);
  }
  return failures;
}
