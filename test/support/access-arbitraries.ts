// fast-check arbitraries for every kind of access change that the log can store.

import * as fc from 'fast-check';
import { type Requester, nodeRoles, rights } from '../../src/model/access.ts';
import { inviteeRoles } from '../../src/model/access-strings.ts';
import type { AccessChange, ChangeOf } from '../../src/storage/meta/core/access/change.ts';
import { hex, list, number, plain, text } from './arbitraries.ts';

const oneOf = (...words: readonly string[]) => fc.constantFrom(...words);

/** `optional` names the fields that may be absent. */
function of<T>(kind: string, fields: Record<string, fc.Arbitrary<unknown>>, ...optional: string[]): fc.Arbitrary<T> {
  return plain<Record<string, unknown>>({ kind: fc.constant(kind), ...fields }, ...optional) as fc.Arbitrary<T>;
}

function record(fields: Record<string, fc.Arbitrary<unknown>>, ...optional: string[]): fc.Arbitrary<unknown> {
  return plain<Record<string, unknown>>(fields, ...optional);
}

export const asker: fc.Arbitrary<Requester> = fc.oneof(
  of<Requester>('key', { id: text, as: number }, 'as'),
  of<Requester>('link', { id: hex(8) }),
  of<Requester>('s3', { id: text, as: oneOf('caller', 'owner', 'upkeep'), bucket: number }, 'bucket'),
);

const hash = hex(32);
const access = oneOf('open', 'closed');
const chunks = oneOf('tls', 'local');
const authority = record({ number, key: hex(33) });
const key = record({ id: text, hash });
const ends = record({ age: number, wallMs: number });
const scopes = list(record({ ino: number, name: text, rights: list(oneOf(...rights)) }, 'name'));
const admission = fc.oneof(
  of('invitation', { hash }),
  of('made-from-secret', { hash, number }),
  of('holds-secret', { number }),
);
const role = oneOf(...nodeRoles);
const node = record({
  key: hash,
  role,
  name: text,
  incarnation: text,
  url: text,
  state: oneOf('joined', 'seated', 'erased', 'removed'),
});
const share = fc.oneof(
  of('read', { path: text, contentId: hash }, 'contentId'),
  of('write', { path: text, replaces: number }, 'replaces'),
  of('add', { path: text }),
);

const changes: { readonly [Kind in AccessChange['kind']]: fc.Arbitrary<ChangeOf<Kind>> } = {
  begin: of('begin', { access, chunks, authority, firstKey: key }),
  'set-access': of('set-access', { access }),
  'set-chunks': of('set-chunks', { chunks }),
  'note-saved': of('note-saved', { number }),
  rotate: of(
    'rotate',
    { replaces: number, authority, endorsement: text, firstKey: key, why: oneOf('planned', 'stolen') },
    'endorsement',
  ),
  'close-restored': of('close-restored', { keys: oneOf('all', 'root') }),
  'add-user': of('add-user', { name: text, uid: number, groups: list(text) }, 'uid'),
  'change-user': of('change-user', { name: text, state: oneOf('on', 'off'), groups: list(text) }, 'state', 'groups'),
  'add-key': of('add-key', { key, user: text, name: text, use: oneOf('files', 'metrics'), scopes, ends }, 'ends'),
  'remove-key': of('remove-key', { id: text }),
  invite: of('invite', { invitation: record({ hash, role: oneOf(...inviteeRoles), name: text, ends }) }),
  withdraw: of('withdraw', { name: text }),
  'log-in': of('log-in', { admission, user: text, key, name: text, browser: oneOf('day', 'in-use') }, 'browser'),
  join: of('join', { admission, node }),
  'remove-node': of('remove-node', { name: text, role }, 'role'),
  'mark-tracker': of('mark-tracker', { incarnation: text, state: oneOf('seated', 'erased', 'removed') }),
  'add-link': of('add-link', { id: hex(8), hash, share, ends }),
  'remove-link': of('remove-link', { id: hex(8) }),
  'end-links': of('end-links', {}),
  'forget-links': of('forget-links', { ids: list(hex(8)) }),
  'note-use': of('note-use', { used: asker }),
  deed: of('deed', { what: text }),
  'keep-s3-key': of('keep-s3-key', { authority: text, sealed: text }),
  'keep-s3-secret': of('keep-s3-secret', { key, sealed: text }),
  'reserve-ids': of('reserve-ids', { freeFrom: fc.nat() }),
};

export const accessChange: fc.Arbitrary<AccessChange> = fc.oneof(...Object.values<fc.Arbitrary<AccessChange>>(changes));
