// Names and attributes on a mount, beside a local disk: what programs are told, and what they are refused. Perl makes the calls that no program of
// coreutils makes, because every Debian has it.

import { stat, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { randomSteps } from '../posix/random-steps.ts';
import { bash, MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { pause } from './live-cluster.ts';

let mounted: MountedCluster;

/** As user 1000 of group 1000, who is in the groups named too. */
const asUser = (groups: string, command: string): string =>
  `setpriv --reuid 1000 --regid 1000 --groups ${groups} sh -c '${command}'`;

const setIds = `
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

const special = `
umask 022; mkfifo pipe; mknod zero c 1 5; mknod disk b 7 200
perl -MSocket -e 'socket(my $s, PF_UNIX, SOCK_STREAM, 0); bind($s, sockaddr_un("socket")) or print "$!\\n"'
stat -c '%n %F %a %s %t:%T' *; ls -F
echo through > pipe & cat pipe; wait
ln pipe second; mv pipe third; stat -c '%F %h' second; cp -a third copy; stat -c %F copy
rm *; ls`;

const times = `
ago() { stat -c "$1 %x %y" f; }
echo x > f; touch -d '2001-02-03 04:05:06.123456789 UTC' f; ago both
touch -a -d '1999-01-01 00:00:00.5 UTC' f; ago access
touch -m -d '1960-01-01 00:00:00.000000001 UTC' f; ago change
cp -p f g; stat -c 'copied %y' g; ln -s f l; touch -h -d '2002-02-02 UTC' l; stat -c 'link %y' l
mkdir d; touch -d '2040-01-01 UTC' d; stat -c 'directory %y' d
perl -e '@s = stat "d"; print $s[10] < 2000000000 ? "changed now\\n" : "changed later\\n"'
rm -r *`;

const names = `
long=$(printf 'x%.0s' $(seq 255)); wide=$(printf 'ü%.0s' $(seq 127))
for name in "$long" "x$long" "$wide" "\${wide}ü"; do
  for way in touch mkdir 'ln -s x' 'mkfifo' 'stat -c %n' 'rm -r'; do
    $way "$name" 2>&1 | grep -o 'File name too long'
  done
done
perl -e 'print -e "\\xff" ? "there" : "none", "\\n"'
ln -s loop loop; cat loop; mkdir d; mv d d/e; ln d e; rmdir d; ln loop again; stat -c %h loop; rm loop; stat -c %h again; rm again`;

/** 316: renameat2(2) with RENAME_EXCHANGE, as `mv --exchange` calls it. */
const exchanged = `
exchange() { perl -e 'syscall(316, -100, $ARGV[0], -100, $ARGV[1], 2) >= 0 or print "$!\\n"' "$1" "$2"; }
mkdir a; echo file > b; echo below > a/f; exec 3< a/f; cd a
exchange ../a ../b; cat f ../b/f ../a; cat <&3; cd ..; exchange a none; exchange b b/f; rm -r a b`;

const changes = `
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
    mounted = await MountedCluster.up();
    // Programs of other users go through here.
    await bash('chmod 755 . ..', mounted.mnt);
  });
  test.after(() => mounted.down());

  test('set-id bits go with a change by another user, and a team folder passes its group on', async () => {
    await mounted.whileMounted(['-o', 'allow_other'], async () => {
      const said = await mounted.sameAsLocal(setIds);
      assert.match(said, /^chown: 755$/m);
      assert.match(said, /^: > b: 777$/m);
      assert.match(said, /^team\/d 2755 1000:2000$/m);
    });
  });

  test('pipes, sockets and devices are what they are on a disk, and empty files elsewhere', async () => {
    await mounted.whileMounted([], async (mnt) => {
      assert.match(await mounted.sameAsLocal(special), /^disk block special file 644 0 7:c8$[\s\S]*^through$/m);
      await bash('mkfifo pipe', mnt);
      const { cluster } = mounted;
      assert.match((await cluster.must(['ls', '-l', '/pipe'])).stdout, /^-rw-r--r--/);
      assert.is((await cluster.must(['xattr', 'ls', '/pipe'])).stdout, '');
      await cluster.must(['put', '-', '/pipe'], { stdin: 'bytes\n' });
      while (!(await stat(`${mnt}/pipe`)).isFile()) await pause(20);
      assert.is((await bash('cat pipe; rm pipe', mnt)).stdout, 'bytes\n');
    });
  });

  test('times have nanoseconds, and each is set by itself', async () => {
    await mounted.whileMounted([], async () => {
      const said = await mounted.sameAsLocal(times);
      assert.match(said, /^access 1999-01-01 00:00:00.500000000 \+0000 2001-02-03 04:05:06.123456789 \+0000$/m);
      assert.match(said, /^changed now$/m);
    });
  });

  test('names that cannot be are refused as on a disk', async () => {
    await mounted.whileMounted([], async () => {
      assert.match(await mounted.sameAsLocal(names), /^(File name too long\n){12}none\n/);
    });
  });

  test('two names are exchanged in one step', async () => {
    await mounted.whileMounted([], async () => {
      const said = await mounted.sameAsLocal(exchanged);
      assert.is(said, 'below\nbelow\nfile\nbelow\nNo such file or directory\nInvalid argument\n');
    });
  });

  test('the time of the last change moves when POSIX says so', async () => {
    await mounted.whileMounted([], async () => {
      const said = await mounted.sameAsLocal(changes);
      assert.is(said, 'chmod moves\nlink moves\nunlink moves\nnew name moves\nread stays\n');
    });
  });

  test('programs do not run as their owners, nor are devices opened, unless root wants it so', async () => {
    const tried = `cp /usr/bin/id i; chmod 4755 i; ${asUser('1000', './i -u')}; mknod n c 1 3; cat n 2>&1; rm i n`;
    await mounted.whileMounted(['-o', 'allow_other'], async (mnt) => {
      assert.is((await bash(tried, mnt)).stdout, '1000\ncat: n: Permission denied\n');
    });
    await mounted.whileMounted(['-o', 'allow_other,suid,dev'], async (mnt) => {
      assert.is((await bash(tried, mnt)).stdout, '0\n');
    });
  });

  test('random steps of several users end as on a local disk', async () => {
    const seeds = (process.env['OFFSHORE_MOUNT_SEEDS'] ?? '1,2').split(',');
    await writeFile(`${mounted.cluster.path('steps.pl')}`, randomSteps);
    await mounted.whileMounted(['-o', 'allow_other'], async () => {
      for (const seed of seeds) {
        const run = `mkdir s; cd s; perl ${mounted.cluster.path('steps.pl')} ${seed} 100; cd ..; rm -r s`;
        assert.match(await mounted.sameAsLocal(run), /^100 \d+ .*: \d+$/m, `seed ${seed}`);
      }
    });
  });

  test('a file that could not be written goes again; what another program made of it stays', async () => {
    const printed = await mounted.whileMounted(['--timeout=5s', '-o', 'sync'], async (mnt) => {
      const { cluster } = mounted;
      await writeFile(`${mnt}/old`, 'old\n');
      await cluster.cluster('kill', 'seeder-1', 'seeder-2');
      const failing = `head -c 100000 /dev/urandom > ${mounted.local}/many; cp ${mounted.local}/many new; echo $?`;
      assert.match((await bash(failing, mnt)).stdout, /^1$/m);
      while ((await bash('ls', mnt)).stdout.includes('new')) await pause(200);
      await bash(`touch empty; cp ${mounted.local}/many empty; cp ${mounted.local}/many old`, mnt);
      // What could not be stored is seen here until the program's last descriptor is closed.
      while ((await bash('cat empty old', mnt)).stdout !== 'old\n') await pause(200);
      assert.is((await bash('ls', mnt)).stdout, 'empty\nold\n');
      await cluster.cluster('start', 'seeder-1', 'seeder-2');
    });
    assert.match(printed, /a program got an I\/O error \(flush, \/new\): \S/);
  });

  test('a program that writes while too few seeders are up waits for their restart', async () => {
    await mounted.whileMounted(['-o', 'sync'], async (mnt) => {
      const { cluster } = mounted;
      const killed = await cluster.cluster('kill', 'seeder-1', 'seeder-2');
      assert.is(killed.code, 0, killed.stderr);
      const writing = writeFile(`${mnt}/patient`, Buffer.alloc(5000, 1)).then(() => 'written', String);
      // Commands of the shell have given up by then.
      const early = await Promise.race([writing, pause(7000).then(() => 'waits')]);
      await cluster.cluster('start', 'seeder-1', 'seeder-2');
      await writing;
      assert.is(early, 'waits');
    });
  });
});

test.run();
