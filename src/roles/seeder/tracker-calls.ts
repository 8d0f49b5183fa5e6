// The Trackers port over HTTP. Register and heartbeat may be repeated: a second one changes nothing that the first did not.

import { wrappingKeysAnswer } from '../../protocol/encryption-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { OffshoreError } from '../../base/errors.ts';
import { empty } from '../../protocol/schema/values.ts';
import { feedPage, liveListing, slicesAnswer } from '../../protocol/inventory-api.ts';
import { heartbeatAnswer, registerAnswer } from '../../protocol/heartbeat-api.ts';
import { layoutAnswer } from '../../protocol/layout-api.ts';
import { verdictsAnswer } from '../../protocol/collection-api.ts';
import type { Trackers } from './trackers.ts';

export function trackerCalls(client: TrackerClient): Trackers {
  return {
    register: async (request, signal) => (await client.mutate('register', request, registerAnswer, signal)).value,
    wrappingKeys: (signal) => client.ask('wrappingKeys', {}, wrappingKeysAnswer, signal),
    heartbeat: (request, signal) => client.ask('heartbeat', request, heartbeatAnswer, signal, request.holdMs),
    signOut: async (request, signal) => {
      await client.mutate('signOut', request, empty, signal);
    },
    layout: async (signal) => {
      const { index, layout } = await client.read('layout', {}, layoutAnswer, signal);
      if (layout === undefined) throw new OffshoreError('bad-answer', { problem: 'the response does not include the requested layout' });
      return { index, layout };
    },
    index: async (known, signal) => (await client.read('layout', { known }, layoutAnswer, signal)).index,
    feed: ({ seeder, after, known }, signal) => client.read('feed', { seeder, after, known }, feedPage, signal),
    verdicts: async (request, signal) => (await client.mutate('verdicts', request, verdictsAnswer, signal)).value.verdicts,
    strays: async (request, signal) => {
      await client.mutate('strays', request, empty, signal);
    },
    live: ({ storageClass, partition, through, of, after }, signal) => client.read('live', { class: storageClass, partition, through, of, after }, liveListing, signal),
    slices: ({ storageClass, partition }, signal) => client.read('slices', { class: storageClass, partition }, slicesAnswer, signal),
  };
}
