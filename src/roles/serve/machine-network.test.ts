import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeName } from '../../base/ids.ts';
import { withEarlierPeers } from './machine-network.ts';

const at = (name: string, host: number) => ({ name: name as NodeName, url: `http://192.168.2.${host}:7001` });

test('a peer that does not respond during a restart keeps the address at which it was last seen', () => {
  assert.equal(withEarlierPeers([at('pc3', 3)], [at('pc2', 2), at('pc2', 12)]), [at('pc3', 3), at('pc2', 2)]);
});

test('an earlier address is dropped if its peer responds elsewhere, or another peer has it', () => {
  assert.equal(withEarlierPeers([at('pc3', 2)], [at('pc2', 2), at('pc3', 3)]), [at('pc3', 2)]);
});

test.run();
