// A little of what `npm run prove -- explore` does for minutes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { configurations } from './configurations.ts';
import { explore } from './explore.ts';
import { act } from './act.ts';
import { tell } from './story.ts';

for (const each of configurations) {
  test(`no way through a small group breaks a property: ${each.name}`, () => {
    const configuration = { ...each, messages: 1 };
    const { end, states } = explore(configuration, { statesMax: 10_000, secondsMax: Infinity });
    if (end.kind === 'broken') throw new Error(`${end.property}\n${tell(configuration, end.events, act)}`);
    assert.ok(states >= 5_000, `${states} states`);
  });
}

test('the states of two nodes and one election are counted to the last', () => {
  const { end, states, depth } = explore(
    { name: 'smallest', nodes: 2, terms: 1, entries: 0, messages: 1, duplicates: 'none', moves: { campaign: Infinity } }, { statesMax: Infinity, secondsMax: Infinity },
  );
  assert.equal([end, states, depth], [{ kind: 'exhausted' }, 10, 6]);
});

test.run();
