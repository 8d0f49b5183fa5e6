import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import { codeOf, setUpMount } from './mount-fixture.ts';
import { Script } from '../sim/script.ts';
import { runVolumeSeed } from '../sim/volumes/run-volume-seed.ts';
import { fillVolume } from '../sim/volumes/fill-volume.ts';

test('a mount leases a volume, and accepts nothing that its quota refuses', async () => {
  const events = new Set<string>();
  for (let seed = 1; seed <= 10; seed += 1)
    await fillVolume(await Script.begin({ seeders: 2, seed }), seededRng(seed), (event) => events.add(event));
  assert.equal([...events].sort(), ['quota-exceeded', 'write-under-lease']);
});

test('a write beyond the quota does not keep earlier synced writes from being published', async () => {
  const { signal } = new AbortController();
  const { script, mount, files, play } = await setUpMount(6000);
  await script.play(script.client().run([{ kind: 'set-quota', path: '/d', quota: { bytes: 7000 } }], { signal }));
  await play(async () => {
    const file = await mount.open('large');
    const publishedBytes = async () => (await files.stat('/d/large', 'never', signal)).bytes;
    await file.write(6000, new Uint8Array(500)).then(file.fsync);
    assert.is(await publishedBytes(), 6000, 'the write is in the journal');
    assert.is(await codeOf(file.write(6500, new Uint8Array(501)).then(file.fsync)), 'quota-exceeded');
    assert.is(await publishedBytes(), 6500);
  });
});

test('a killed controller leaves one volume or none', async () => {
  const { violation, faults } = await runVolumeSeed(1);
  assert.is(violation, undefined);
  assert.ok(faults['controller-killed']);
});

test.run();
