// Installs the program with npm as a new user would, from a tarball and from a git URL. Each must install exactly one
// package, which can run a cluster.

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

/** A user with a private working directory and npm prefix. */
class User implements AsyncDisposable {
  readonly #home: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(home: string) {
    this.#home = home;
    mkdirSync(join(home, 'empty'));
    const inheritedEnv = Object.entries(process.env).filter(([name]) => !name.startsWith('OFFSHORE_'));
    this.#env = {
      ...Object.fromEntries(inheritedEnv),
      npm_config_prefix: join(home, 'prefix'),
      npm_config_prefer_offline: 'true',
      npm_config_update_notifier: 'false',
      npm_config_audit: 'false',
      // Since version 12, npm requires git URLs to be allowed explicitly.
      npm_config_allow_git: 'all',
      PATH: `${join(home, 'prefix/bin')}:${process.env['PATH']}`,
    };
  }

  async run(program: string, ...args: readonly string[]): Promise<string> {
    const { stdout } = await runFile(program, args, { cwd: join(this.#home, 'empty'), env: this.#env });
    return stdout;
  }

  /** Asserts that `offshore` is the only global package, and returns the relative paths of its files. */
  installedFiles(): readonly string[] {
    const packages = join(this.#home, 'prefix/lib/node_modules');
    assert.equal(
      readdirSync(packages).filter((name) => !name.startsWith('.')),
      ['offshore'],
      'one package',
    );
    const all = readdirSync(join(packages, 'offshore'), { recursive: true, encoding: 'utf8' });
    return all.filter((path) => statSync(join(packages, 'offshore', path)).isFile()).sort();
  }

  async assertStoresFile(): Promise<void> {
    const basePort = await freeBasePort();
    writeFileSync(join(this.#home, 'empty/note'), 'kept');
    const clusterArgs = ['--base-port', String(basePort), '--trackers', '1', '--seeders', '1'];
    const up = await this.run('offshore', 'cluster', 'up', '--detach', ...clusterArgs);
    const tracker = `--tracker=${up.trim().replace('OFFSHORE_TRACKER=', '')}`;
    await this.run('offshore', 'put', 'note', '/note', tracker);
    assert.is(await this.run('offshore', 'cat', '/note', tracker), 'kept');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (readdirSync(join(this.#home, 'empty')).includes('.disks')) await this.run('offshore', 'cluster', 'down');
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

/** The package must contain the program, the library, its addons and its licences, but no tests, sources or scripts. */
function assertOnlyProgramFiles(files: readonly string[]): void {
  const others = files.filter(
    (path) =>
      !/^dist\/(?:offshore|offshore-.+\.(?:cjs|compiled)|(?:attributes|ffi|leveldb)-.+\.node|LICENCES\.txt)$/.test(
        path,
      ),
  );
  assert.equal(others, [
    'LICENSE',
    'README.md',
    'dist/kubernetes.cjs',
    'dist/library.cjs',
    'dist/library.d.cts',
    'dist/thumbnailer.cjs',
    'package.json',
  ]);
  assert.ok(files.includes('dist/offshore'));
}

test('installing a tarball adds one package with only the program, which can store a file', () =>
  asUser(async (user, home) => {
    // Reuse the build from scripts/test.mjs. Lifecycle scripts would rebuild it while other tests are using it.
    const pack = ['pack', root, '--ignore-scripts', '--silent', '--pack-destination', home];
    const file = (await user.run('npm', ...pack)).trim();

    await user.run('npm', 'install', '--global', join(home, file));

    assertOnlyProgramFiles(user.installedFiles());
    await user.assertStoresFile();
  }));

test('installing from a git URL builds the program, which can store a file', () =>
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
    for (const input of inputs)
      cpSync(join(root, input), join(project, input), {
        recursive: true,
        filter: (path) => !path.endsWith('.test.ts'),
      });
    const git = (...args: readonly string[]): Buffer =>
      execFileSync('git', ['-C', project, '-c', 'user.name=t', '-c', 'user.email=t@example.org', ...args]);
    git('init', '--quiet');
    git('config', 'core.compression', '0');
    git('config', 'pack.window', '0');
    git('add', '.');
    git('commit', '--quiet', '--message', 'a release');

    await user.run('npm', 'install', '--global', `git+file://${project}`);

    assertOnlyProgramFiles(user.installedFiles());
    const revision = git('rev-parse', '--short=10', 'HEAD').toString().trim();
    assert.match(await user.run('offshore', 'version'), `(${revision})`);
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
    assert.match(await user.run('offshore', 'version'), version);
    await user.assertStoresFile();
  }));

test.run();
