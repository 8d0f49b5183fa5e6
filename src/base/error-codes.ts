// Every error code of the system, once: HTTP status, who may try again, exit code of a command, what a person should do.
// Codes are part of the protocol: add, never rename. `docs/http-api.md` and `help exit-codes` are made from this table.

/** Where a retry may succeed: nowhere, at the same node later, at the leader, at another copy, or after a fresh layout. */
export type Retry = 'never' | 'later' | 'leader' | 'other-copy' | 'fresh-layout';

export interface ErrorCode {
  readonly status: number;
  readonly retry: Retry;
  readonly exit: number;
  /** GNU-style sentence for people, lower-case end included in messages as `cannot …: <text>`. */
  readonly text: string;
  /** What to do next, in one sentence. */
  readonly hint?: string;
}

export const errorCodes = {
  // requests
  'bad-request': { status: 400, retry: 'never', exit: 2, text: 'Malformed request' },
  'bad-option': { status: 400, retry: 'never', exit: 2, text: 'Invalid option' },
  'invalid-name': { status: 400, retry: 'never', exit: 2, text: 'Invalid file name', hint: 'Names are UTF-8, at most 255 bytes, without "/" and NUL.' },
  'path-too-long': { status: 400, retry: 'never', exit: 2, text: 'File name too long', hint: 'A path has at most 4,096 bytes.' },
  'body-too-large': { status: 413, retry: 'never', exit: 2, text: 'Request body too large' },
  'file-too-large': { status: 413, retry: 'never', exit: 2, text: 'File too large', hint: 'A file has at most 4 TiB.' },
  'no-such-route': { status: 404, retry: 'never', exit: 2, text: 'No such route' },
  'coding-unsupported': { status: 415, retry: 'never', exit: 2, text: 'Encoded bodies are not supported', hint: 'Send the file as it is, without `Content-Encoding`.' },
  'method-not-allowed': { status: 405, retry: 'never', exit: 2, text: 'Method not allowed' },
  'version-unsupported': { status: 400, retry: 'never', exit: 2, text: 'Protocol version not supported', hint: 'Upgrade the older side.' },
  // namespace
  'not-found': { status: 404, retry: 'never', exit: 4, text: 'No such file or directory' },
  'exists': { status: 409, retry: 'never', exit: 7, text: 'File exists' },
  'not-a-directory': { status: 409, retry: 'never', exit: 3, text: 'Not a directory' },
  'is-a-directory': { status: 409, retry: 'never', exit: 3, text: 'Is a directory' },
  'not-a-file': { status: 409, retry: 'never', exit: 2, text: 'Not a regular file' },
  'not-empty': { status: 409, retry: 'never', exit: 1, text: 'Directory not empty' },
  'into-itself': { status: 409, retry: 'never', exit: 2, text: 'Cannot move a directory into itself' },
  'too-many-links': { status: 409, retry: 'never', exit: 1, text: 'Too many levels of symbolic links' },
  'symlink-in-path': { status: 409, retry: 'never', exit: 1, text: 'A symbolic link is in the path, and links are not followed here' },
  'same-file': { status: 409, retry: 'never', exit: 1, text: 'Source and target are the same file' },
  'locked': { status: 423, retry: 'never', exit: 5, text: 'Locked by another user or program', hint: 'To see by whom: `lock`.' },
  'leased': { status: 503, retry: 'later', exit: 5, text: 'Another client works there, and was told to finish' },
  'lease-lost': { status: 409, retry: 'never', exit: 5, text: 'Other clients were let into this directory before all changes were stored' },
  'names-full': { status: 409, retry: 'never', exit: 1, text: 'Too many links' },
  'busy': { status: 409, retry: 'never', exit: 1, text: 'Device or resource busy' },
  'precondition-failed': { status: 412, retry: 'never', exit: 7, text: 'Changed in the meantime' },
  'ambiguous': { status: 409, retry: 'never', exit: 2, text: 'Ambiguous', hint: 'Write more digits.' },
  'changed': { status: 409, retry: 'never', exit: 1, text: 'File changed while it was read', hint: 'Read it again.' },
  'permission-denied': { status: 403, retry: 'never', exit: 6, text: 'Permission denied' },
  'key-refused': { status: 401, retry: 'never', exit: 6, text: 'This key is unknown or has ended', hint: 'Ask root for an invitation, then: `offshore login`.' },
  'ticket-refused': { status: 401, retry: 'later', exit: 6, text: 'The ticket is wrong or has ended', hint: 'The client asks a tracker for a new one.' },
  'invitation-refused': { status: 403, retry: 'never', exit: 6, text: 'This invitation is unknown, used or over', hint: 'Ask root for a new one.' },
  'no-secret': { status: 409, retry: 'never', exit: 7, text: 'This cluster has no users, because its trackers have no secret', hint: 'To see how it gets one: `offshore secure`.' },
  'no-such-user': { status: 404, retry: 'never', exit: 4, text: 'No such user', hint: 'To see all users: `user ls`.' },
  'no-such-key': { status: 404, retry: 'never', exit: 4, text: 'No such key', hint: 'To see your keys: `key ls`.' },
  'no-such-link': { status: 404, retry: 'never', exit: 4, text: 'No such link', hint: 'To see your links: `share --list`.' },
  'no-such-node': { status: 404, retry: 'never', exit: 4, text: 'No such node', hint: 'To see all nodes: `node ls`.' },
  'too-many': { status: 507, retry: 'never', exit: 8, text: 'There are too many already' },
  'quota-exceeded': { status: 507, retry: 'never', exit: 8, text: 'Disk quota exceeded' },
  'no-attribute': { status: 404, retry: 'never', exit: 4, text: 'No such attribute' },
  'attributes-full': { status: 507, retry: 'never', exit: 8, text: 'No space for more extended attributes', hint: 'Names and values of one file take at most 16 KiB together, and 4 KiB before format level 2.' },
  'link-refused': { status: 403, retry: 'never', exit: 6, text: 'This link does not allow that', hint: 'Check that you copied the whole link.' },
  'link-over': { status: 410, retry: 'never', exit: 4, text: 'This link has ended', hint: 'Ask the person who sent it for a new one.' },
  'no-gateway': { status: 503, retry: 'never', exit: 5, text: 'No gateway is known', hint: 'Start one: `offshore --role=gateway`. If one is running elsewhere: `config set gateway URL`.' },
  'pruned': { status: 410, retry: 'never', exit: 4, text: 'No longer kept in the history' },
  'reupload': { status: 409, retry: 'never', exit: 5, text: 'Chunks must be sent again' },
  // consensus
  'not-leader': { status: 421, retry: 'leader', exit: 5, text: 'Not the leader' },
  'no-leader': { status: 503, retry: 'later', exit: 5, text: 'No leader', hint: 'A majority of trackers must be up.' },
  'no-tracker': { status: 503, retry: 'never', exit: 5, text: 'No tracker answers', hint: 'To see whether a local cluster runs: `offshore cluster status`. To use another cluster: --tracker URL or OFFSHORE_TRACKER.' },
  'starting': { status: 503, retry: 'later', exit: 5, text: 'Still starting' },
  'stopping': { status: 503, retry: 'leader', exit: 5, text: 'Shutting down' },
  'overloaded': { status: 503, retry: 'later', exit: 5, text: 'Overloaded' },
  'outcome-unknown': { status: 504, retry: 'never', exit: 5, text: 'It may or may not have been done', hint: 'Check that before you repeat it.' },
  'session-expired': { status: 409, retry: 'never', exit: 5, text: 'Session expired' },
  'sessions-full': { status: 503, retry: 'later', exit: 5, text: 'Too many client sessions' },
  'wrong-cluster': { status: 409, retry: 'never', exit: 1, text: 'Belongs to another cluster', hint: 'Check the addresses.' },
  'wiped-member': { status: 409, retry: 'never', exit: 1, text: 'This tracker lost its data', hint: 'Replace it: `offshore tracker replace NAME`.' },
  'wiped-seeder': { status: 409, retry: 'never', exit: 1, text: 'This seeder lost its data', hint: 'Replace it: `offshore seeder replace NAME`.' },
  'member-removed': { status: 410, retry: 'never', exit: 1, text: 'This node was removed from the cluster', hint: 'To add it again, start it with an empty data folder, and in a closed cluster with an invitation; a tracker also needs --join.' },
  'unsafe-change': { status: 412, retry: 'never', exit: 7, text: 'The cluster would stop' },
  'log-damaged': { status: 500, retry: 'never', exit: 9, text: 'Raft log damaged', hint: 'Remove this tracker\'s data and run `offshore tracker replace NAME`.' },
  'state-damaged': { status: 500, retry: 'never', exit: 9, text: 'State damaged', hint: 'The other trackers have the data. Replace this one: `offshore tracker replace NAME`.' },
  'backup-damaged': { status: 422, retry: 'never', exit: 9, text: 'Backup damaged', hint: 'Nothing was changed. Use another copy of the backup.' },
  'snapshot-gone': { status: 410, retry: 'later', exit: 5, text: 'Snapshot no longer held' },
  // data
  'chunk-missing': { status: 404, retry: 'other-copy', exit: 5, text: 'Chunk not on this seeder' },
  'chunk-corrupt': { status: 500, retry: 'other-copy', exit: 9, text: 'Chunk damaged on disk' },
  'chunk-mismatch': { status: 422, retry: 'never', exit: 9, text: 'Bytes do not match their checksum' },
  'chunk-unreachable': { status: 503, retry: 'later', exit: 5, text: 'No copy of a chunk could be read', hint: 'The seeders that have it are down. To see which: `offshore status`.' },
  'layout-changed': { status: 409, retry: 'fresh-layout', exit: 5, text: 'Layout changed' },
  'too-few-copies': { status: 503, retry: 'later', exit: 5, text: 'Too few seeders to store safely', hint: 'To see which are up: `offshore status`.' },
  'no-seeder': { status: 503, retry: 'never', exit: 5, text: 'There is no seeder yet to store files on', hint: 'To see how one is started: `offshore --role=seeder --help`.' },
  'disk-full': { status: 507, retry: 'other-copy', exit: 8, text: 'No space left on device', hint: 'Add a seeder, or remove files: their space is free within seconds. To see how much removed files still take: `offshore df`. To delete them for good: `offshore trash empty`.' },
  'store-closed': { status: 503, retry: 'other-copy', exit: 5, text: 'Store closed after a disk error', hint: 'Look at the log of this seeder.' },
  // transport and local
  'unreachable': { status: 503, retry: 'later', exit: 5, text: 'Connection failed' },
  'timeout': { status: 504, retry: 'later', exit: 5, text: 'Timed out' },
  'aborted': { status: 499, retry: 'never', exit: 130, text: 'Interrupted' },
  'bad-answer': { status: 502, retry: 'other-copy', exit: 1, text: 'The answer was not understood' },
  'local-io': { status: 500, retry: 'never', exit: 1, text: 'Local input/output error' },
  'internal': { status: 500, retry: 'never', exit: 1, text: 'Internal error' },
} as const satisfies Record<string, ErrorCode>;

export type ErrorCodeName = keyof typeof errorCodes;

export function isErrorCode(text: string): text is ErrorCodeName {
  return Object.hasOwn(errorCodes, text);
}
