// Runs the linter and formatter on every file that lint-exempt.txt does not list. That list holds the files of the
// first release, which keep their form; it is a file so that shallow clones and archives need no git history.
// `npm run lint` reports problems, and `npm run lint -- --write` fixes those that can be fixed automatically.

import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { filesBelow, read, root } from './source-files.mjs';

const exemptList = 'scripts/lint-exempt.txt';
const directories = ['src', 'test', 'bench', 'scripts', 'packaging'];
const extensions = /\.(?:ts|tsx|mts|cts|js|mjs|cjs|json|css)$/;
/** Files that npm writes, and test data. */
const generated = /^package-lock\.json$|\/(?:fixtures|node_modules)\//;

/** Returns the problems, one line each. */
export function lint(args = []) {
  const exempt = new Set(read(exemptList).trim().split('\n'));
  const all = new Set(
    [...readdirSync(root), ...directories.flatMap((directory) => filesBelow(directory))].filter(
      (path) => extensions.test(path) && !generated.test(path),
    ),
  );
  const stale = [...exempt]
    .filter((path) => !all.has(path))
    .map((path) => `${exemptList}: ${path} does not exist; correct or remove its line`);
  const files = [...all].filter((path) => !exempt.has(path));
  const { status, stdout, stderr } = spawnSync(
    join(root, 'node_modules/.bin/biome'),
    ['check', '--error-on-warnings', '--max-diagnostics=200', ...args, ...files],
    { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 },
  );
  return status === 0 ? stale : [...stale, ...`${stdout}${stderr}`.trim().split('\n')];
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const problems = lint(process.argv.slice(2));
  for (const line of problems) console.log(line);
  process.exitCode = problems.length === 0 ? 0 : 1;
}
