// Real programs on real disks, and the traps that users of other sync programs have reported.

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { system } from '../../bad-days/host.ts';
import { pause } from '../../cluster/live-cluster.ts';
import { treeOf } from '../sync-machine.ts';
import { type Home, type Laptop, remotePath, secondsUntil } from './home.ts';

/** Events alone must bring it about: nothing here makes a laptop scan. */
async function mustFollow(from: Laptop, to: Laptop, what: string): Promise<void> {
  const text = ({ top }: Laptop): string => JSON.stringify(Object.entries(treeOf(top)).sort());
  await secondsUntil(what, () => pause(200).then(() => text(from) === text(to)));
}

const inoOf = async (laptop: Laptop, path: string): Promise<number> =>
  JSON.parse(await laptop.sh(`offshore stat --json ${remotePath}/${path}`)).ino;
const conflictsOf = ({ top }: Laptop): string[] =>
  Object.keys(treeOf(top)).filter((path) => path.includes('(conflict, '));

export async function proveEditors(home: Home): Promise<string> {
  const [one, two] = home.laptops;
  await home.addFolders();
  const office = (text: string) =>
    `echo ${text} > letter.txt; soffice --headless --convert-to odt --outdir Documents letter.txt`;
  await one.sh(`${office('draft')}; echo 0 > Documents/notes.txt`);
  await mustFollow(one, two, 'the first versions');
  const inos = [await inoOf(one, 'letter.odt'), await inoOf(one, 'notes.txt')];
  // Opens the document in place, with its lock file, and saves it three times.
  const macro = `import subprocess, sys, time, uno
from com.sun.star.beans import PropertyValue
office = subprocess.Popen(['soffice', '--headless', '--norestore', '--accept=pipe,name=sync;urp;'])
local = uno.getComponentContext()
resolver = local.ServiceManager.createInstanceWithContext('com.sun.star.bridge.UnoUrlResolver', local)
while True:
    try: context = resolver.resolve('uno:pipe,name=sync;urp;StarOffice.ComponentContext'); break
    except Exception: time.sleep(0.2)
desktop = context.ServiceManager.createInstanceWithContext('com.sun.star.frame.Desktop', context)
document = desktop.loadComponentFromURL('file://' + sys.argv[1], '_blank', 0, (PropertyValue('Hidden', 0, True, 0),))
for wait in (0.5, 3, 3):
    document.Text.setString(document.Text.getString() + ' more'); document.store(); time.sleep(wait)
document.close(True); desktop.terminate(); office.wait()`;
  for (const [from, to] of [
    [one, two],
    [two, one],
  ] as const) {
    await from.sh('/usr/bin/python3 -c "$MACRO" "$HOME/Documents/letter.odt"', { MACRO: macro });
    for (const copy of ['no', 'yes'])
      await from.sh(
        `vim -Nu NONE -es --cmd 'set writebackup backupcopy=${copy}' +'normal oline' +w +'sleep 1' +'normal oline' +wq Documents/notes.txt`,
      );
    await mustFollow(from, to, 'the saved versions');
  }
  assert.match(await one.sh('unzip -p Documents/letter.odt content.xml'), /draft( more){6}/);
  assert.equal(readFileSync(`${one.top}/notes.txt`, 'utf8'), `0\n${'line\n'.repeat(8)}`);
  assert.deepEqual([await inoOf(one, 'letter.odt'), await inoOf(one, 'notes.txt')], inos);
  assert.doesNotMatch(await one.sh(`offshore log ${remotePath}`), /lock|\.sw.|~|\.tmp/);

  await one.sh(`git init -q -b main Documents/repo; cd Documents/repo; git config user.email a@b.test; git config user.name a
mkdir src thing; for n in $(seq 80); do echo $n > src/$n; done; echo 1 > thing/in; echo 1 > run; git add .; git commit -qm one
git checkout -qb other; git mv src lib; git rm -qr thing; echo file > thing; chmod +x run; for n in $(seq 40); do echo other >> lib/$n; done
git add .; git commit -qm two`);
  await mustFollow(one, two, 'the repository');
  await one.sh(
    'cd Documents/repo; for n in 1 2 3 4 5; do git checkout -q main; sleep $((n % 3 + 1)); git checkout -q other; sleep 0.$n; done',
  );
  await home.mustConverge();
  assert.equal(
    await two.sh(
      'cd Documents/repo; git fsck --no-progress; git --no-optional-locks status --short; git branch --show-current; test -x run',
    ),
    'other\n',
  );
  assert.deepEqual(conflictsOf(one), []);
  return 'LibreOffice and vim saved 14 times as edits of one file each; after 10 checkouts, git finds the copy clean';
}

