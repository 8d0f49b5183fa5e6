// File locks across several mounts of one cluster, which simulate several machines. The system calls are made from
// Perl, because every Debian system has it.

import { mkdir } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bash, MountedCluster, type RunningMount, missingForMount } from '../support/mounted-cluster.ts';
import { requireProgram, skipGroupIf } from '../support/skip.ts';

/** Repeatedly increments a counter in a file, taking an fcntl(2) lock each time. The file stays open throughout. */
const incrementScript = `
use Fcntl;
my ($file, $times) = @ARGV;
my $lock = sub { fcntl($_[0], F_SETLKW, pack("s s x4 q q l x4", $_[1], 0, 0, 0, 0)) or die "lock: $!" };
sysopen(my $f, $file, O_RDWR | O_CREAT) or die "open: $!";
for (1 .. $times) {
  $lock->($f, F_WRLCK);
  sysseek($f, 0, 0);
  sysread($f, my $n, 20);
  sysseek($f, 0, 0);
  syswrite($f, ($n || 0) + 1) or die "write: $!";
  $lock->($f, F_UNLCK);
}`;

/** Locking between processes on one machine. The output must be the same on a mount and on a local disk. */
const localLocksScript = `
perl -e '
use Fcntl qw(:DEFAULT :flock);
sub lock { my ($f, $how, $type, $start, $length) = @_; fcntl($f, $how, pack("s s x4 q q l x4", $type, 0, $start, $length, 0)) ? "yes" : "no: $!" }
sysopen(my $f, "f", O_RDWR | O_CREAT); sysopen(my $g, "g", O_RDWR | O_CREAT);
pipe(my $out, my $in); pipe(my $back, my $forth);
print "first ", lock($f, F_SETLK, F_WRLCK, 0, 10), "\\n";
$| = 1;
if (!fork) {
  sysopen(my $f, "f", O_RDWR); sysopen(my $g, "g", O_RDWR);
  print "same bytes ", lock($f, F_SETLK, F_WRLCK, 5, 10), "\\nothers ", lock($f, F_SETLK, F_WRLCK, 10, 10), "\\n";
  print "second file ", lock($g, F_SETLK, F_WRLCK, 0, 0), "\\n";
  local $SIG{ALRM} = sub {}; alarm 1;
  print "interrupted ", lock($f, F_SETLKW, F_WRLCK, 0, 1), "\\n";
  syswrite($in, "x");
  print "waited ", lock($f, F_SETLKW, F_WRLCK, 0, 1), "\\n";
  exit;
}
sysread($out, my $x, 1); select(undef, undef, undef, 0.5);
print "deadlock ", lock($g, F_SETLKW, F_WRLCK, 0, 0), "\\n";
open(my $again, "<", "f"); close($again);
wait;
flock($f, LOCK_SH); open(my $h, "<", "f"); print "shared ", flock($h, LOCK_SH | LOCK_NB) ? "yes" : "no", "\\n";
print "upgrade ", flock($f, LOCK_EX | LOCK_NB) ? "yes" : "no", "\\n";
print "record lock beside flock ", lock($f, F_SETLK, F_WRLCK, 0, 0), "\\n";
'
rm f g`;

skipGroupIf(missingForMount(), () => {
  let mounted: MountedCluster;
  let other: string;
  let mountProcesses: readonly RunningMount[];
  let killedMount: RunningMount;
  let killedMs = 0;

  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
    [other, mountProcesses] = [mounted.cluster.path('other'), []];
    const third = mounted.cluster.path('third');
    await mkdir(other);
    await mkdir(third);
    mountProcesses = await Promise.all([mounted.mount(), mounted.mount([], { directory: other })]);
    // Kill this mount now and check its lock in the last test, because the lease takes half a minute to expire.
    killedMount = await mounted.mount([], { directory: third });
    await bash(
      'touch held; (flock 9; echo has; exec sleep 20) 9< held > ../held.log 2>&1 & until grep -q has ../held.log; do sleep 0.1; done',
      third,
    );
    killedMount.child.kill('SIGKILL');
    await killedMount.done;
    killedMs = Date.now();
    await mounted.cluster.run(['umount', '--lazy', third]);
  });
  test.after(async () => {
    for (const { child } of mountProcesses) child.kill('SIGTERM');
    await Promise.all(mountProcesses.map(({ done }) => done));
    await mounted.down();
  });

  test('locks within one mount behave as on a local disk', async () => {
    const output = await mounted.sameAsLocal(localLocksScript);
    assert.match(output, 'deadlock no: Resource deadlock avoided');
  });

  test('programs on two mounts that increment a counter under a lock lose no updates', async () => {
    const runs = [mounted.mnt, other].map((mnt) => bash(`perl -e '${incrementScript}' number 200`, mnt));
    assert.equal(await Promise.all(runs), [
      { stdout: '', stderr: '' },
      { stdout: '', stderr: '' },
    ]);
    assert.equal(
      (await Promise.all([mounted.mnt, other].map((mnt) => bash('cat number', mnt)))).map(({ stdout }) => stdout),
      ['400', '400'],
    );
  });

  test('a lock held on one mount makes a non-blocking request on another mount fail, and a blocking request wait', async () => {
    const holding = bash(
      'exec 9> l; flock 9; touch has; until [ -e enough ]; do sleep 0.1; done; echo written >&9',
      mounted.mnt,
    );
    const waiting = await bash(
      'until [ -e has ]; do sleep 0.1; done; flock -n l echo wrong || echo refused; (sleep 1; touch enough) & flock l cat l',
      other,
    );
    assert.is(waiting.stdout, 'refused\nwritten\n', waiting.stderr);
    await holding;
  });

  test('concurrent SQLite inserts on two mounts lose no rows', async () => {
    requireProgram('sqlite3');
    await bash('sqlite3 db "create table t (n)"', other);
    const insert =
      'for n in 1 2 3 4 5 6 7 8; do sqlite3 -cmd ".timeout 60000" db "insert into t values ($n)" 2>&1; done';
    const output = await Promise.all([mounted.mnt, other].map((mnt) => bash(insert, mnt)));
    assert.equal(
      output.map(({ stdout }) => stdout),
      ['', ''],
    );
    const { stdout } = await bash('sqlite3 db "select count(*), sum(n) from t; pragma integrity_check"', mounted.mnt);
    assert.is(stdout, '16|72\nok\n');
  });

  test('the locks of a killed mount are released when their lease expires', async () => {
    const { stdout, stderr } = await bash('flock held echo mine', other);
    assert.is(stdout, 'mine\n', stderr);
    assert.ok(Date.now() - killedMs > 15_000, 'the lock must not be released before its lease expires');
  });
});

test.run();
