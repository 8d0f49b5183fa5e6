// Random operations and commands in any form that the log can hold, sense or no sense: what the codecs and the machine must bear.

import type { RestoredNode } from '../../src/model/operation.ts';
import { findingCodes, type TreeInspection } from '../../src/storage/meta/core/sharing/records.ts';
import * as fc from 'fast-check';
import { limits } from '../../src/base/limits.ts';
import type { BackupReport, BackupSettings } from '../../src/model/backup.ts';
import { encryptionPhases } from '../../src/model/encryption.ts';
import type { JobSpec } from '../../src/model/job.ts';
import type { ManifestEntry } from '../../src/model/manifest.ts';
import { type AttributeChange, type BundleChunk, type Expect, type ExtendedChange, type FileContent, isGrouped, type NodeVersion, type Operation, type PublishedPage, type SingleOperation } from '../../src/model/operation.ts';
import { type ClassCode, classCode, parseStorageClass } from '../../src/model/storage-class.ts';
import type { Retention } from '../../src/model/retention.ts';
import type { WriteBackInfo } from '../../src/model/tree-lease.ts';
import type { TreeQuota } from '../../src/model/tree-quota.ts';
import type { BatchCommand, Command, ConfigSetting, KeptVersion, RemovedTree, SettleProof, SystemCommand } from '../../src/storage/meta/core/command.ts';
import type { Since } from '../../src/storage/meta/core/records/record-parts.ts';
import type { HistoryName, RecordName } from '../../src/storage/meta/core/records/records-names.ts';
import type { ReplacedFile } from '../../src/storage/meta/core/retention/retention.ts';
import type { TransientFile } from '../../src/storage/meta/core/history/thinning.ts';
import { configNames } from '../../src/storage/meta/core/settings.ts';
import { accessChange, requester } from './access-arbitraries.ts';
import { bytes, hex, list, number, plain, positive, signed, text } from './arbitraries.ts';

type Of<Union, Kind> = Extract<Union, { readonly kind: Kind }>;

export const classCodes: fc.Arbitrary<ClassCode> = fc.constantFrom('copies=1', 'copies=3', 'copies=9', 'ec=2+1', 'ec=16+4')
  .map((name) => parseStorageClass(name)).filter((each) => each !== undefined).map(classCode);

const expect: fc.Arbitrary<Expect> = fc.oneof(fc.constant<Expect>({ kind: 'absent' }), plain<Of<Expect, 'version'>>({ kind: fc.constant('version'), version: number, ino: number }, 'ino'));
const change = plain<AttributeChange>({ mode: signed, uid: signed, gid: signed, mtimeMs: signed }, 'mode', 'uid', 'gid', 'mtimeMs');
const small = fc.nat(2 ** 40);
export const quota: fc.Arbitrary<TreeQuota> = fc.oneof(plain<TreeQuota>({ bytes: small, inodes: small }, 'inodes'), plain<TreeQuota>({ bytes: small, inodes: small }, 'bytes'));
export const retention: fc.Arbitrary<Retention> = fc.oneof(plain<Retention>({ ageMs: small, versions: small }, 'versions'), plain<Retention>({ ageMs: small, versions: small }, 'ageMs'));
const parents = fc.constantFrom('must-exist', 'make');
const replace = fc.constantFrom('allowed', 'never');

const entries = list<ManifestEntry>(fc.oneof(
  plain<Of<ManifestEntry, 'hole'>>({ kind: fc.constant('hole'), bytes: number }),
  plain<Of<ManifestEntry, 'chunk'>>({ kind: fc.constant('chunk'), bytes: number, chunk: hex(32) }),
), 3);
const page: fc.Arbitrary<PublishedPage> = fc.oneof(
  plain<Of<PublishedPage, 'carried'>>({ kind: fc.constant('carried'), entries }),
  plain<Of<PublishedPage, 'staged'>>({ kind: fc.constant('staged'), page: hex(32) }),
);
const chunkedContent = plain<Of<FileContent, 'chunked'>>({
  kind: fc.constant('chunked'), bytes: number, chunkBytes: number, storageClass: text, contentId: hex(32), pages: list(page, 3), stamp: number, upload: hex(16),
}, 'upload');
const bundle = plain<BundleChunk>({ chunk: hex(32), bytes: number });
const bundledContent = plain<Of<FileContent, 'bundled'>>({
  kind: fc.constant('bundled'), bytes: number, chunkBytes: number, storageClass: text, contentId: hex(32), stamp: number, bundle, offset: number,
});
const content: fc.Arbitrary<FileContent> = fc.oneof(plain<Of<FileContent, 'inline'>>({ kind: fc.constant('inline'), bytes, storageClass: text }, 'storageClass'), chunkedContent, bundledContent);

