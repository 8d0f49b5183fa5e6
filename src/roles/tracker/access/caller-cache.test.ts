import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { keyTable, userTable } from '../../../storage/meta/core/access/records.ts';
import { ChangeCounts } from '../../../storage/meta/core/change-counts.ts';
import { type Key, keyHead } from '../../../storage/meta/core/records/key.ts';
import { inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import { CallerCache } from './caller-cache.ts';

const newMachine = () => ({ changeCounts: new ChangeCounts() }) as MetaMachine;

test('a cached caller expires after a second, when keys or users change, and when the state is replaced', async () => {
  const clock = new ManualClock();
  const callers = new CallerCache({ clock });
  let machine = newMachine();
  const change = ({ number }: { number: number }) => machine.changeCounts.record(keyHead(1, number) as Key);
  const isCachedAfter = async (step: () => unknown) => {
    callers.get(machine, 'key');
    callers.set('key', { parties: ['user'] });
    await step();
    assert.is(callers.get(machine, 'other'), undefined);
    return callers.get(machine, 'key') !== undefined;
  };
  const replaceState = () => {
    machine = newMachine();
  };
  assert.is(await isCachedAfter(() => change(inodeTable)), true);
  for (const step of [replaceState, () => clock.advance(1000), () => change(keyTable), () => change(userTable)])
    assert.is(await isCachedAfter(step), false);
});

test.run();
