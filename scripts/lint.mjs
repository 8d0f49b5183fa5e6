// Linter and formatter for the files that the first release did not have. Older files keep their form.
// `npm run lint` reports, `npm run lint -- --write` repairs what can be repaired automatically.

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from './source-files.mjs';

/** The first release; files that it had are only moved, not new, when git finds most of their text again. */
const firstRelease = '0f70556';
const endings = /\.(?:ts|tsx|mts|cts|js|mjs|cjs|json|css)$/;
/** Made by npm, or data of tests. */
const notOurs = /^package-lock\.json$|\/fixtures\//;

/** `problems`: lines to print. `skipped`: why nothing could be checked. */
export function lint(args = []) {
  const added = git('diff', '--name-only', '--diff-filter=A', '--find-renames', firstRelease);
  const untracked = git('ls-files', '--others', '--exclude-standard');
  if (added === undefined || untracked === undefined) {
    return { problems: [], skipped: `this is no git checkout with revision ${firstRelease} in its history` };
  }
  const files = [...added, ...untracked].filter(
    (path) => endings.test(path) && !notOurs.test(path) && existsSync(join(root, path)),
  );
  if (files.length === 0) return { problems: [] };
  const biome = join(root, 'node_modules/.bin/biome');
  const { status, stdout, stderr } = spawnSync(
    biome,
    ['check', '--error-on-warnings', '--max-diagnostics=200', ...args, ...files],
    {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: 1 << 26,
    },
  );
  return { problems: status === 0 ? [] : `${stdout}${stderr}`.trim().split('\n') };
}

/** Lines of output; undefined when git fails. */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 });
  return status === 0 ? stdout.split('\n').filter((line) => line !== '') : undefined;
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const { problems, skipped } = lint(process.argv.slice(2));
  for (const line of problems) console.log(line);
  if (skipped !== undefined) console.log(`SKIPPED: ${skipped}`);
  process.exitCode = problems.length === 0 ? 0 : 1;
}