export async function proveTraps(home: Home): Promise<string> {
  const [one, two] = home.laptops;
  await home.addFolders();
  const traps: Record<string, () => Promise<unknown>> = {
    'edits after mkdir -p, a tree moved in, and a renamed directory (parcel-bundler/watcher#97)': async () => {
      await one.sh('mkdir -p Documents/a/b/c outside/d/e; mv outside Documents/in; echo 0 > Documents/a/b/c/f');
      await mustFollow(one, two, 'the directories');
      await one.sh('mv Documents/a Documents/z');
      await mustFollow(one, two, 'the rename');
      await one.sh('echo 1 > Documents/z/b/c/f; echo 2 > Documents/in/d/e/f');
      await mustFollow(one, two, 'the edits');
    },
    'events that the kernel drops': async () => {
      process.kill(one.pid, 'SIGSTOP');
      await one.sh(
        'for n in $(seq 9000); do echo $n > Documents/z/x; echo $n > Documents/z/y; done; echo lost > Documents/in/d/late',
      );
      process.kill(one.pid, 'SIGCONT');
      await mustFollow(one, two, 'the file behind the overflow');
    },
    'conflicts of conflicts (haiwen/seafile-client#243)': async () => {
      for (const files of ['Documents/z/x', 'Documents/z/x*conflict*']) {
        await two.sh('offshore folder pause');
        for (const laptop of [one, two]) await laptop.sh(`for f in ${files}; do echo $RANDOM$RANDOM > "$f"; done`);
        await one.sh('offshore folder sync');
        await two.sh('offshore folder resume');
        await home.mustConverge();
      }
      assert.deepEqual(
        conflictsOf(one).map((path) => path.split('(conflict').length),
        [2, 2],
      );
    },
    'an edit during a download (haiwen/seafile#2620)': async () => {
      await one.sh('echo old > Documents/big');
      await mustFollow(one, two, 'the old version');
      await two.sh('offshore folder limit 4M');
      await one.sh('head -c 40M /dev/urandom > Documents/big');
      await secondsUntil(
        'the download',
        async () => (await two.sh('find Documents/.offshore-sync -path "*partial/*" -size +1M')) !== '',
      );
      await two.sh('echo precious > Documents/big; sleep 4; offshore folder limit none');
      await home.mustConverge();
      assert.equal(await one.sh('cat Documents/big*conflict*; stat -c %s Documents/big'), `precious\n${40 << 20}\n`);
    },
    'a program that writes to a file after it was replaced': async () => {
      const writer = two.sh(
        'exec 3>> Documents/z/y; until grep -q new Documents/z/y; do sleep 0.1; done; echo late >&3',
      );
      await pause(1000);
      await one.sh('echo new > Documents/z/y');
      await writer;
      await home.mustConverge();
      assert.equal(await one.sh('cat Documents/z/y*conflict*'), '9000\nlate\n');
    },
    'a deleted directory with ignored files (syncthing/syncthing#506, #1362)': async () => {
      await two.sh('touch Documents/in/d/.DS_Store Documents/in/d/e/Thumbs.db');
      await one.sh('rm -r Documents/in');
      await mustFollow(one, two, 'the deletion');
    },
    'a disk that is gone, and an empty folder in its place (nextcloud/desktop#2233)': async () => {
      const before = treeOf(two.top);
      await one.user.bashAsRoot('mount -t tmpfs none Documents');
      assert.equal((await one.status('sync')).state, 'stopped');
      await one.user.bashAsRoot('umount Documents');
      await home.mustConverge();
      assert.deepEqual(treeOf(one.top), before);
    },
    'a directory that is replaced by a link to another disk': async () => {
      await one.sh('mv Documents/z/b elsewhere; ln -s ~/elsewhere Documents/z/b; offshore folder sync');
      await two.sh('offshore folder sync; test -f Documents/z/b/c/f');
      await one.sh('rm Documents/z/b; mv elsewhere Documents/z/b');
    },
    'an edit that keeps the size and the time': async () => {
      await one.sh('touch -r Documents/z/b/c/f stamp; echo 7 > Documents/z/b/c/f; touch -r stamp Documents/z/b/c/f');
      await mustFollow(one, two, 'the edit');
    },
    'more directories than the system will watch, and the remedy': async () => {
      // In a user namespace, whose limit is its own.
      const script = `limit() { echo $1 > /proc/sys/user/max_inotify_watches; }; limit 2; offshore folder sync; limit 1000000; echo mended; offshore folder sync`;
      await one.kill();
      const output = await one.sh('unshare -Ur bash -ec "$SCRIPT"', { SCRIPT: script });
      await one.runAndWait();
      assert.match(output, /does not report changes in all directories.*\n.*max_user_watches.*\nmended\n.*up to date/);
      assert.doesNotMatch(output.split('mended')[1] ?? '', /does not report/);
    },
    'a name that is not UTF-8, and one name in two Unicode forms': async () => {
      const status = await one.sh(
        String.raw`cd Documents; touch $'bad\xff' $'\xc3\xa9' $'e\xcc\x81'; offshore folder sync; rm bad* $'e\xcc\x81'`,
      );
      assert.match(status, /skipped bad.*not valid UTF-8/);
      assert.match(status, /skipped e\u0301: .*only in Unicode form/);
      await home.mustConverge();
    },
  };
  for (const [name, trap] of Object.entries(traps)) {
    await trap();
    process.stdout.write(`  ok ${name}\n`);
  }
  return `${Object.keys(traps).length} traps`;
}

