// The layout routes: where chunks are stored, and the stamp for writes.

import * as v from 'valibot';
import type { Incarnation } from '../base/ids.ts';
import type { ClassLayout, Layout, PartitionLists, SeederInfo } from '../model/layout.ts';
import { queryNumber } from './schema/query.ts';
import { typedAs, objectOf, type TypeOf } from './schema/typed.ts';
import { classCode, clusterId, finite, logIndex, nodeName, seederId, whole } from './schema/values.ts';

export const seederState = v.picklist(['up', 'down', 'maintenance', 'draining', 'cordoned', 'removed']);

export const seederInfo = objectOf<SeederInfo>({
  id: seederId,
  name: nodeName,
  incarnation: typedAs<Incarnation>(v.string()),
  url: v.string(),
  zone: v.string(),
  label: v.exactOptional(v.string()),
  host: v.string(),
  capacityBytes: finite,
  state: seederState,
});

const partitionLists = objectOf<PartitionLists>({ now: v.array(seederId), since: logIndex, before: v.array(seederId) });

const layout = objectOf<Layout>({
  version: logIndex,
  seeders: v.array(seederInfo),
  classes: v.array(objectOf<ClassLayout>({ classCode, partitions: v.pipe(v.array(partitionLists), v.minLength(1)) })),
});

/** `class` is what clients of 0.1.0 send instead of an `openClassRequest`. */
export const layoutQuery = v.object({ known: v.optional(queryNumber), class: v.optional(v.string()) });

export const layoutAnswer = v.object({
  /** The stamp for writes. */
  index: logIndex,
  cluster: clusterId,
  version: logIndex,
  /** Absent if the version given as `known` is still the newest. */
  layout: v.exactOptional(layout),
  /** The cluster's format level. Trackers of the first release, which support only level 1, omit it. */
  level: v.exactOptional(whole),
  /** The trackers take small bodies into their log. */
  logsBodies: v.exactOptional(v.boolean()),
});
export type LayoutAnswer = TypeOf<typeof layoutAnswer>;

/** The response is `{}`. */
export const openClassRequest = v.object({ class: v.string() });
