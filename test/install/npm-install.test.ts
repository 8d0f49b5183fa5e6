// What a new user types: npm installs the program from a packed file, and from a git URL. Each brings one package, which runs a cluster.

import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { freeBasePort } from '../support/free-ports.ts';
import { withTempFolder } from '../support/temp-folder.ts';

const runFile = promisify(execFile);
const root = resolve('.');

/** In a folder of its own, with a prefix and a cache that nothing else uses. */
class User implements AsyncDisposable {
  readonly #home: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(home: string) {
    this.#home = home;
    mkdirSync(join(home, 'empty'));
    const own = Object.entries(process.env).filter(([name]) => !name.startsWith('OFFSHORE_'));
    this.#env = {
      ...Object.fromEntries(own),
      npm_config_prefix: join(home, 'prefix'),
      npm_config_cache: join(home, 'cache'),
      npm_config_update_notifier: 'false',
      // From npm 12 on it must be told that git URLs are welcome.
      npm_config_allow_git: 'all',
      PATH: `${join(home, 'prefix/bin')}:${process.env['PATH']}`,
    };
  }

  async types(program: string, ...args: readonly string[]): Promise<string> {
    const { stdout } = await runFile(program, args, { cwd: join(this.#home, 'empty'), env: this.#env });
    return stdout;
  }

  /** Every file below the folder of global packages, relative to that of this package. */
  installed(): readonly string[] {
    const packages = join(this.#home, 'prefix/lib/node_modules');
    assert.equal(
      readdirSync(packages).filter((name) => !name.startsWith('.')),
      ['offshore'],
      'one package',
    );
    const all = readdirSync(join(packages, 'offshore'), { recursive: true, encoding: 'utf8' });
    return all.filter((path) => statSync(join(packages, 'offshore', path)).isFile()).sort();
  }

  async storesFile(): Promise<void> {
    const basePort = await freeBasePort();
    writeFileSync(join(this.#home, 'empty/note'), 'kept');
    const shape = ['--base-port', String(basePort), '--trackers', '1', '--seeders', '2'];
    const up = await this.types('offshore', 'cluster', 'up', '--detach', ...shape);
    const tracker = `--tracker=${up.trim().replace('OFFSHORE_TRACKER=', '')}`;
    await this.types('offshore', 'put', 'note', '/note', tracker);
    assert.is(await this.types('offshore', 'cat', '/note', tracker), 'kept');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (readdirSync(join(this.#home, 'empty')).includes('.disks')) await this.types('offshore', 'cluster', 'down');
  }
}

async function asUser(use: (user: User, home: string) => Promise<void>): Promise<void> {
  await withTempFolder(async (home) => {
    const user = new User(home);
    try {
      await use(user, home);
    } finally {
      await user[Symbol.asyncDispose]();
    }
  });
}

/** The program with its addons and licences; nothing of tests, sources and scripts. */
function mustBeProgramAlone(files: readonly string[]): void {
  const others = files.filter(
    (path) =>
      !/^dist\/(?:offshore|offshore-.+\.(?:cjs|compiled)|(?:attributes|ffi|leveldb)-.+\.node|LICENCES\.txt)$/.test(
        path,
      ),
  );
  assert.equal(others, ['LICENSE', 'README.md', 'package.json']);
  assert.ok(files.includes('dist/offshore'));
}

test('a packed file brings one package of a few files, and its program stores a file', () =>
  asUser(async (user, home) => {
    // The build is that of scripts/test.mjs: without scripts nothing changes in the project while other tests use it.
    const pack = ['pack', root, '--ignore-scripts', '--silent', '--pack-destination', home];
    const file = (await user.types('npm', ...pack)).trim();

    await user.types('npm', 'install', '--global', join(home, file));

    mustBeProgramAlone(user.installed());
    await user.storesFile();
  }));

test('a git URL does the same: npm builds the program', () =>
  asUser(async (user, home) => {
    const project = join(home, 'project');
    mkdirSync(project);
    const inputs = [
      'package.json',
      'package-lock.json',
      'build.mjs',
      'README.md',
      'LICENSE',
      '.gitignore',
      'src',
      'scripts',
    ];
    for (const input of inputs) cpSync(join(root, input), join(project, input), { recursive: true });
    const git = (...args: readonly string[]): Buffer =>
      execFileSync('git', ['-C', project, '-c', 'user.name=t', '-c', 'user.email=t@example.org', ...args]);
    git('init', '--quiet');
    git('add', '.');
    git('commit', '--quiet', '--message', 'a release');

    await user.types('npm', 'install', '--global', `git+file://${project}`);

    mustBeProgramAlone(user.installed());
    const revision = git('rev-parse', '--short=10', 'HEAD').toString().trim();
    assert.match(await user.types('offshore', 'version'), `(${revision})`);
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
    assert.match(await user.types('offshore', 'version'), version);
    await user.storesFile();
  }));

test.run();
