import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../test/support/temp-folder.ts';
import { Bench, quickSizes } from './bench.ts';
import { Clients } from './clients.ts';
import { meetsAim } from './result.ts';
import { type Entrant, Tournament } from './tournament.ts';
import { Unavailable } from './unavailable.ts';

const task = { name: 'work', unit: 's', better: 'less', amount: 1 } as const;

function withBench(use: (bench: Bench) => Promise<void>): Promise<void> {
  const { signal } = new AbortController();
  return withTempFolder((folder) =>
    use(new Bench({ ...quickSizes, folder, basePort: 0, signal, clients: new Clients(signal), say: () => undefined })),
  );
}

function entrant(name: string, seconds: number, runOrder: string[] = []): Entrant {
  return {
    name,
    run: async (contender) => {
      runOrder.push(name);
      await contender.measure({ groups: () => new Map(), work: async () => seconds });
    },
  };
}

function failing(name: string, error: Error): Entrant {
  return { name, run: () => Promise.reject(error) };
}

test('an unavailable entrant drops out with a reason, and the rest keep alternating', () =>
  withBench(async (bench) => {
    const runOrder: string[] = [];
    const others = [
      { ...entrant('disk', 1, runOrder), aim: 3 },
      { ...failing('peer', new Unavailable('no package')), aim: 1 },
    ];
    const tournament = new Tournament(task, { ours: entrant('ours', 2, runOrder), others }, bench);

    await tournament.round();
    await tournament.round();

    assert.equal(runOrder, ['ours', 'disk', 'disk', 'ours']);
    const [disk, peer] = tournament.results();
    assert.equal([disk?.name, disk?.ratio, disk && meetsAim(disk)], ['work, beside disk', 2, true]);
    assert.equal(peer?.missing, { name: 'peer', kind: 'unavailable', text: 'no package' });
    assert.is(peer && meetsAim(peer), undefined);
  }));

test('a round fails if our own entrant fails', () =>
  withBench(async (bench) => {
    const ours = failing('ours', new Error('broken'));
    const tournament = new Tournament(task, { ours, others: [{ ...entrant('disk', 1), aim: 3 }] }, bench);

    const failure = await tournament.round().then(
      () => undefined,
      (error: unknown) => error,
    );

    assert.is(failure instanceof Error && failure.message, 'broken');
  }));

test.run();