/** exFAT also has no modes, no hard links and coarse times. */
export async function proveFoldingDisk(home: Home): Promise<string> {
  const [one, two] = home.laptops;
  const image = `${home.directory}/exfat.img`;
  system('sh', '-ec', `truncate -s 200M ${image}; mkfs.exfat ${image}`);
  await two.sh('mkdir Documents');
  const mounted = await two.user.bashAsRoot(
    `set -e; device=$(losetup -f --show ${image}); mount.exfat-fuse -o uid=65534,gid=65534,allow_other $device Documents; losetup -d $device`,
  );
  assert.equal(mounted.code, 0, mounted.stderr);
  try {
    const listing = (): Promise<string> => two.sh('offshore folder sync > /dev/null; cd Documents; grep -r . * | sort');
    const change = async (from: Laptop, script: string): Promise<string> => {
      await from.sh(`cd Documents; ${script}; offshore folder sync`);
      await one.sh('offshore folder sync');
      return listing();
    };
    await home.addFolders();
    assert.equal(await change(one, 'mkdir Dir; echo 1 > Dir/File; chmod +x Dir/File'), 'Dir/File:1\n');
    const ino = await inoOf(one, 'Dir/File');
    assert.equal(await change(one, 'mv Dir dir; mv dir/File dir/file'), 'dir/file:1\n');
    assert.equal(await change(two, 'mv dir/file dir/x; mv dir/x dir/FILE'), 'dir/FILE:1\n');
    assert.equal(await change(two, 'echo 2 > dir/FILE'), 'dir/FILE:2\n');
    assert.equal(await one.sh('cd Documents; test -x dir/FILE; grep -r . *'), 'dir/FILE:2\n');
    assert.equal(await inoOf(one, 'dir/FILE'), ino);

    assert.equal(await change(one, 'echo twin > dir/file; mkdir DIR; echo 3 > DIR/FILE'), 'dir/FILE:2\n');
    assert.deepEqual((await two.status()).notes.map(({ kind, path }) => `${kind} ${path}`).sort(), [
      'skipped DIR',
      'skipped dir/file',
    ]);
    await change(two, 'rm dir/FILE');
    assert.equal(await listing(), 'dir/file:twin\n');
    assert.ok(existsSync(`${one.top}/DIR/FILE`) && !existsSync(`${one.top}/dir/FILE`));
    return 'on exFAT, a change of case is a rename both ways (syncthing/syncthing#1787), and twins are skipped and reported';
  } finally {
    if (two.pid !== 0) await two.kill();
    await two.user.bashAsRoot('umount Documents');
  }
}
