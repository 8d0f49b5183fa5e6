// `npm test -- [--repeat=N] [PATTERN…]`: runs the *.test.ts files whose path contains one of the patterns, or all.
// The last line is `N passed, N failed`, followed by `, N skipped` if a test was skipped (test/support/skip.ts).

import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { build } from '../build.mjs';
import { filesBelow } from './source-files.mjs';
import { bundleTests, withSourcePositions } from './testing/bundle.mjs';
import { countsLine, skipLines } from './testing/report.mjs';
import { runGroup } from './testing/run-group.mjs';
import { deadlineMsOf, runScheduled } from './testing/schedule.mjs';

const slowMs = 30_000;

/** Returns `{ passed, failed, skips }`, counted in single tests. The executable must be built already. */
export async function runTests(patterns = [], { repeat = 1 } = {}) {
  const files = ['src', 'test', 'bench']
    .flatMap((folder) => filesBelow(folder, ['.test.ts']))
    .filter((path) => patterns.length === 0 || patterns.some((pattern) => path.includes(pattern)));
  if (files.length === 0) {
    console.log(`no test files match ${patterns.join(' ')}`);
    return { passed: 0, failed: 1, skips: [] };
  }
  const { built, broken } = await bundleTests(files);
  for (const { path, error } of broken) console.log(`FAIL ${path}: does not build: ${error}`);
  const totals = { passed: 0, failed: broken.length, skips: [] };
  await runScheduled(built, { repeat }, async (paths) => {
    for (const { path, passed, failed, skips, problem, output, ms } of await runGroup(paths, deadlineMsOf(paths[0]))) {
      if (failed > 0)
        console.log(`FAIL ${path}: ${problem}\n${withSourcePositions(output).trim().replace(/^/gm, '    ')}\n`);
      totals.passed += passed;
      totals.failed += failed;
      totals.skips.push(...skips.map((skip) => ({ ...skip, where: path })));
      if (ms > slowMs) console.log(`slow ${path}: ${(ms / 1000).toFixed(1)} s`);
    }
  });
  return totals;
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { repeat: { type: 'string', default: '1' } },
  });
  // Most tests do not use the executable, so they are worth running even if it does not build.
  const built = await build().catch((error) => console.log(`FAIL build: ${error.message}`));
  const result = await runTests(positionals, { repeat: Number(values.repeat) });
  if (built === undefined) result.failed += 1;
  console.log([...skipLines(result.skips), countsLine(result)].join('\n'));
  process.exitCode = result.failed === 0 ? 0 : 1;
}