const extended = list(plain<ExtendedChange>({ name: text, value: text }, 'value'));
const directory = { kind: fc.constant('make-directory'), path: text, mode: number, parents, follow: fc.constant('none') };
const singles: { readonly [Kind in SingleOperation['kind']]: fc.Arbitrary<Of<SingleOperation, Kind>> } = {
  'make-directory': fc.oneof(
    plain<Omit<Of<SingleOperation, 'make-directory'>, 'implied'>>({ ...directory, inherit: fc.constant('group') }, 'follow', 'inherit'),
    plain<Omit<Of<SingleOperation, 'make-directory'>, 'inherit'>>({ ...directory, implied: fc.constant(true) }, 'follow'),
  ),
  publish: plain({ kind: fc.constant('publish'), path: text, parents, expect, attributes: change, content, extended, follow: fc.constant('none') }, 'expect', 'follow', 'extended'),
  'open-upload': plain({ kind: fc.constant('open-upload'), upload: hex(16) }),
  'close-upload': plain({ kind: fc.constant('close-upload'), upload: hex(16) }),
  stage: plain({ kind: fc.constant('stage'), upload: hex(16), storageClass: text, stamp: number, entries }),
  rename: plain({ kind: fc.constant('rename'), from: text, to: text, replace: fc.constantFrom('allowed', 'never', 'exchange'), expect, follow: fc.constant('none') }, 'expect', 'follow'),
  copy: plain({ kind: fc.constant('copy'), from: text, to: text, replace, follow: fc.constant('none') }, 'follow'),
  symlink: plain({ kind: fc.constant('symlink'), path: text, target: text, follow: fc.constant('none') }, 'follow'),
  remove: plain({ kind: fc.constant('remove'), path: text, what: fc.constantFrom('file', 'empty-directory', 'tree'), expect, follow: fc.constant('none') }, 'expect', 'follow'),
  'set-attributes': plain({ kind: fc.constant('set-attributes'), path: text, change, follow: fc.constantFrom('final-symlink', 'never', 'none'), expect }, 'expect'),
  'set-policy': plain({ kind: fc.constant('set-policy'), path: text, storageClass: fc.constantFrom('copies=2', 'nonsense'), follow: fc.constant('none') }, 'storageClass', 'follow'),
  'set-quota': plain({ kind: fc.constant('set-quota'), path: text, quota, expect, follow: fc.constant('none') }, 'quota', 'expect', 'follow'),
  'set-retention': plain({ kind: fc.constant('set-retention'), path: text, retention, expect, follow: fc.constant('none') }, 'retention', 'expect', 'follow'),
  'set-extended': plain({ kind: fc.constant('set-extended'), path: text, name: text, value: text, follow: fc.constantFrom('final-symlink', 'never', 'none'), expect }, 'value', 'expect'),
  link: plain({ kind: fc.constant('link'), from: text, to: text, replace, follow: fc.constant('none') }, 'follow'),
  'take-lock': plain({ kind: fc.constant('take-lock'), path: text, owner: hex(16), mode: fc.constantFrom('exclusive', 'shared') }),
  'edit-lock': plain({ kind: fc.constant('edit-lock'), path: text, step: fc.oneof(
    plain({ kind: fc.constant('take' as const), token: hex(16), mode: fc.constantFrom('exclusive' as const, 'shared' as const), depth: fc.constantFrom('itself' as const, 'tree' as const), lastsMs: fc.nat(), note: text }),
    plain({ kind: fc.constant('drop' as const), token: hex(16) }),
    plain({ kind: fc.constant('break' as const) }),
    plain({ kind: fc.constant('heed' as const), change: fc.constantFrom('node' as const, 'name' as const), tokens: list(hex(16)) }),
  ) }),
  'drop-lock': plain({ kind: fc.constant('drop-lock'), path: text, owner: hex(16) }),
  'take-lease': plain({ kind: fc.constant('take-lease'), path: text, quota: fc.constant('enforced') }, 'quota'),
  'renew-lease': plain({ kind: fc.constant('renew-lease'), top: number, granted: number, after: fc.integer({ min: 1, max: 1000 }) }, 'after'),
  journal: plain({ kind: fc.constant('journal'), top: number, granted: number, file: plain({ path: text, ino: number, version: number }), record: bytes, witnessed: fc.constant(true) }, 'file', 'witnessed'),
  'drop-lease': plain({ kind: fc.constant('drop-lease'), top: number }),
  'take-back': plain({ kind: fc.constant('take-back'), change: plain<Since>({ index: number, position: number }), conflicts: fc.constantFrom('refuse', 'overrule') }),
  'copy-node': plain<Omit<Of<Operation, 'copy-node'>, 'restored'>>({
    kind: fc.constant('copy-node'), source: plain<NodeVersion>({ ino: number, version: number, until: plain<Since>({ index: number, position: number }) }, 'until'),
    into: plain({ directory: number, name: text }), times: fc.constantFrom('kept', 'now'), link: fc.constant(true),
  }, 'into', 'link'),
  attach: plain({ kind: fc.constant('attach'), ino: number, path: text, replace, follow: fc.constant('none') }, 'follow'),
  'make-snapshot': plain({ kind: fc.constant('make-snapshot'), name: text, at: fc.nat() }, 'at'),
  'drop-snapshot': plain({ kind: fc.constant('drop-snapshot'), name: text }),
};
const restored = plain<RestoredNode>({
  uid: number, gid: number, mode: number, marks: list(fc.constantFrom('moved', 'unread', 'link')), place: plain({ path: text, directory: number }),
}, 'place');
const restoreNode = fc.tuple(singles['copy-node'], restored).map(([{ link: _link, ...copy }, each]): SingleOperation => ({ ...copy, restored: each }));
const single: fc.Arbitrary<SingleOperation> = fc.oneof(...Object.values(singles));
const together = plain<Omit<Of<Operation, 'together'>, 'done'>>({ kind: fc.constant('together'), operations: list(single.filter(isGrouped), 3) });
const done = plain<WriteBackInfo>({ wallMs: signed, ino: positive }, 'ino');
const told = list(fc.tuple(single.filter(isGrouped), done), 3).map((each): Operation => ({ kind: 'together', operations: each.map(([one]) => one), done: each.map(([, before]) => before) }));
export const operation: fc.Arbitrary<Operation> = fc.oneof({ weight: 8, arbitrary: single }, { weight: 1, arbitrary: together }, { weight: 1, arbitrary: told });
const finding = fc.oneof(
  plain({ kind: fc.constantFrom('own', 'mixed') }),
  plain({ kind: fc.constant('copied'), copy: number }),
  plain({ kind: fc.constant('refused'), code: fc.constantFrom(...findingCodes), path: text, hint: text }),
);

