// Fake peer trackers for a TrackerWorld. They only report their identity and the format level that they support.

import type { NodeId, NodeName } from '../../src/base/ids.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import { encodeJson } from '../../src/protocol/json-body.ts';
import type { Send } from '../../src/protocol/send.ts';
import { trackerSelf } from '../../src/roles/tracker/tracker-view.ts';
import type { TrackerWorld } from './tracker-world.ts';

/** `old` is a release that reports no format level, and `silent` is unreachable. */
export type PeerKind = 'old' | 'new' | 'silent';

/** Responds as t2 and t3. `peers` is read on every request, so a test can change it. */
export function fakePeers(world: TrackerWorld, peers: { t2: PeerKind; t3: PeerKind }): Send {
  return async ({ to }) => {
    const name = to === 'http://t2' ? 't2' : 't3';
    if (peers[name] === 'silent') throw new OffshoreError('unreachable', { node: name });
    const { level, ...self } = trackerSelf(world);
    const id = Number(name.slice(1)) as NodeId;
    return {
      status: 200,
      headers: {},
      body: [encodeJson({ ...self, id, name: name as NodeName, ...(peers[name] === 'old' ? {} : { level }) })],
    };
  };
}
