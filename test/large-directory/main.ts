// Shows that one directory may have a million names: `ls | head` answers at once, a whole listing takes no more memory than a small one, and
// a pattern with 20,000 matches works. Fails when `ls | head` takes a second or more, or a listing more than 250 MiB.

import { withCluster } from '../cluster/live-cluster.ts';
import { toldOptions, whole } from '../support/told-options.ts';
import { fillDirectory, nameOf, watch, type Watched } from './one-directory.ts';
import { shareAndRevoke } from './sharing.ts';

const headMsMax = 1000;
const memoryMiBMax = 250;

const { entries } = toldOptions({ name: 'large-directory', about: 'Fills one directory, and measures the latency of `ls | head` and the memory use of a glob.' }, {
  entries: whole(1_000_000, 'names in the directory', 20_000),
});

const row = (name: string, { ms, peakMiB }: Pick<Watched, 'ms' | 'peakMiB'>, more = ''): void => void process.stdout.write(`${name.padEnd(34)} ${(ms / 1000).toFixed(2).padStart(7)} s  ${peakMiB.toFixed(0).padStart(4)} MiB  ${more}\n`);

await withCluster({ seeders: 0 }, async (cluster) => {
  const startMs = performance.now();
  await fillDirectory(cluster, '/large', entries);
  row(`${entries} entries created`, { ms: performance.now() - startMs, peakMiB: 0 });
  // What it takes to start the program and to reach the cluster is not what is measured.
  const bare = await watch(cluster, 'ls -d /');
  row('ls -d /', bare);
  const first = await watch(cluster, 'ls /large | head -3');
  row('ls /large | head -3', first, first.stdout.trim().replaceAll('\n', ' '));
  const whole = await watch(cluster, 'ls -l /large | wc -l');
  row('ls -l /large | wc -l', whole, whole.stdout.trim());
  const sharing = await shareAndRevoke(cluster, '/large', nameOf(entries - 1));
  // Four digits stay open: 10,000 names each.
  const pattern = await watch(cluster, 'ls -d /large/n000* /large/n001* | wc -l');
  row('ls -d with 20,000 matches', pattern, pattern.stdout.trim());
  const moved = await watch(cluster, 'mkdir /few; mv /large/n000* /large/n001* /few && ls /few | wc -l');
  row('mv of 20,000 files', moved, moved.stdout.trim());

  const wrong = [
    ...sharing,
    ...(first.stdout === [0, 1, 2].map((number) => `${nameOf(number)}\n`).join('') ? [] : ['ls | head printed the wrong names']),
    ...(first.ms < headMsMax ? [] : [`ls | head took ${first.ms.toFixed(0)} ms`]),
    ...(whole.stdout === `${entries}\n` ? [] : ['the listing is incomplete']),
    ...(whole.peakMiB < memoryMiBMax ? [] : [`a listing took ${whole.peakMiB.toFixed(0)} MiB`]),
    ...(pattern.stdout === '20000\n' && moved.stdout === '20000\n' ? [] : ['a glob missed some names']),
  ];
  process.stdout.write(`${wrong.length === 0 ? 'all checks passed' : wrong.join('; ')}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
});