const since = plain<Since>({ index: number, position: number });
export const recordName: fc.Arbitrary<RecordName> = fc.oneof(
  plain<Of<RecordName, 'inode'>>({ kind: fc.constant('inode'), ino: number }),
  plain<Of<RecordName, 'dirent'>>({ kind: fc.constant('dirent'), parent: number, name: text }),
);
export const jobSpec: fc.Arbitrary<JobSpec> = fc.oneof(
  plain<Of<JobSpec, 'drain'>>({ kind: fc.constant('drain'), seeder: number }),
  plain<Of<JobSpec, 'convert'>>({ kind: fc.constant('convert'), path: text, storageClass: text }),
  fc.constant<JobSpec>({ kind: 'scrub' }),
);

const mark = plain<NonNullable<BatchCommand['session']>>({ id: number, firstSequence: number, firstUnacked: number });
const clientBatch = plain<Omit<BatchCommand, 'inspections'>>({ kind: fc.constant('batch'), session: mark, operation: hex(16), user: text, holder: hex(16), by: requester, operations: list(operation) }, 'session', 'holder', 'by');
/** With the parts that only the leader adds. */
const leaderBatch = fc.tuple(clientBatch, requester, list(restoreNode), list(plain<TreeInspection>({ top: number, index: number, finding })))
  .map(([each, by, operations, inspections]): BatchCommand => ({ ...each, by, operations: [...each.operations, ...operations], inspections }));
