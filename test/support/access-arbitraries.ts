// fast-check arbitraries for every kind of access change that the log can store.

import * as fc from 'fast-check';
import type { Ino } from '../../src/base/ids.ts';
import { type Requester, nodeRoles, rights } from '../../src/model/access.ts';
import { inviteeRoles } from '../../src/model/access-strings.ts';
import type { AccessChange, ChangeOf } from '../../src/storage/meta/core/access/change.ts';
import { hex, list, number, plain, text } from './arbitraries.ts';

const oneOf = (...values: readonly string[]) => fc.constantFrom(...values);

/** `optional` names the fields that may be absent. */
function variant<T>(
  kind: string,
  fields: Record<string, fc.Arbitrary<unknown>>,
  ...optional: string[]
): fc.Arbitrary<T> {
  return plain<Record<string, unknown>>({ kind: fc.constant(kind), ...fields }, ...optional) as fc.Arbitrary<T>;
}

function record(fields: Record<string, fc.Arbitrary<unknown>>, ...optional: string[]): fc.Arbitrary<unknown> {
  return plain<Record<string, unknown>>(fields, ...optional);
}

export const requester: fc.Arbitrary<Requester> = fc.oneof(
  variant<Requester>('key', { id: text, as: number }, 'as'),
  variant<Requester>('link', { id: hex(8) }),
  variant<Requester>('s3', { id: text, as: oneOf('caller', 'owner', 'upkeep'), bucket: number }, 'bucket'),
);

const hash = hex(32);
const access = oneOf('open', 'closed');
const chunks = oneOf('tls', 'local');
const authority = record({ number, key: hex(33) });
const key = record({ id: text, hash });
const ends = record({ age: number, wallMs: number });
const scopes = list(record({ ino: number, name: text, rights: list(oneOf(...rights)) }, 'name'));
const admission = fc.oneof(
  variant('invitation', { hash }),
  variant('made-from-secret', { hash, number }),
  variant('holds-secret', { number }),
  variant('password', { sealed: text }),
  variant('identity', { identity: record({ issuer: text, subject: text }) }),
);
const role = oneOf(...nodeRoles);
const smallIno = fc.nat(8).map((ino) => ino as Ino);
const node = record({
  key: hash,
  role,
  name: text,
  incarnation: text,
  url: text,
  state: oneOf('joined', 'seated', 'erased', 'removed'),
});
const share = fc.oneof(
  variant('read', { path: text, contentId: hash }, 'contentId'),
  variant('write', { path: text, replaces: number }, 'replaces'),
  variant('add', { path: text }),
);

const changes: { readonly [Kind in AccessChange['kind']]: fc.Arbitrary<ChangeOf<Kind>> } = {
  begin: variant('begin', { access, chunks, authority, firstKey: key }),
  'set-access': variant('set-access', { access }),
  'set-chunks': variant('set-chunks', { chunks }),
  'note-saved': variant('note-saved', { number }),
  rotate: variant(
    'rotate',
    { replaces: number, authority, endorsement: text, firstKey: key, why: oneOf('planned', 'stolen') },
    'endorsement',
  ),
  'close-restored': variant('close-restored', { keys: oneOf('all', 'root') }),
  'add-user': variant('add-user', { name: text, uid: number, groups: list(text) }, 'uid'),
  'change-user': variant(
    'change-user',
    { name: text, state: oneOf('on', 'off'), groups: list(text) },
    'state',
    'groups',
  ),
  'add-key': variant('add-key', { key, user: text, name: text, use: oneOf('files', 'metrics'), scopes, ends }, 'ends'),
  'remove-key': variant('remove-key', { id: text }),
  invite: variant('invite', { invitation: record({ hash, role: oneOf(...inviteeRoles), name: text, ends }) }),
  withdraw: variant('withdraw', { name: text }),
  'log-in': variant('log-in', { admission, user: text, key, name: text, browser: oneOf('day', 'in-use') }, 'browser'),
  join: variant('join', { admission, node }),
  'remove-node': variant('remove-node', { name: text, role }, 'role'),
  'mark-tracker': variant('mark-tracker', { incarnation: text, state: oneOf('seated', 'erased', 'removed') }),
  'add-link': variant('add-link', { id: hex(8), hash, share, ends }),
  'remove-link': variant('remove-link', { id: hex(8) }),
  'end-links': variant('end-links', {}),
  'forget-links': variant('forget-links', { ids: list(hex(8)) }),
  'note-use': variant('note-use', { used: requester }),
  deed: variant('deed', { what: text }),
  'keep-s3-key': variant('keep-s3-key', { authority: text, sealed: text }),
  'keep-s3-secret': variant('keep-s3-secret', { key, sealed: text }),
  'reserve-ids': variant('reserve-ids', { freeFrom: fc.nat() }),
  'set-grant': variant(
    'set-grant',
    { path: fc.oneof(oneOf('/', '/a'), text), name: text, level: oneOf('view', 'edit') },
    'level',
  ),
  'set-profile': variant(
    'set-profile',
    { name: text, displayName: text, quotaBytes: fc.nat(), purge: oneOf('allowed', 'denied') },
    'displayName',
    'quotaBytes',
    'purge',
  ),
  'set-identity': variant(
    'set-identity',
    { name: text, identity: record({ issuer: text, subject: text }), groups: fc.array(text) },
    'identity',
  ),
  'remove-user': variant('remove-user', { name: text }),
  'set-secret': variant(
    'set-secret',
    { name: oneOf('alarms', 'password ann', 'link 0000000000000001'), sealed: text },
    'sealed',
  ),
  'count-users': variant('count-users', {}),
  'count-files': variant('count-files', { next: smallIno, from: smallIno }),
  purge: variant('purge', { ino: smallIno }),
  'add-former-editors': variant('add-former-editors', { inos: list(smallIno), uids: list(fc.nat()) }),
  'rename-machine': variant('rename-machine', { from: text, to: text }),
  'report-folders': variant('report-folders', {
    report: fc.record({
      wallMs: fc.nat(),
      folders: fc.array(
        fc.record({ local: text, remote: text, state: oneOf('syncing', 'paused'), upToDateMs: fc.nat() }),
      ),
    }),
  }),
  'set-role': variant('set-role', { name: text, role: oneOf('admin', 'user') }),
  'set-second-factor': variant(
    'set-second-factor',
    { name: text, why: oneOf('on', 'off', 'code', 'recovery-code'), replaces: text, sealed: text },
    'replaces',
    'sealed',
  ),
  'move-links': variant('move-links', { ids: list(hex(8)), from: text, to: text }),
};

export const accessChange: fc.Arbitrary<AccessChange> = fc.oneof(...Object.values<fc.Arbitrary<AccessChange>>(changes));
