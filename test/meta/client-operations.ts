// Random operations of clients that mostly mean something: few names, small files, pages that may have been staged. `toSend` makes each
// one current: its stamp, and what its writer claims to have seen.

import * as fc from 'fast-check';
import type { LogIndex, PageId } from '../../src/base/ids.ts';
import { encodePage, type ManifestEntry, pageIdOf } from '../../src/model/manifest.ts';
import type { Retention } from '../../src/model/retention.ts';
import type { TreeQuota } from '../../src/model/tree-quota.ts';
import { type Expect, type ExtendedChange, type FileContent, type Follow, isGrouped, isResolving, type Operation } from '../../src/model/operation.ts';
import type { NamespaceModel } from '../contract/namespace-model.ts';
import { plain } from '../support/arbitraries.ts';
import { chunked, entriesOf, inlineFile, sha256 } from './state-world.ts';

type Plain<Kind> = Omit<Extract<Operation, { readonly kind: Kind }>, 'expect' | 'extended'>;
/** Whether links are followed is added afterwards. */
type Of<Kind> = Omit<Plain<Kind>, 'follow'>;

/** Few names with mostly one meaning each, so that most operations do something; `a` may be anything. */
const directory = fc.constantFrom('/d', '/e', '/d/e', '/a');
const file = fc.tuple(fc.constantFrom('', '', '/d', '/e', '/d/e', '/a'), fc.constantFrom('f', 'g', 'a')).map(([above, name]) => `${above}/${name}`);
const path = fc.oneof({ weight: 8, arbitrary: file }, { weight: 4, arbitrary: directory }, { weight: 1, arbitrary: fc.constantFrom('/', '/f/a', '/d/x/y/z') });
const target = fc.oneof(path, fc.array(fc.constantFrom('a', 'd', 'f', '..', '.', ''), { minLength: 1, maxLength: 4 }).map((names) => names.join('/')).filter((text) => text !== ''));
const parents = fc.constantFrom('must-exist', 'make');
const replace = fc.constantFrom('allowed', 'never');
const mode = fc.constantFrom(0o700, 0o755, 0o2775);
const change = plain<Plain<'set-attributes'>['change']>({ mode, uid: fc.nat(2), gid: fc.nat(2), mtimeMs: fc.constant(5) }, 'mode', 'uid', 'gid', 'mtimeMs');
const upload = fc.constantFrom('ab'.repeat(16), 'cd'.repeat(16));
const page = fc.constantFrom<readonly ManifestEntry[]>(entriesOf('x'), entriesOf('x', 'y'), [...entriesOf('z'), { kind: 'hole', bytes: 50 }]);
/** Stamps are set when the operation is sent. */
const content: fc.Arbitrary<FileContent> = fc.oneof(
  fc.nat(5).map((length) => inlineFile('/', 'x'.repeat(length)).content),
  page.map((entries) => chunked(entries, 0)),
  page.map((entries) => ({ ...chunked(entries, 0), pages: [{ kind: 'staged', page: pageIdOf(encodePage(entries), sha256) as PageId }] }) as FileContent),
);

