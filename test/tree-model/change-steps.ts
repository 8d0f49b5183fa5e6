// Steps that change the tree as it is: each as a call of the client library and as a line of the shell.

import * as fc from 'fast-check';
import { toBase64 } from '../../src/base/base64.ts';
import { concatBytes } from '../../src/base/bytes.ts';
import { encodeUtf8 } from '../../src/base/utf8.ts';
import { mustBeDone } from '../../src/client/wire/session.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { statIfThere } from '../../src/client/stat-if-there.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { TreeQuota } from '../../src/model/tree-quota.ts';
import { isWithin, parentOf } from '../../src/shell/core/remote-path.ts';
import { fileOf } from '../support/fake-client.ts';
import { type FileTree, isTaken, mustFind, pathsOf, Refused, weigh } from './file-tree.ts';
import { bytes, deed, fileOrPlace, own, pathOf, someDirectory, someFile, somePlace, something, type Step, type Where } from './step.ts';
import { attachCopy, copyFile, describe, link, makeDirectories, makeDirectory, move, remove, setQuota, write } from './tree-changes.ts';

const isYes = fc.boolean();
const mode = fc.constantFrom(0o600, 0o644, 0o750, 0o4755);

/** Standard input has no mode, so a file that it replaces keeps its own. */
const put = deed<{ to: Where; body: Uint8Array; bits: number | undefined }>('put', { to: fileOrPlace, body: bytes, bits: fc.constantFrom(undefined, undefined, undefined, 0o644, 0o600) }, ({ to, body, bits }, story) => {
  const path = pathOf(to, story);
  const attributes = bits === undefined ? {} : { mode: bits };
  return {
    changes: [write(path, () => body, attributes)],
    client: (files, signal) => files.upload(fileOf(body), path, { attributes, signal }),
    ...(bits === undefined ? { shell: ['put', '-T', '--', '-', { path }], stdin: body } : {}),
  };
});

const append = deed<{ to: Where; more: Uint8Array }>('append', { to: fileOrPlace, more: bytes }, ({ to, more }, story) => {
  const path = pathOf(to, story);
  return {
    changes: [write(path, (old) => concatBytes([old, more]))],
    client: (files, signal) => files.edit(path, { kind: 'write', at: 'end', source: fileOf(more) }, { signal }),
    shell: ['append', '--', '-', { path }], stdin: more,
  };
});

/** Only programs write in the middle. */
const writeAt = deed<{ to: Where; at: number; part: Uint8Array }>('write', { to: fileOrPlace, at: fc.nat(30), part: bytes }, ({ to, at, part }, story) => {
  const path = pathOf(to, story);
  return {
    changes: [write(path, (old) => {
      if (part.length === 0) return old;
      const body = resized(old, Math.max(old.length, at + part.length));
      body.set(part, at);
      return body;
    })],
    client: (files, signal) => files.edit(path, { kind: 'write', at, source: fileOf(part) }, { signal }),
  };
});

const truncate = deed<{ of: Where; to: number }>('truncate', { of: fileOrPlace, to: fc.nat(40) }, ({ of, to }, story) => {
  const path = pathOf(of, story);
  return {
    changes: [write(path, (old) => resized(old, to))],
    client: (files, signal) => files.edit(path, { kind: 'resize', to }, { signal }),
    shell: ['truncate', '-s', String(to), '--', { path }],
  };
});

const lengthen = deed<{ of: Where; by: number }>('lengthen', { of: fileOrPlace, by: fc.integer({ min: -20, max: 20 }) }, ({ of, by }, story) => {
  const path = pathOf(of, story);
  return {
    changes: [write(path, (old) => resized(old, Math.max(0, old.length + by)))],
    client: (files, signal) => files.edit(path, { kind: 'resize', by }, { signal }),
    shell: ['truncate', `--size=${by < 0 ? '' : '+'}${by}`, '--', { path }],
  };
});

