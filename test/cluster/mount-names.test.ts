// Compares the results and errors of name and attribute operations on a mount with a local disk. System calls that
// coreutils does not expose are made from Perl, because every Debian system has it.

import { stat, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { randomSteps } from '../posix/random-steps.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { pause } from './live-cluster.ts';

let mounted: MountedCluster;

/** Wraps `command` to run with uid and gid 1000 and the supplementary `groups`. */
const asUser = (groups: string, command: string): string =>
  `setpriv --reuid 1000 --regid 1000 --groups ${groups} sh -c '${command}'`;

const setIdScript = `
chmod 777 .
cp /bin/true a; chmod 6755 a; chown 1000:1000 a; stat -c 'chown: %a' a
for way in 'perl -e "truncate(q(b), 10)"' ': > b' 'echo x >> b' 'exec 3<> b; echo x >&3'; do
  rm -f b; cp /bin/true b; chmod 6777 b
  setpriv --reuid 1000 --regid 1000 --clear-groups sh -c "$way"; stat -c "$way: %a" b
done
mkdir team; chown 0:2000 team; chmod 2777 team
${asUser('2000', 'cd team; echo x > f; mkdir d; ln -s f l; mkfifo p')}
stat -c '%n %a %u:%g' team/*
rm -r a b team`;

const specialFilesScript = `
umask 022; mkfifo pipe; mknod zero c 1 5; mknod disk b 7 200
perl -MSocket -e 'socket(my $s, PF_UNIX, SOCK_STREAM, 0); bind($s, sockaddr_un("socket")) or print "$!\\n"'
stat -c '%n %F %a %s %t:%T' *; ls -F
echo through > pipe & cat pipe; wait
ln pipe second; mv pipe third; stat -c '%F %h' second; cp -a third copy; stat -c %F copy
rm *; ls`;

const timestampsScript = `
ago() { stat -c "$1 %x %y" f; }
echo x > f; touch -d '2001-02-03 04:05:06.123456789 UTC' f; ago both
touch -a -d '1999-01-01 00:00:00.5 UTC' f; ago access
touch -m -d '1960-01-01 00:00:00.000000001 UTC' f; ago change
cp -p f g; stat -c 'copied %y' g; ln -s f l; touch -h -d '2002-02-02 UTC' l; stat -c 'link %y' l
mkdir d; touch -d '2040-01-01 UTC' d; stat -c 'directory %y' d
perl -e '@s = stat "d"; print $s[10] < 2000000000 ? "changed now\\n" : "changed later\\n"'
rm -r *`;

const invalidNamesScript = `
long=$(printf 'x%.0s' $(seq 255)); wide=$(printf 'ü%.0s' $(seq 127))
for name in "$long" "x$long" "$wide" "\${wide}ü"; do
  for way in touch mkdir 'ln -s x' 'mkfifo' 'stat -c %n' 'rm -r'; do
    $way "$name" 2>&1 | grep -o 'File name too long'
  done
done
perl -e 'print -e "\\xff" ? "there" : "none", "\\n"'
ln -s loop loop; cat loop; mkdir d; mv d d/e; ln d e; rmdir d; ln loop again; stat -c %h loop; rm loop; stat -c %h again; rm again`;

/** System call 316 is renameat2(2), called with RENAME_EXCHANGE as `mv --exchange` does. */
const exchangeScript = `
exchange() { perl -e 'syscall(316, -100, $ARGV[0], -100, $ARGV[1], 2) >= 0 or print "$!\\n"' "$1" "$2"; }
mkdir a; echo file > b; echo below > a/f; exec 3< a/f; cd a
exchange ../a ../b; cat f ../b/f ../a; cat <&3; cd ..; exchange a none; exchange b b/f; rm -r a b`;

const ctimeScript = `
perl -e '
sub changed { (lstat $_[0])[10] }
sub moves { my ($name, $file, $do) = @_; my $before = changed($file); select(undef, undef, undef, 1.1); $do->(); print "$name ", changed($file) > $before ? "moves" : "stays", "\\n" }
mkdir "d"; open(F, ">f"); close F;
moves("chmod", "f", sub { chmod 0600, "f" });
moves("link", "f", sub { link "f", "g" });
moves("unlink", "f", sub { unlink "g" });
moves("new name", "d", sub { mkdir "d/e" });
moves("read", "f", sub { open(F, "<f"); <F>; close F });
'
rm -r d f`;

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
    // Other users must be able to traverse these directories.
    await bash('chmod 755 . ..', mounted.mnt);
  });
  test.after(() => mounted.down());

  test('set-id bits are cleared when another user modifies a file, and new files inherit the group of a setgid directory', async () => {
    await mounted.whileMounted(['-o', 'allow_other'], async () => {
      const output = await mounted.sameAsLocal(setIdScript);
      assert.match(output, /^chown: 755$/m);
      assert.match(output, /^: > b: 777$/m);
      assert.match(output, /^team\/d 2755 1000:2000$/m);
    });
  });

  test('FIFOs, sockets and devices behave as on a local disk, and appear as regular files outside mounts', async () => {
    await mounted.whileMounted([], async (mnt) => {
      assert.match(
        await mounted.sameAsLocal(specialFilesScript),
        /^disk block special file 644 0 7:c8$[\s\S]*^through$/m,
      );
      await bash('mkfifo pipe', mnt);
      const { cluster } = mounted;
      assert.match((await cluster.must(['ls', '-l', '/pipe'])).stdout, /^-rw-r--r--/);
      assert.is((await cluster.must(['xattr', 'ls', '/pipe'])).stdout, '');
      await cluster.must(['put', '-', '/pipe'], { stdin: 'bytes\n' });
      while (!(await stat(`${mnt}/pipe`)).isFile()) await pause(20);
      assert.is((await bash('cat pipe; rm pipe', mnt)).stdout, 'bytes\n');
    });
  });

  test('atime and mtime have nanosecond precision and can be set independently', async () => {
    await mounted.whileMounted([], async () => {
      const output = await mounted.sameAsLocal(timestampsScript);
      assert.match(output, /^access 1999-01-01 00:00:00.500000000 \+0000 2001-02-03 04:05:06.123456789 \+0000$/m);
      assert.match(output, /^changed now$/m);
    });
  });

  test('overlong names and invalid links or renames fail as on a local disk', async () => {
    await mounted.whileMounted([], async () => {
      assert.match(await mounted.sameAsLocal(invalidNamesScript), /^(File name too long\n){12}none\n/);
    });
  });

  test('RENAME_EXCHANGE swaps two names', async () => {
    await mounted.whileMounted([], async () => {
      const output = await mounted.sameAsLocal(exchangeScript);
      assert.is(output, 'below\nbelow\nfile\nbelow\nNo such file or directory\nInvalid argument\n');
    });
  });

  test('ctime is updated as POSIX requires', async () => {
    await mounted.whileMounted([], async () => {
      const output = await mounted.sameAsLocal(ctimeScript);
      assert.is(output, 'chmod moves\nlink moves\nunlink moves\nnew name moves\nread stays\n');
    });
  });

  test('setuid bits and device files have no effect without the suid and dev mount options', async () => {
    const script = `cp /usr/bin/id i; chmod 4755 i; ${asUser('1000', './i -u')}; mknod n c 1 3; cat n 2>&1; rm i n`;
    await mounted.whileMounted(['-o', 'allow_other'], async (mnt) => {
      assert.is((await bash(script, mnt)).stdout, '1000\ncat: n: Permission denied\n');
    });
    await mounted.whileMounted(['-o', 'allow_other,suid,dev'], async (mnt) => {
      assert.is((await bash(script, mnt)).stdout, '0\n');
    });
  });

  test('random operations by several users give the same results as on a local disk', async () => {
    const seeds = (process.env['OFFSHORE_MOUNT_SEEDS'] ?? '1,2').split(',');
    await writeFile(`${mounted.cluster.path('steps.pl')}`, randomSteps);
    await mounted.whileMounted(['-o', 'allow_other'], async () => {
      for (const seed of seeds) {
        const run = `mkdir s; cd s; perl ${mounted.cluster.path('steps.pl')} ${seed} 100; cd ..; rm -r s`;
        assert.match(await mounted.sameAsLocal(run), /^100 \d+ .*: \d+$/m, `seed ${seed}`);
      }
    });
  });

  test('a failed write removes a newly created file, and leaves existing files unchanged', async () => {
    const printed = await mounted.whileMounted(['--timeout=5s', '-o', 'sync'], async (mnt) => {
      const { cluster } = mounted;
      await writeFile(`${mnt}/old`, 'old\n');
      await cluster.cluster('kill', 'seeder-1');
      const failing = `head -c 100000 /dev/urandom > ${mounted.local}/many; cp ${mounted.local}/many new; echo $?`;
      assert.match((await bash(failing, mnt)).stdout, /^1$/m);
      while ((await bash('ls', mnt)).stdout.includes('new')) await pause(200);
      await bash(`touch empty; cp ${mounted.local}/many empty; cp ${mounted.local}/many old`, mnt);
      // Data that could not be stored stays visible on this mount until the writer's last descriptor is closed.
      while ((await bash('cat empty old', mnt)).stdout !== 'old\n') await pause(200);
      assert.is((await bash('ls', mnt)).stdout, 'empty\nold\n');
      await cluster.cluster('start', 'seeder-1');
    });
    assert.match(printed, /returned an I\/O error to a program \(flush, \/new\): \S/);
  });

  test('a write blocks while too few seeders are up, until they restart', async () => {
    await mounted.whileMounted(['-o', 'sync'], async (mnt) => {
      const { cluster } = mounted;
      const killed = await cluster.cluster('kill', 'seeder-1');
      assert.is(killed.code, 0, killed.stderr);
      const writing = writeFile(`${mnt}/patient`, Buffer.alloc(5000, 1)).then(() => 'written', String);
      // A shell command would have failed within this time.
      const early = await Promise.race([writing, pause(7000).then(() => 'waits')]);
      await cluster.cluster('start', 'seeder-1');
      await writing;
      assert.is(early, 'waits');
    });
  });
});

test.run();
