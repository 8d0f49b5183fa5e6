// A state machine with one bucket, modified by the same operations that the S3 role generates.

import { randomBytes } from 'node:crypto';
import { type Actor, rights } from '../../src/model/access.ts';
import type { Ino } from '../../src/base/ids.ts';
import { type BucketRecord, type ObjectRecord, s3Attributes, toAttribute } from '../../src/model/s3.ts';
import {
  bucketRecordOf,
  type KeyRow,
  objectRecordOf,
  type S3KeysAnswer,
  type S3KeysQuery,
} from '../../src/protocol/s3-api.ts';
import { listKeys } from '../../src/roles/tracker/s3/key-list.ts';
import { mustBucket, resolveKey } from '../../src/roles/tracker/s3/key-resolver.ts';
import { type KeyChange, setExtendedOperation, writeMarker, writeObject } from '../../src/s3/core/changes.ts';
import { type KeyState, keyStateOf } from '../../src/s3/core/key-state.ts';
import { isFolderMarker } from '../../src/s3/core/keys.ts';
import { sortKeyOf } from '../../src/s3/core/versions.ts';
import type { PinnedView } from '../../src/storage/meta/pinned-view.ts';
import { operationId, StateWorld } from './state-world.ts';

export const bucket = 'bucket';
export const root: Actor = { name: 'root', uid: 0, gid: 0, groups: [0], scopes: [{ ino: 1 as Ino, rights }] };

export class BucketWorld {
  readonly world: StateWorld;

  static async create(level?: number): Promise<BucketWorld> {
    const world = await StateWorld.ready(undefined, level);
    await world.mkdir(`/s3/${bucket}`);
    return new BucketWorld(world);
  }

  constructor(world: StateWorld) {
    this.world = world;
  }

  read<Value>(read: (view: PinnedView) => Promise<Value>): Promise<Value> {
    return this.world.machine.queries.pinned(read);
  }

  async set(changed: BucketRecord): Promise<void> {
    const before = await this.read(async (view) => bucketRecordOf(mustBucket(view, bucket)));
    await this.world.must(
      setExtendedOperation(
        `/s3/${bucket}`,
        toAttribute(s3Attributes.bucket, JSON.stringify({ ...before, ...changed })),
      ),
    );
  }

  async state(key: string, version?: string): Promise<KeyState> {
    const place = await this.read((view) => resolveKey(view, { bucket, key, version }, root));
    return keyStateOf({ bucket, key, place, settings: bucketRecordOf(place.bucket) }, objectRecordOf);
  }

  /** One transaction, as the S3 role sends it for root. */
  async asS3(operations: KeyChange['operations']): Promise<void> {
    const by = { kind: 's3', id: '', as: 'upkeep' } as const;
    const transaction = { kind: 'together', operations } as const;
    const result = await this.world.command({
      kind: 'batch',
      operation: operationId,
      user: 'ann',
      operations: [transaction],
      by,
    });
    if (result.kind !== 'batch' || result.outcomes[0]?.ok !== true) throw new Error(JSON.stringify(result));
  }

  /** Plans and applies a change to a key. Returns the name of the version. */
  async change(
    key: string,
    plan: (state: KeyState, random: string) => KeyChange,
    version?: string,
  ): Promise<string | undefined> {
    for (;;) {
      const change = plan(await this.state(key, version), randomBytes(4).toString('hex'));
      if (change.operations.length > 0) await this.asS3(change.operations);
      if (change.isPartial !== true) return change.version;
    }
  }

  async put(key: string, text = '', { lock, ...metadata }: ObjectRecord = {}): Promise<string | undefined> {
    if (isFolderMarker(key)) return this.change(key, (state) => writeMarker(state, metadata));
    const content = { kind: 'inline', bytes: Buffer.from(text) } as const;
    const path = `/id-${randomBytes(6).toString('hex')}`;
    const { contentId } = await this.world.must({
      kind: 'publish',
      path,
      content,
      attributes: {},
      parents: 'must-exist',
    });
    return this.change(key, (state, random) =>
      writeObject(state, { content, record: { ...metadata, content: contentId }, mode: 0o660, lock, uid: 0 }, random),
    );
  }

  /** Lists all pages, continuing after the last row as a client does. */
  async list(query: Partial<S3KeysQuery> = {}): Promise<readonly KeyRow[]> {
    const rows: KeyRow[] = [];
    for (let page: S3KeysAnswer | undefined; page === undefined || page.rows.length > 0; rows.push(...page.rows)) {
      const last = rows.at(-1);
      const from =
        last === undefined ? {} : { after: last.key, afterVersion: last.version && sortKeyOf(last.version.name) };
      page = await this.read((view) =>
        listKeys(
          view,
          mustBucket(view, bucket),
          { bucket, prefix: '', delimiter: '', limit: 1000, ...query, ...from },
          () => true,
        ),
      );
    }
    return rows;
  }
}