const mkdir = deed<{ at: Where; above: boolean; bits: number }>('mkdir', { at: fc.oneof({ weight: 5, arbitrary: somePlace }, something), above: isYes, bits: mode }, ({ at, above, bits }, story) => {
  const path = pathOf(at, story);
  return {
    changes: [above ? makeDirectories(path, bits) : makeDirectory(path, bits)],
    client: does({ kind: 'make-directory', path, mode: bits, parents: above ? 'make' : 'must-exist' }),
    shell: ['mkdir', ...(above ? ['-p'] : []), '-m', bits.toString(8), '--', above ? path : { path }],
  };
});

const mv = deed<{ from: Where; to: Where }>('mv', { from: something, to: fc.oneof({ weight: 4, arbitrary: somePlace }, something) }, ({ from, to }, story) => {
  const [path, target] = [pathOf(from, story), pathOf(to, story)];
  return {
    changes: [move(path, target)],
    client: does({ kind: 'rename', from: path, to: target, replace: 'allowed' }),
    // To itself is a mistake in writing there, under whichever name.
    ...(path === target || isOneFile(story.tree, path, target) ? {} : { shell: ['mv', '-T', '--', { path }, { path: target }] }),
  };
});

/** A tree, to where nothing is yet. */
const cp = deed<{ from: Where; to: Where }>('cp', { from: something, to: somePlace }, ({ from, to }, story) => {
  const [path, target] = [pathOf(from, story), pathOf(to, story)];
  return {
    changes: [(tree) => attachCopy({ tree, path }, target, 'never')(tree)],
    client: async (files, signal) => {
      // Directories on the way would be made.
      await files.stat(path, 'never', signal);
      await statIfThere(files, target, 'never', signal);
      await files.stat(parentOf(target), 'final-symlink', signal);
      await files.history.copy({ path, when: { kind: 'now' } }, target, { replace: 'never', times: 'now', signal });
    },
    // The command brings two trees together, and does not put a directory into its own copy.
    ...(isTaken(story.tree, target) || isWithin(path, target) ? {} : { shell: ['cp', '-r', '-T', '--', { path }, { path: target }] }),
  };
});

/** One file, also over another. */
const cpFile = deed<{ from: Where; to: Where }>('cp a file', { from: someFile, to: fileOrPlace }, ({ from, to }, story) => {
  const [path, target] = [pathOf(from, story), pathOf(to, story)];
  return {
    changes: [copyFile(path, target)],
    client: does({ kind: 'copy', from: path, to: target, replace: 'allowed' }),
    ...(path === target ? {} : { shell: ['cp', '-T', '--', { path }, { path: target }] }),
  };
});

const ln = deed<{ from: Where; to: Where; force: boolean }>('ln', { from: someFile, to: fc.oneof({ weight: 4, arbitrary: somePlace }, something), force: isYes }, ({ from, to, force }, story) => {
  const [path, target] = [pathOf(from, story), pathOf(to, story)];
  const replace = force ? 'allowed' : 'never';
  return {
    changes: [link(path, target, replace)], client: does({ kind: 'link', from: path, to: target, replace }),
    // Two names of one file already are no mistake there (GNU).
    ...(force && path !== target && isOneFile(story.tree, path, target) ? {} : { shell: ['ln', '-T', ...(force ? ['-f'] : []), '--', { path }, { path: target }] }),
  };
});

const rm = deed<{ from: Where; what: 'file' | 'empty-directory' | 'tree' }>('rm', { from: something, what: fc.constantFrom('tree', 'file', 'empty-directory') }, ({ from, what }, story) => {
  const path = pathOf(from, story);
  const command = { 'file': ['rm'], 'empty-directory': ['rmdir'], 'tree': ['rm', '-r'] }[what];
  return { changes: [remove(path, what)], client: does({ kind: 'remove', path, what }), shell: [...command, '--', { path }] };
});

