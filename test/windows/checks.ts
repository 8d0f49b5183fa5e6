// What a user of Windows does with the shell and the library. The first check logs in, and the others use that key.

import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { backUp, saveSecret } from '../backup/targets.ts';
import { hashFile, type LiveCluster, writeRandomFile, pause } from '../cluster/live-cluster.ts';
import { SyncMachine } from '../folders/sync-machine.ts';
import { freePorts } from '../support/free-ports.ts';
import { installed, type Wine, type WineRun } from './wine.ts';

const home = '/home/anna';

export class Laptop {
  readonly wine: Wine;
  readonly cluster: LiveCluster;

  constructor(wine: Wine, cluster: LiveCluster) {
    this.wine = wine;
    this.cluster = cluster;
    // Otherwise a program that finds no login would try the default ports of this machine.
    this.write('.disks/cluster.json', JSON.stringify({ trackerUrls: cluster.trackerUrls }));
  }

  /** Returns the standard output. */
  async must(args: readonly string[], options: WineRun = {}): Promise<string> {
    const { code, stdout, stderr } = await this.wine.offshore(args, options);
    assert.equal(code, 0, `offshore ${args.join(' ')} exited ${code}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Runs commands as root on Linux. */
  async onLinux(script: string): Promise<string> {
    return (await this.cluster.must(['shell', '-e', '-c', script])).stdout;
  }

  /** These paths are relative to `C:\work`. */
  write(path: string, content: string): void {
    mkdirSync(dirname(this.path(path)), { recursive: true });
    writeFileSync(this.path(path), content);
  }

  read(path: string): string {
    return readFileSync(this.path(path), 'utf8');
  }

  list(path: string): readonly string[] {
    return readdirSync(this.path(path), { recursive: true, encoding: 'utf8' }).sort();
  }

  path(path: string): string {
    return this.wine.path(`work/${path}`);
  }
}

export const checks: Readonly<Record<string, (laptop: Laptop) => Promise<void>>> = {
  'login saves a key in %LOCALAPPDATA%, which later commands use over TLS': async (laptop) => {
    await laptop.must(['login'], { stdin: await laptop.onLinux('user add anna') });
    assert.match(await laptop.must(['whoami']), /anna/);
    const saved = readdirSync(laptop.wine.path('users'), { recursive: true, encoding: 'utf8' });
    assert.ok(saved.some((path) => /AppData\/Local\/offshore\/clusters\/[0-9a-f]{16}$/.test(path)));
  },

  "npm's offshore.cmd starts the program, and passes on its exit code": async ({ wine }) => {
    // Wine's cmd.exe ends a script at a failed `goto`, which npm's scripts use only to avoid a prompt at Ctrl-C.
    const shim = wine.path('npm/offshore.cmd');
    writeFileSync(shim, readFileSync(shim, 'utf8').replace(/^endLocal & goto .*? title %COMSPEC% & /m, ''));
    assert.match((await wine.run(['cmd', '/c', 'offshore', 'version'])).stdout, /^offshore \d/);
    assert.equal((await wine.run(['cmd', '/c', 'offshore', 'cat', '/nothing'])).code, 4);
  },

  'ls, put and get work with OFFSHORE_KEY, and with a large file': async (laptop) => {
    const env = { OFFSHORE_KEY: (await laptop.must(['key', 'add'])).trim(), XDG_CONFIG_HOME: 'C:\\empty' };
    const hash = await writeRandomFile(laptop.path('large.bin'), 70 << 20);
    await laptop.must(['put', 'large.bin', home], { env });
    assert.match(await laptop.must(['ls', home], { env }), /large\.bin/);
    await laptop.must(['get', `${home}/large.bin`, 'C:\\work\\back.bin'], { env });
    assert.equal(await hashFile(laptop.path('back.bin')), hash);
  },

  'put and get work through the gateway when no node can be reached': async (laptop) => {
    const { cluster } = laptop;
    const ports = ['tracker-1', 'seeder-1', 'seeder-2'].map((node) => Number(new URL(cluster.url(node)).port));
    laptop.write(
      'away.js',
      `const { prototype } = require('net').Socket, { connect } = prototype;
      prototype.connect = function (...args) {
        const [options] = args.flat();
        if (${JSON.stringify(ports)}.includes(Number(options.port))) options.port = ${await freePorts(1)};
        return connect.apply(this, args);
      };`,
    );
    const away = { NODE_OPTIONS: '--require C:/work/away.js' };
    const direct = await laptop.wine.offshore(['ls', home], { env: { ...away, OFFSHORE_GATEWAY: 'none' } });
    assert.equal(direct.code, 5, direct.stderr);
    const env = { ...away, OFFSHORE_GATEWAY: cluster.url('gateway-1') };
    const hash = await writeRandomFile(laptop.path('far.bin'), 10 << 20);
    await laptop.must(['shell', '-e', '-c', `put far.bin ${home}; get ${home}/far.bin near.bin`], { env });
    assert.equal(await hashFile(laptop.path('near.bin')), hash);
  },

  'local paths may have drives, backslashes, servers and patterns': async (laptop) => {
    for (const name of [
      'a.bin',
      'sub/x.txt',
      'sub/y[1]/1.log',
      'sub/y[1]/2.log',
      'url file',
      '../share/u.txt',
      '../share/v.md',
    ])
      laptop.write(name, name);
    mkdirSync(laptop.wine.path('../dosdevices/unc/server'), { recursive: true });
    symlinkSync(laptop.wine.path('share'), laptop.wine.path('../dosdevices/unc/server/share'));
    await laptop.must(['mkdir', `${home}/paths`]);
    const given = ['C:\\work\\a.bin', 'sub\\x.txt', 'sub\\y[1]\\*.log', 'file:///C:/work/url%20file'];
    await laptop.must(['put', ...given, '\\\\server\\share\\u.txt', '\\\\server\\share\\*.md', `${home}/paths`]);
    assert.equal(await laptop.onLinux(`ls ${home}/paths`), '1.log\n2.log\na.bin\nu.txt\nurl file\nv.md\nx.txt\n');
    await laptop.must(['get', `${home}/paths/x.txt`, 'C:\\']);
    await laptop.must(['get', '-r', `${home}/paths`, 'C:\\top']);
    assert.deepEqual([laptop.read('../x.txt'), laptop.read('../top/a.bin')], ['sub/x.txt', 'a.bin']);
  },

  'put -r sends no modes, and sync leaves those of the cluster alone': async (laptop) => {
    laptop.write('tree/inner/run.sh', 'one');
    await laptop.must(['put', '-r', 'tree\\', home]);
    const modes = (): Promise<string> => laptop.onLinux(`ls -ld ${home}/tree/inner ${home}/tree/inner/run.sh`);
    assert.match(await modes(), /^drwxr-xr-x .*anna/m);
    assert.match(await modes(), /^-rw-r--r-- .*anna/m);
    await laptop.onLinux(`chmod 750 ${home}/tree/inner ${home}/tree/inner/run.sh`);
    laptop.write('tree/inner/run.sh', 'changed');
    await laptop.must(['sync', 'local:tree', `${home}/tree`]);
    assert.match(await modes(), /^drwxr-x--- /m);
    assert.match(await modes(), /^-rwxr-x--- .* 7 /m);
  },

  'no name leaves the target of get or sync, and each that is skipped is reported': async (laptop) => {
    await laptop.onLinux(`mkdir -p /odd/NUL '/odd/..\\..\\up' /odd/Dir /odd/dir; cd /odd; ln -s /etc link
      touch '..\\..\\escaped.txt' '..\\..\\up/x' 'C:\\rooted' 'a:b' CON NUL/x Dir/x dir/y; chmod -R a+rX /odd`);
    mkdirSync(laptop.path('deep/er'), { recursive: true });
    const expected = [
      '..\uf05c..\uf05cescaped.txt',
      '..\uf05c..\uf05cup',
      '..\uf05c..\uf05cup/x',
      'C\uf03a\uf05crooted',
      'Dir',
      'Dir/x',
      'a\uf03ab',
    ];
    for (const args of [
      ['get', '-r', '/odd', 'deep\\er\\get'],
      ['sync', '/odd', 'local:deep\\er\\sync'],
    ]) {
      const { code, stderr } = await laptop.wine.offshore(args);
      assert.deepEqual(
        [code, stderr.match(/(?<=cannot download '\/odd\/)\w+/g)?.sort()],
        [1, ['CON', 'NUL', 'dir', 'link']],
        stderr,
      );
      assert.deepEqual(laptop.list(`deep/er/${args[0]}`), expected);
    }
    await laptop.must(['get', '/odd/..\\..\\escaped.txt', 'deep\\er']);
    assert.equal((await laptop.wine.offshore(['get', '/odd/CON', 'deep\\er'])).code, 2);
    await laptop.must(['get', '/odd/CON', 'con-file']);
    assert.deepEqual(readdirSync(laptop.path('deep')), ['er']);
    assert.deepEqual(readdirSync(laptop.path('deep/er')).sort(), [expected[0], 'get', 'sync']);
    assert.ok(!['escaped.txt', '../rooted'].some((name) => existsSync(laptop.path(name))));
  },

  'substituted names return unchanged, and read-only files can be updated': async (laptop) => {
    await laptop.must([
      'shell',
      '-e',
      '-c',
      `mkdir -p '${home}/round/why?'; cd ${home}/round; echo 1 > 'offshore:why?/12:30.'; chmod 444 */*`,
    ]);
    const down = ['sync', '--json', '--delete', `${home}/round`, 'local:round'];
    await laptop.must(down);
    assert.match(await laptop.must(down), /"files":0,.*"unchanged":1,"removed":0/);
    await laptop.onLinux(`echo 22 > 'offshore:${home}/round/why?/12:30.'`);
    await laptop.must(down);
    await laptop.must(['mv', 'local:round', `${home}/again`]);
    assert.equal(await laptop.onLinux(`cat '${home}/again/why?/12:30.'`), '22\n');
    assert.ok(!existsSync(laptop.path('round')));
  },

  'a backup on a disk can be read, and its names stay in the target too': async (laptop) => {
    laptop.write('secret', await saveSecret(laptop.cluster));
    await laptop.onLinux(`mkdir /kept; echo kept > 'offshore:/kept/..\\out'; backup add usb ${laptop.path('usb')}`);
    await backUp(laptop.cluster, 'usb');
    const env = { OFFSHORE_SECRET_FILE: 'C:\\work\\secret' };
    await laptop.must(['--backup', 'C:\\work\\usb', 'get', '-r', '/kept', 'restored'], { env });
    assert.deepEqual([laptop.read('restored/..\uf05cout'), existsSync(laptop.path('out'))], ['kept\n', false]);
  },

  'scripts have lcd, redirections, ~ and ! through cmd.exe': async (laptop) => {
    laptop.write('script/words.js', 'require("fs").writeFileSync("words.json", JSON.stringify(process.argv.slice(2)))');
    const words = ['a b', 'x&y', 'say "hi" & bye', 'end\\', 'two words\\', ''];
    const script = `lcd 'C:\\work\\script'; lpwd; echo text > out.txt; echo gone > NUL; lls '..\\script\\'*.txt; lls ~ > NUL
      ! node words.js ${words.map((word) => `'${word}'`).join(' ')}`;
    laptop.write('lines.ofs', script.replaceAll('\n', '\r\n'));
    const output = await laptop.must(['shell', '-e', '--allow-local-shell', '-f', 'C:\\work\\lines.ofs']);
    assert.equal(output, 'C:/work/script\n../script/out.txt\n');
    assert.deepEqual(JSON.parse(laptop.read('script/words.json')), words);
    assert.deepEqual(laptop.list('script'), ['out.txt', 'words.js', 'words.json']);
  },

  'doctor finds nothing wrong with this machine, and completion offers local names': async (laptop) => {
    const { stdout } = await laptop.wine.offshore(['doctor']);
    assert.match(stdout, /^well +configuration/m);
    assert.match(stdout, /^well +local disk: .* in C:\/work/m);
    laptop.write('tab/unique', '');
    assert.match(
      await laptop.must(['__complete', '--shell', 'fish', '--', 'offshore', 'put', 'C:/work/tab/u']),
      /C:\/work\/tab\/unique/,
    );
  },

  'servers and mounts refuse': async ({ wine }) => {
    for (const line of ['serve --no-such-option', 'join', 'cluster status', '--role=seeder', 'mount X', 'umount X']) {
      const { code, stderr } = await wine.offshore(line.split(' '));
      assert.deepEqual([code, /require Linux/.test(stderr)], [2, true], stderr);
    }
  },

  'the library finds the saved login, and writes and reads': async (laptop) => {
    laptop.write(
      'library.js',
      `(async () => {
        const fs = await require(${JSON.stringify(installed)}).connect();
        const bytes = require('crypto').randomBytes(9 << 20);
        await fs.writeFile('${home}/library.bin', bytes);
        console.log(bytes.equals(await fs.readFile('${home}/library.bin')), (await fs.readdir('${home}')).includes('library.bin'));
      })();`,
    );
    assert.deepEqual(await laptop.wine.run(['node', 'library.js']), { code: 0, stdout: 'true true\n', stderr: '' });
  },

  'a folder syncs with a Linux laptop: edits, moves, conflicts, and names that Windows cannot have': async (laptop) => {
    await using linux = await SyncMachine.logIn(laptop.cluster, 'linux', 'anna');
    const names = { 'a:b?.txt': 'colon', CON: 'device', 'Case.txt': 'upper', 'case.txt': 'lower', '..\\out.txt': 'up' };
    for (const [path, text] of Object.entries({ ...names, 'dir/plan.txt': 'plan' })) linux.write(path, text);
    chmodSync(`${linux.top}/dir/plan.txt`, 0o755);
    await linux.must('add', linux.top, `${home}/synced`);
    await linux.run();
    await linux.must('sync');
    laptop.write('Synced/from windows.txt', 'windows');
    await laptop.must(['folder', 'add', 'C:\\work\\Synced', `${home}/synced`]);
    const status = await laptop.must(['folder', 'sync']);
    assert.match(status, /skipped CON: Windows reserves this name/);
    assert.match(status, /skipped case\.txt: This disk does not distinguish/i);
    assert.equal(laptop.read('Synced/a\uf03ab\uf03f.txt'), 'colon');
    assert.ok(!existsSync(laptop.path('out.txt')));

    const running = laptop.wine.start(['folder', 'run']);
    try {
      await linux.mustGet({ ...names, 'dir/plan.txt': 'plan', 'from windows.txt': 'windows' });
      while (!(await laptop.wine.offshore(['folder'])).stdout.includes('up to date')) await pause(500);
      await laptop.wine.run(['cmd', '/c', 'move Synced\\dir Synced\\moved & echo edited> Synced\\moved\\plan.txt']);
      await linux.mustGet({ ...names, 'moved/plan.txt': 'edited\r\n', 'from windows.txt': 'windows' });
      assert.equal(statSync(`${linux.top}/moved/plan.txt`).mode & 0o100, 0o100);
      await laptop.must(['folder', 'pause']);
      laptop.write('Synced/from windows.txt', 'second');
      linux.write('from windows.txt', 'first');
      await linux.must('sync');
      await laptop.must(['folder', 'resume']);
      assert.match(await laptop.must(['folder', 'sync']), /conflict from windows \(conflict, /);
      assert.equal(laptop.read('Synced/from windows.txt'), 'first');
    } finally {
      running.kill();
    }
  },
};
