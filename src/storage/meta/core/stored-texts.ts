// Maps the texts that `apply` stores, in failed outcomes and audit records, to the wording that users see. Stored texts
// are part of the state hash, so they cannot change once their format level is released. Displayed texts can, and must
// never be written to a row.

import type { Outcome } from '../../../model/operation.ts';

/** Stored and displayed wording. `$1` and `$2` stand for the values that a text contains, in their stored order. */
export const rewordings: readonly (readonly [stored: string, displayed: string])[] = [
  ['$1 is kept by the object lock of its bucket.', '$1 is protected by the object lock of its bucket.'],
  ['$1 may hold $2: see `quota`.', '$1 is limited to $2: see `quota`.'],
  [
    'A snapshot is named by a letter and up to 62 letters, digits, dots and dashes.',
    'A snapshot name must be 1 to 63 characters (letters, digits, ".", "_", "-"), start with a letter, and not be "now".',
  ],
  [
    'The oldest moment that every directory remembers is index $1.',
    'The oldest index at which all directories can still be read is $1.',
  ],
  ['still to come', 'the index cannot be in the future'],
  ['something else has its name now', 'its name is now in use'],
  ['something was put into it since', 'the directory is no longer empty'],
  ['its directory is gone', 'its directory no longer exists'],
  ['no tree out of sight', 'the directory must be in a detached tree'],
  ['not removed', 'the inode must be the root of a removed or detached tree'],
  ['mode', 'the mode must be between 0 and 07777'],
  ['chunk size', 'chunk size out of range'],
  ['length of a chunk', 'the length does not match the stored chunk'],
  ['one chunk with two lengths', 'a chunk is listed with two different lengths'],
  ['length is not that of the pages', 'the file size does not match the manifest'],
  ['content id is not that of the pages', 'the content id does not match the manifest'],
  ['entries of a page', 'invalid number of entries in a manifest page'],
  ['length of a manifest entry', 'manifest entry length out of range'],
  ['place in a bundle', 'invalid size or offset for a bundled file'],
  ['stamp is not below the entry', 'the stamp must be lower than the current log index'],
  ['a quota counts there', 'a directory under a quota cannot be leased'],
  ['too many numbers were reserved', 'too many inode numbers have been reserved'],
  ['no holder is named', 'the operation requires a lease holder id'],
  ['only a session tells what was done before', 'write-back requires a session'],
  ['one number for several nodes', 'one inode number cannot be assigned to several inodes'],
  ['a number for a node, and none was made', 'an inode number was assigned, but no inode was created'],
  ['not the next number of a lease', 'the inode number is out of order or not reserved by the lease'],
  ['took secret $1; the cluster is $2', 'installed secret $1; the cluster is $2'],
  ['ended the key of tracker $1', 'revoked the key of tracker $1'],
];

const patterns = rewordings.map(([stored, displayed]) => ({
  pattern: new RegExp(`^${stored.replaceAll('.', '\\.').replace(/\$\d/g, '(.*)')}$`, 's'),
  displayed,
}));

export function toDisplayedText(stored: string): string {
  const match = patterns.find(({ pattern }) => pattern.test(stored));
  return match === undefined ? stored : stored.replace(match.pattern, match.displayed);
}

/** Copies failed outcomes, because the session's row refers to the originals. */
export function toDisplayedOutcomes(outcomes: readonly Outcome[]): readonly Outcome[] {
  return outcomes.every(({ ok }) => ok) ? outcomes : outcomes.map(toDisplayedOutcome);
}

function toDisplayedOutcome(outcome: Outcome): Outcome {
  if (outcome.ok) return outcome;
  const details = { ...outcome.details };
  for (const field of ['reason', 'hint']) {
    const text = details[field];
    if (typeof text === 'string') details[field] = toDisplayedText(text);
  }
  return { ...outcome, details };
}