const batch: fc.Arbitrary<BatchCommand> = fc.oneof({ weight: 4, arbitrary: clientBatch }, { weight: 1, arbitrary: leaderBatch });
const setting = plain<ConfigSetting>({ name: fc.constantFrom(...configNames), value: text });
const proof = plain<SettleProof>({ seeder: number, index: number, deletionsPending: number });

const backupSettings = plain<BackupSettings>({
  name: text, url: text, machine: text, everyMs: number, overdueMs: number, keep: plain({ hourly: number, daily: number, monthly: number }), state: fc.constantFrom('active', 'paused'),
}, 'machine', 'keep');
const backupChange = fc.oneof(
  plain({ kind: fc.constant('set-target'), settings: backupSettings }),
  plain({ kind: fc.constant('remove-target'), name: text }),
  plain({ kind: fc.constantFrom('skip', 'unskip'), path: text }),
  plain({ kind: fc.constant('report'), name: text, report: plain<Pick<BackupReport, 'completeMs' | 'dueMs' | 'failure'>>({ completeMs: number, dueMs: number, failure: text }, 'completeMs', 'failure') }),
  plain({ kind: fc.constant('finish-restore') }),
);
const eventQueueChange = fc.oneof(
  plain({ kind: fc.constantFrom('add', 'remove'), name: text }),
  plain({ kind: fc.constant('enqueue'), from: number, to: number, batches: list(plain({ name: text, events: fc.nat(256), json: text }), 3) }),
  plain({ kind: fc.constant('dequeue'), name: text, before: number }),
  plain({ kind: fc.constant('discard'), name: text, numbers: list(number, 3), before: number, dropped: number }),
);

