// A bucket owned by ann and the group staff, in the state machine of a closed cluster. Tests access it both through S3
// and through the other interfaces.

import { mustExist } from '../../../src/base/assert.ts';
import type { Requester } from '../../../src/model/access.ts';
import type { NodeInfo } from '../../../src/model/node-info.ts';
import type { GroupedOperation, Operation } from '../../../src/model/operation.ts';
import { type BucketRecord, lockOf, type ObjectRecord, s3Attributes, toAttribute } from '../../../src/model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../../src/protocol/s3-api.ts';
import { asOwnerOf, type SweepIterator, sweepBucket } from '../../../src/roles/tracker/s3/bucket-sweep.ts';
import { listKeys } from '../../../src/roles/tracker/s3/key-list.ts';
import { mustBucket, resolveKey } from '../../../src/roles/tracker/s3/key-resolver.ts';
import { type KeyChange, setExtendedOperation, writeObject } from '../../../src/s3/core/changes.ts';
import { type KeyState, keyStateOf } from '../../../src/s3/core/key-state.ts';
import { readXml } from '../../../src/s3/read-xml.ts';
import { PermissionChecker } from '../../../src/storage/meta/core/access/permission-checker.ts';
import { day } from '../../../src/base/limits.ts';
import type { Ino } from '../../../src/base/ids.ts';
import { AccessWorld, ann, randomHex, mkdir, root, set } from '../access/access-world.ts';

export const bucketPath = '/s3/team';
export const versioned: BucketRecord = { versioning: { status: 'Enabled', since: 0 } };

export const xml = (text: string) => readXml(Buffer.from(`<X>${text}</X>`), 'X');
export const lifecycle = (rule: string): BucketRecord => ({
  lifecycle: xml(`<Rule><Status>Enabled</Status>${rule}</Rule>`),
});
export const viaS3 = (user: Requester): Requester => ({ kind: 's3', id: user.id, as: 'caller' });
export const together = (...operations: readonly Operation[]): Operation => ({
  kind: 'together',
  operations: operations as readonly GroupedOperation[],
});
export const copy = (from: string, to: string): Operation => ({ kind: 'copy', from, to, replace: 'allowed' });
export const link = (from: string, to: string): Operation => ({ kind: 'link', from, to, replace: 'allowed' });

export class TeamBucket {
  readonly world: AccessWorld;

  static async create(settings: BucketRecord = {}, level?: number): Promise<TeamBucket> {
    const world = await AccessWorld.create(level);
    await world.must(root, mkdir('/s3', 0o1777));
    await world.must(ann, mkdir(bucketPath, 0o2771), set(bucketPath, { gid: world.staff }));
    const bucket = new TeamBucket(world);
    await bucket.configure(settings);
    return bucket;
  }

  /** Creates a bucket with object lock, and with a default retention if `days` is given. */
  static async locked(days?: number, level?: number): Promise<TeamBucket> {
    const rule = `<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>${days}</Days></DefaultRetention></Rule>`;
    const bucket = await TeamBucket.create({ ...versioned, lock: days === undefined ? undefined : xml(rule) }, level);
    await bucket.world.must(viaS3(ann), setExtendedOperation(bucketPath, toAttribute(s3Attributes.lock, '')));
    return bucket;
  }

  constructor(world: AccessWorld) {
    this.world = world;
  }

  async configure(changed: BucketRecord): Promise<void> {
    const record = { ...bucketRecordOf(await this.stat('')), ...changed };
    await this.world.must(
      viaS3(ann),
      setExtendedOperation(bucketPath, toAttribute(s3Attributes.bucket, JSON.stringify(record))),
    );
  }

  stat(name: string): Promise<NodeInfo> {
    return this.world.queries(root).stat(name === '' ? bucketPath : `${bucketPath}/${name}`, 'never');
  }

  async lockedDays(name: string): Promise<number> {
    return Math.max(0, Math.round((lockOf(await this.stat(name)).untilMs - this.world.state.wallMs) / day));
  }

  async state(key: string, version?: string, user = root): Promise<KeyState> {
    const actor = this.world.actor(viaS3(user));
    const place = await this.world.state.machine.queries.pinned((view) =>
      resolveKey(view, { bucket: 'team', key, version }, actor),
    );
    return keyStateOf({ bucket: 'team', key, place, settings: bucketRecordOf(place.bucket) }, objectRecordOf);
  }

  async change(
    user: Requester,
    key: string,
    plan: (state: KeyState, random: string) => KeyChange,
    version?: string,
  ): Promise<KeyChange> {
    const change = plan(await this.state(key, version, user), randomHex(4));
    await this.world.must(viaS3(user), together(...change.operations));
    return change;
  }

  /** PutObject. Returns the name of the version. */
  async put(user: Requester, key: string, { lock, ...metadata }: ObjectRecord = {}): Promise<string> {
    const content = { kind: 'inline', bytes: Buffer.from(randomHex(4)) } as const;
    const [sample] = await this.world.run(root, [
      { kind: 'publish', path: '/tmp/id', content, attributes: {}, parents: 'must-exist' },
    ]);
    const record = {
      ...metadata,
      content: mustExist(sample?.ok === true ? sample.contentId : undefined, 'the sample must be stored'),
    };
    const object = { content, record, mode: 0o660, lock, uid: this.world.actor(user).uid };
    return (await this.change(user, key, (state, random) => writeObject(state, object, random))).version ?? '';
  }

  /** ListObjectVersions. Returns the key of each version. */
  async keys(user = root): Promise<readonly string[]> {
    const { rows } = await this.world.state.machine.queries.pinned((view) => {
      const permissions = new PermissionChecker(view, this.world.actor(viaS3(user)));
      const query = { bucket: 'team', prefix: '', delimiter: '', limit: 1000, versions: 'all' } as const;
      return listKeys(view, mustBucket(view, 'team'), query, (directory) => permissions.has(directory, 'rx'));
    });
    return rows.map(({ key }) => key);
  }

  /** The leader's sweep, page by page. */
  async sweepPages(bucket = 'team', scoped: readonly Ino[] = []): Promise<SweepIterator> {
    const { world } = this;
    const node = await world.queries(root).stat(`/s3/${bucket}`, 'never');
    const nowMs = world.state.wallMs;
    const sweep = { bucket, node, actor: world.actor(asOwnerOf(node.ino)), nowMs, random: randomHex(4) };
    return sweepBucket(
      { ...sweep, emptyBeforeMs: nowMs - 7 * day, scoped: new Set(scoped) },
      {
        read: (read) => world.state.machine.queries.pinned(read),
        change: async (changes, by) =>
          changes.length === 0
            ? 0
            : (
                await world.run(
                  by,
                  changes.map((each) => together(...each)),
                )
              ).filter(({ ok }) => ok).length,
      },
    );
  }

  /** Advances the clock, runs the sweep, and returns the remaining keys. */
  async sweepAfter(days: number, scoped: readonly Ino[] = []): Promise<readonly string[]> {
    this.world.state.wallMs += days * day;
    for await (const _ of await this.sweepPages('team', scoped));
    return this.keys();
  }

  /** Reverts all changes of one log entry, as `undo` does. */
  async undo(user: Requester, index: number): Promise<string> {
    const log = await this.world.queries(root).log({ limit: 100, each: 'change' });
    const changes = log.changes.filter((each) => each.index === index);
    return this.world.code(
      user,
      together(
        ...changes.map(
          ({ index, position }) => ({ kind: 'take-back', change: { index, position }, conflicts: 'refuse' }) as const,
        ),
      ),
    );
  }
}
