import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../../src/base/errors.ts';
import { Script } from '../script.ts';

test('on full seeders files can be removed, and then there is room again (G8)', async () => {
  const script = await Script.begin({ seeders: 2, settings: [{ name: 'history-age-ms', value: '0' }, { name: 'collect-grace-ms', value: '0' }] });
  for (const { disk } of script.world.seeders) disk.freeShare = 0.05;
  const paths: string[] = [];
  const fill = async (): Promise<string> => {
    for (let content = 1; ; content += 1) {
      try {
        await script.play(script.put(`/d/${content}`, content));
        paths.push(`/d/${content}`);
      } catch (error) {
        return isOffshoreError(error) ? error.code : String(error);
      }
    }
  };
  assert.is(await fill(), 'disk-full');
  assert.ok(paths.length > 20);

  const removals = paths.map((path) => ({ kind: 'remove', path, what: 'file' } as const));
  const outcomes = await script.play(script.client().run(removals, { signal: new AbortController().signal }));
  assert.ok(outcomes.every(({ ok }) => ok));
  await script.until('the disks take chunks again', () => script.world.seeders.every(({ seeder }) => seeder?.station().store.condition() === 'open'));

  await script.play(script.put('/d/after', 1000));
  await script.mustRead('/d/after', 1000);
});

test.run();