const chmod = deed<{ of: Where; bits: number }>('chmod', { of: something, bits: mode }, ({ of, bits }, story) => {
  const path = pathOf(of, story);
  return {
    changes: [describe(path, (node) => ({ ...node, mode: bits }))], client: does({ kind: 'set-attributes', path, change: { mode: bits }, follow: 'final-symlink' }),
    shell: ['chmod', '--', bits.toString(8), { path }],
  };
});

const chown = deed<{ of: Where; uid: number; gid: number }>('chown', { of: something, uid: fc.nat(3), gid: fc.nat(3) }, ({ of, uid, gid }, story) => {
  const path = pathOf(of, story);
  // User 0 says that only the group changes.
  const change = uid === 0 ? { gid } : { uid, gid };
  return {
    changes: [describe(path, (node) => ({ ...node, ...change }))], client: does({ kind: 'set-attributes', path, change, follow: 'final-symlink' }),
    shell: [...(uid === 0 ? ['chgrp', '--', String(gid)] : ['chown', '--', `${uid}:${gid}`]), { path }],
  };
});

const xattr = deed<{ of: Where; name: string; value: string | undefined }>('xattr', {
  of: something, name: fc.constantFrom('user.a', 'b c', '漢'), value: fc.constantFrom(undefined, '', 'text', 'it\'s "$5"', 'new\nline'),
}, ({ of, name, value }, story) => {
  const path = pathOf(of, story);
  const stored = value === undefined ? {} : { value: toBase64(encodeUtf8(value)) };
  return {
    changes: [describe(path, (node) => {
      const extended = new Map(node.extended);
      if (stored.value !== undefined) extended.set(name, stored.value);
      else if (!extended.delete(name)) throw new Refused('no-attribute');
      return { ...node, extended };
    })],
    client: does({ kind: 'set-extended', path, name, follow: 'final-symlink', ...stored }),
    shell: value === undefined ? ['xattr', 'rm', '--', { path }, name] : ['xattr', 'set', '--', { path }, name, value],
  };
});

/** About what is there by then, so that it is met soon. */
const quota = deed<{ of: Where; more: TreeQuota | undefined }>('quota', {
  of: someDirectory, more: fc.option(fc.record({ bytes: fc.integer({ min: -5, max: 15 }), inodes: fc.integer({ min: -1, max: 3 }) }, { requiredKeys: [], ...own }), { nil: undefined, freq: 6 }),
}, ({ of, more: { bytes, inodes } = {} }, story) => {
  const path = pathOf(of, story);
  const used = weigh(story.tree, mustFind(story.tree, path));
  const bounds = { ...(bytes === undefined ? {} : { bytes: Math.max(0, used.bytes + bytes) }), ...(inodes === undefined ? {} : { inodes: Math.max(0, used.inodes + inodes) }) };
  const most = bytes === undefined && inodes === undefined ? undefined : bounds;
  return {
    changes: [setQuota(path, most)], client: does({ kind: 'set-quota', path, ...(most === undefined ? {} : { quota: most }) }),
    shell: most === undefined ? ['quota', 'rm', '--', { path }] : ['quota', 'set', `--space=${most.bytes ?? 'none'}`, `--inodes=${most.inodes ?? 'none'}`, '--', { path }],
  };
});

export const changeSteps: readonly (readonly [weight: number, fc.Arbitrary<Step>])[] = [
  [6, put], [2, append], [2, writeAt], [1, truncate], [1, lengthen], [5, mkdir], [6, mv], [3, cp], [2, cpFile], [4, ln], [3, rm], [1, chmod], [1, chown], [2, xattr], [4, quota],
];

function does(operation: Operation): (files: RemoteFiles, signal: AbortSignal) => Promise<unknown> {
  return async (files, signal) => mustBeDone((await files.run([operation], { signal }))[0], { path: operation.kind });
}

function isOneFile(tree: FileTree, one: string, other: string): boolean {
  const ids = new Map(pathsOf(tree));
  return ids.has(one) && ids.get(one) === ids.get(other);
}

function resized(old: Uint8Array, length: number): Uint8Array {
  const body = new Uint8Array(length);
  body.set(old.subarray(0, length));
  return body;
}
