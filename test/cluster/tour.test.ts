// Documents that are wrong are worse than none: every example of the tour runs here, and prints what the page says.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readExamples, withOutputs } from '../tour/examples.ts';
import { isAsTold, masked } from '../tour/masks.ts';
import { tourPages, tryPage } from '../tour/pages.ts';
import { withCluster } from './live-cluster.ts';

test('every example of the documents prints what its page says (npm run prove -- tour --write brings them up to date)', () => withCluster({ capacity: '2G' }, async (cluster) => {
  for (const page of tourPages) {
    const tried = await tryPage(page, cluster);
    assert.ok(tried.length > 5, `${page} has examples`);
    for (const { example, printed, isRight } of tried) if (!isRight) assert.is(masked(printed), masked(example.output), `${page}:${example.line}: ${example.command}`);
  }
}));

test('examples are found, compared and written anew', () => {
  const page = 'text\n```console\n$ echo "a\n> b"\na\nb\n$ true\n```\n$ no example\n';
  assert.equal(readExamples(page), [{ line: 3, command: 'echo "a\nb"', output: 'a\nb\n' }, { line: 7, command: 'true', output: '' }]);
  assert.is(withOutputs(page, ['x\n', 'y\n']), 'text\n```console\n$ echo "a\n> b"\nx\n$ true\ny\n```\n$ no example\n');
  assert.ok(isAsTold('index 7\n…\nend\n', 'index 9\nmore\nend\n'));
  for (const other of ['index 9\nmore\n', 'index\nend\n', 'index 9\nend\nmore\n']) assert.not(isAsTold('index 7\n…\nend\n', other), other);
});

test.run();
