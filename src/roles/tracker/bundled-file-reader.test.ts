// The errors that a client of the first release gets when the tracker cannot read a bundled file for it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bundled, bundledFile } from '../../../test/meta/state-world.ts';
import { codeOf, never } from '../../../test/support/seeder-world.ts';
import { nodeSha256 } from '../../../test/support/fake-tracker.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { OffshoreError } from '../../base/errors.ts';
import { toProblemAnswer } from '../../protocol/problem.ts';
import { BundledFileReader } from './bundled-file-reader.ts';

test('a missing bundle is reported as unreachable, and wrong bytes as corrupt', async () => {
  const world = await TrackerWorld.ready(1);
  await world.state.must(bundledFile('/f', bundled('b', 3, world.state.index)));
  const manifest = await world.state.machine.queries.manifest({ kind: 'path', path: '/f' }, { fromPage: 0, pages: 1 });
  const { body } = manifest;
  if (body.kind !== 'bundled') throw new Error('it lies in a bundle');
  const gone = new BundledFileReader({
    ...world,
    sha256: nodeSha256,
    send: async () => toProblemAnswer(new OffshoreError('chunk-missing')),
  });
  assert.is(await codeOf(gone.read(manifest, body, never)), 'chunk-unreachable');
  const wrong = new BundledFileReader({
    ...world,
    sha256: nodeSha256,
    send: async () => ({ status: 200, headers: {}, body: [new Uint8Array(100)] }),
  });
  assert.is(await codeOf(wrong.read(manifest, body, never)), 'chunk-corrupt');
});

test.run();