const commands: { readonly [Kind in SystemCommand['kind']]: fc.Arbitrary<Of<SystemCommand, Kind>> } = {
  access: plain({ kind: fc.constant('access'), by: requester, change: accessChange }, 'by'),
  backup: plain({ kind: fc.constant('backup'), change: backupChange }),
  events: plain({ kind: fc.constant('events'), change: eventQueueChange }),
  clock: plain({ kind: fc.constant('clock'), review: plain({ verdict: fc.constantFrom('doubted', 'believed', 'confirmed'), expectedMs: fc.nat(), clockMs: fc.nat() }) }),
  encryption: plain({ kind: fc.constant('encryption'), change: fc.oneof(
    plain({ kind: fc.constant('begin') }),
    plain({ kind: fc.constant('advance'), generation: number, from: fc.constantFrom(...encryptionPhases) }),
    plain({ kind: fc.constant('retire-key'), key: plain({ id: text, wrapped: fc.uint8Array() }) }),
    plain({ kind: fc.constant('drop-retired-keys'), secretNumber: number }),
  ) }),
  found: plain({ kind: fc.constant('found'), cluster: hex(32), level: number, settings: list(setting) }),
  'register-session': plain({ kind: fc.constant('register-session'), user: text }),
  'close-session': plain({ kind: fc.constant('close-session'), session: number }),
  'expire-sessions': plain({ kind: fc.constant('expire-sessions'), sessions: list(number) }),
  'register-seeder': plain({ kind: fc.constant('register-seeder'), name: text, incarnation: hex(16), url: text, zone: text, host: text, capacityBytes: number }),
  'seeder-state': plain({ kind: fc.constant('seeder-state'), seeder: number, state: fc.constantFrom('up', 'down', 'maintenance', 'draining', 'cordoned') }),
  'remove-seeder': plain({ kind: fc.constant('remove-seeder'), seeder: number, data: fc.constantFrom('moved', 'lost') }),
  'label-seeder': plain({ kind: fc.constant('label-seeder'), seeder: number, label: text }, 'label'),
  'set-layout': plain({
    kind: fc.constant('set-layout'), classCode: classCodes, partitions: number, basedOn: number, moves: list(plain({ partition: number, now: list(number) }), 3),
  }),
  split: plain({ kind: fc.constant('split'), classCode: classCodes, partitions: number }),
  settle: plain({ kind: fc.constant('settle'), items: list(plain({ classCode: classCodes, partition: number, since: number, proofs: list(proof, 3) }), 3) }),
  condemn: plain({
    kind: fc.constant('condemn'), grace: fc.constantFrom('kept', 'skipped'),
    chunks: list(plain({ classCode: classCodes, bytes: fc.nat(limits.chunkBytesMax), chunk: hex(32) }), 3),
  }),
  'forget-condemned': plain({ kind: fc.constant('forget-condemned'), chunks: list(plain({ classCode: classCodes, chunk: hex(32) }), 3) }),
  'expire-uploads': plain({ kind: fc.constant('expire-uploads'), uploads: list(hex(16), 3) }),
  'trim-feed': plain({ kind: fc.constant('trim-feed'), rows: list(plain({ index: number, events: number }), 3) }),
  prune: plain({ kind: fc.constant('prune'), changes: list(since, 3), age: fc.constantFrom('kept', 'skipped') }),
  reap: plain({ kind: fc.constant('reap'), trees: list(plain<RemovedTree>({ since, ino: number, below: list(plain({ parent: number, name: text }), 3) }), 3) }),
  thin: plain({
    kind: fc.constant('thin'), versions: list(plain<ReplacedFile>({ ino: number, until: since }), 3), files: list(plain<TransientFile>({ ino: number, since, again: since }, 'again'), 3),
  }),
  'give-up': plain({ kind: fc.constant('give-up'), versions: list(plain<ReplacedFile>({ ino: number, until: since }), 3) }),
  'forget-kept': plain({
    kind: fc.constant('forget-kept'), versions: list(plain<KeptVersion>({ snapshot: number, version: plain<HistoryName>({ of: recordName, until: since }) }), 3),
  }),
  'collect-now': plain({ kind: fc.constant('collect-now'), what: fc.constantFrom('history', 'chunks') }),
  'start-job': plain({ kind: fc.constant('start-job'), user: text, spec: jobSpec }),
  'steer-job': plain({ kind: fc.constant('steer-job'), job: number, to: fc.constantFrom('running', 'paused', 'cancelled') }),
  'note-job': plain({
    kind: fc.constant('note-job'), job: number, progress: plain({ done: number, total: number, failed: number, cursor: text }), state: fc.constantFrom('running', 'done', 'failed'), problem: text,
  }, 'problem'),
  convert: plain({ kind: fc.constant('convert'), ino: number, version: number, content: chunkedContent }),
  relocate: plain({
    kind: fc.constant('relocate'), classCode: classCodes, bundle, stamp: number,
    files: list(plain({ content: number, from: hex(32), offset: number }), 3),
  }),
  'recall-leases': plain({ kind: fc.constant('recall-leases'), tops: list(number) }),
  'expire-leases': plain({ kind: fc.constant('expire-leases'), tops: list(number) }),
  'recover-stream': plain({ kind: fc.constant('recover-stream'), top: number, file: number, opened: number, first: number, records: list(bytes), rest: fc.constantFrom('some', 'none') }),
  'expire-locks': plain({ kind: fc.constant('expire-locks'), paths: list(text) }),
  'renew-share-key': plain({ kind: fc.constant('renew-share-key'), replaces: number, secret: hex(32) }),
  'set-config': plain({ kind: fc.constant('set-config'), setting }),
  'raise-level': plain({ kind: fc.constant('raise-level'), level: number }),
  restored: plain({ kind: fc.constant('restored'), from: number }),
};
export const command: fc.Arbitrary<Command> = fc.oneof({ weight: 8, arbitrary: batch }, ...Object.values(commands).map((arbitrary) => ({ weight: 1, arbitrary: arbitrary as fc.Arbitrary<Command> })));
