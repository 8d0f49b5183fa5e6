// Compares signal handling and memory-mapped writes on a mount with a local disk. The system calls are made from Perl,
// because every Debian system has it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';

let mounted: MountedCluster;

/** Runs a timer with SA_RESTART, as git and PostgreSQL do. System call 38 is setitimer(2). */
const timerScript = `
perl -e '
use POSIX;
sigaction(SIGALRM, POSIX::SigAction->new(sub {}, POSIX::SigSet->new, SA_RESTART));
my $timer = pack("q4", 0, 5000, 0, 5000);
syscall(38, 0, $timer, 0);
my %said;
for my $n (1 .. 60) {
  stat("none$n") or $said{"stat: $!"}++;
  mkdir("d$n") or $said{"mkdir: $!"}++;
  sysopen(my $file, "f$n", O_CREAT | O_EXCL | O_WRONLY) or $said{"create: $!"}++;
}
print map { "$_ $said{$_}\\n" } sort keys %said;
'
ls | wc -l; rm -r ./*`;

/** System calls 9 and 26 are mmap(2) and msync(2). A read(2) from a pipe writes the bytes into the mapping. */
const mmapScript = `
perl -e '
use Fcntl;
sysopen(my $file, "m", O_CREAT | O_RDWR | O_APPEND);
syswrite($file, "A" x 8192);
my $at = syscall(9, 0, 8192, 3, 1, fileno($file), 0);
pipe(my $out, my $in);
syswrite($in, "hello");
syscall(0, fileno($out), $at, 5);
syscall(26, $at, 8192, 4);
'
stat -c %s m; head -c 7 m; echo x >> m; stat -c %s m; rm m`;

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  });
  test.after(() => mounted.down());

  test('a non-fatal signal does not interrupt file system calls', async () => {
    await mounted.whileMounted([], async () => {
      assert.is(await mounted.sameAsLocal(timerScript), 'stat: No such file or directory 60\n120\n');
    });
  });

  test('a write through a memory mapping keeps its offset, even in a file opened with O_APPEND', async () => {
    await mounted.whileMounted([], async () => {
      assert.is(await mounted.sameAsLocal(mmapScript), '8192\nhelloAA8194\n');
    });
  });
});

test.run();