/** Each comes as often as its number says. */
const operations: readonly (readonly [number, fc.Arbitrary<Operation>])[] = [
  [2, plain<Omit<Of<'make-directory'>, 'inherit' | 'implied'>>({ kind: fc.constant('make-directory'), path: fc.oneof(directory, directory, path), mode, parents })],
  [6, plain<Of<'publish'>>({ kind: fc.constant('publish'), path: fc.oneof(file, file, path), content, parents, attributes: change })],
  [1, plain<Of<'symlink'>>({ kind: fc.constant('symlink'), path, target })],
  [3, plain<Of<'rename'>>({ kind: fc.constant('rename'), from: path, to: path, replace: fc.constantFrom('allowed', 'never', 'exchange') })],
  [4, plain<Of<'copy'>>({ kind: fc.constant('copy'), from: file, to: path, replace })],
  [3, plain<Of<'link'>>({ kind: fc.constant('link'), from: file, to: path, replace })],
  [2, plain<Of<'remove'>>({ kind: fc.constant('remove'), path, what: fc.constantFrom('file', 'empty-directory', 'tree') })],
  [2, plain<Plain<'set-attributes'>>({ kind: fc.constant('set-attributes'), path, change, follow: fc.constantFrom('final-symlink', 'never') })],
  [1, plain<Of<'set-policy'>>({ kind: fc.constant('set-policy'), path, storageClass: fc.constantFrom('copies=2', 'ec=4+2') }, 'storageClass')],
  [1, plain<Of<'set-retention'>>({ kind: fc.constant('set-retention'), path: fc.oneof(directory, path), retention: plain<Retention>({ ageMs: fc.nat(2 ** 30), versions: fc.nat(5).map((more) => more + 1) }, 'ageMs', 'versions') }, 'retention')],
  [2, plain<Of<'set-quota'>>({ kind: fc.constant('set-quota'), path: fc.oneof(directory, path), quota: plain<TreeQuota>({ bytes: fc.nat(300), inodes: fc.nat(5) }, 'bytes', 'inodes') }, 'quota')],
  [2, plain<Plain<'set-extended'>>({ kind: fc.constant('set-extended'), path, name: fc.constantFrom('a', 'b'), value: fc.constantFrom('AAAA', ''), follow: fc.constantFrom('final-symlink', 'never') }, 'value')],
  [2, plain<Of<'stage'>>({ kind: fc.constant('stage'), upload, storageClass: fc.constant('copies=3'), entries: page, stamp: fc.constant(0) })],
  [1, upload.map((each): Operation => ({ kind: 'open-upload', upload: each }))],
  [1, upload.map((each): Operation => ({ kind: 'close-upload', upload: each }))],
];
const extended = fc.array(plain<ExtendedChange>({ name: fc.constantFrom('a', 'b'), value: fc.constantFrom('AAAA', '') }, 'value'), { maxLength: 3 });
const single = fc.tuple(fc.oneof(...operations.map(([weight, arbitrary]) => ({ weight, arbitrary }))), fc.nat(7), extended).map(([each, choice, changes]): Operation => {
  const dressed = each.kind === 'publish' && choice < 3 ? { ...each, extended: changes } : each;
  return isResolving(dressed) && choice === 0 ? { ...dressed, follow: 'none' } : dressed;
});
/** Which quota counts is clear when a group sets one at most. */
const group = fc.array(single.filter(isGrouped), { minLength: 1, maxLength: 4 }).filter((each) => each.filter(({ kind }) => kind === 'set-quota').length <= 1);
const together = group.map((each): Operation => ({ kind: 'together', operations: each }));
export const operation = fc.oneof({ weight: 6, arbitrary: single }, { weight: 1, arbitrary: together });

/** What a writer claims to have seen: mostly nothing, else the truth or something else. */
export type Claim = 'none' | 'absent' | 'right' | 'wrong';

export const claim = fc.constantFrom<Claim>('none', 'none', 'none', 'none', 'none', 'none', 'right', 'right', 'absent', 'wrong');

/** The operation as a client would send it now. */
export function toSend(each: Operation, claimed: Claim, now: { readonly model: NamespaceModel; readonly stamp: LogIndex }): Operation {
  const { model, stamp } = now;
  if (each.kind === 'stage') return { ...each, stamp };
  if (each.kind === 'together') return { ...each, operations: each.operations.map((one) => toSend(one, 'none', now)).filter(isGrouped) };
  const stamped = each.kind === 'publish' && each.content.kind === 'chunked' ? { ...each, content: { ...each.content, stamp } } : each;
  const looked = whereExpected(stamped);
  if (claimed === 'none' || looked === undefined) return stamped;
  const version = (model.versionAt(...looked) ?? 3) + (claimed === 'wrong' ? 1 : 0);
  const expect: Expect = claimed === 'absent' ? { kind: 'absent' } : { kind: 'version', version: version as LogIndex };
  return { ...stamped, expect } as Operation;
}

/** What a precondition is about; undefined for operations without one. */
function whereExpected(each: Operation): readonly [path: string, follow: Follow] | undefined {
  switch (each.kind) {
    case 'publish':
    case 'set-retention':
    case 'set-quota': return [each.path, 'final-symlink'];
    case 'set-extended':
    case 'set-attributes': return [each.path, each.follow];
    case 'remove': return [each.path, 'never'];
    case 'rename': return [each.from, 'never'];
    default: return undefined;
  }
}
