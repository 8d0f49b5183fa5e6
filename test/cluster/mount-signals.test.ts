// Signals and memory maps on a mount, beside a local disk. Perl makes the system calls, because every Debian has it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';

let mounted: MountedCluster;

/** With SA_RESTART, as git and PostgreSQL set their timers. 38: setitimer(2). */
const timed = `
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

/** 9: mmap(2), 26: msync(2); read(2) puts the bytes into the map. */
const mapped = `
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
    mounted = await MountedCluster.up();
  });
  test.after(() => mounted.down());

  test('a signal that does not kill a program interrupts none of its calls', async () => {
    await mounted.whileMounted([], async () => {
      assert.is(await mounted.sameAsLocal(timed), 'stat: No such file or directory 60\n120\n');
    });
  });

  test('what is written through a memory map stays in its place, also in a file opened to append', async () => {
    await mounted.whileMounted([], async () => {
      assert.is(await mounted.sameAsLocal(mapped), '8192\nhelloAA8194\n');
    });
  });
});

test.run();
