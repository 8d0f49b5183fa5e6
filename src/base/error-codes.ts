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
  'invalid-name': { status: 400, retry: 'never', exit: 2, text: 'Invalid file name', hint: 'A name must be valid UTF-8 of at most 255 bytes, and cannot contain "/" or NUL.' },
  'path-too-long': { status: 400, retry: 'never', exit: 2, text: 'File name too long', hint: 'A path cannot be longer than 4,096 bytes.' },
  'body-too-large': { status: 413, retry: 'never', exit: 2, text: 'Request body too large' },
  'file-too-large': { status: 413, retry: 'never', exit: 2, text: 'File too large', hint: 'The maximum file size is 4 TiB.' },
  'no-such-route': { status: 404, retry: 'never', exit: 2, text: 'No such route' },
  'coding-unsupported': { status: 415, retry: 'never', exit: 2, text: 'Encoded bodies are not supported', hint: 'Send the file without `Content-Encoding`.' },
  'method-not-allowed': { status: 405, retry: 'never', exit: 2, text: 'Method not allowed' },
  'version-unsupported': { status: 400, retry: 'never', exit: 2, text: 'Protocol version not supported', hint: 'Upgrade the client or the node, whichever is older.' },
  // namespace
  'not-found': { status: 404, retry: 'never', exit: 4, text: 'No such file or directory' },
  'exists': { status: 409, retry: 'never', exit: 7, text: 'File exists' },
  'not-a-directory': { status: 409, retry: 'never', exit: 3, text: 'Not a directory' },
  'is-a-directory': { status: 409, retry: 'never', exit: 3, text: 'Is a directory' },
  'not-a-file': { status: 409, retry: 'never', exit: 2, text: 'Not a regular file' },
  'not-empty': { status: 409, retry: 'never', exit: 1, text: 'Directory not empty' },
  'into-itself': { status: 409, retry: 'never', exit: 2, text: 'Cannot move a directory into itself' },
  'too-many-links': { status: 409, retry: 'never', exit: 1, text: 'Too many levels of symbolic links' },
  'symlink-in-path': { status: 409, retry: 'never', exit: 1, text: 'The path contains a symbolic link, which cannot be followed here' },
  'same-file': { status: 409, retry: 'never', exit: 1, text: 'Source and target are the same file' },
  'locked': { status: 423, retry: 'never', exit: 5, text: 'Locked by another user or program', hint: 'To see who holds the lock: `lock`.' },
  'leased': { status: 503, retry: 'later', exit: 5, text: 'Waiting for another client to release its lease' },
  'lease-lost': { status: 409, retry: 'never', exit: 5, text: 'The lease on this directory was lost before all changes were stored' },
  'names-full': { status: 409, retry: 'never', exit: 1, text: 'Too many links' },
  'busy': { status: 409, retry: 'never', exit: 1, text: 'Device or resource busy' },
  'precondition-failed': { status: 412, retry: 'never', exit: 7, text: 'Modified by another operation' },
  'ambiguous': { status: 409, retry: 'never', exit: 2, text: 'Ambiguous', hint: 'Specify more digits.' },
  'changed': { status: 409, retry: 'never', exit: 1, text: 'File changed while it was being read', hint: 'Read it again.' },
  'permission-denied': { status: 403, retry: 'never', exit: 6, text: 'Permission denied' },
  'key-refused': { status: 401, retry: 'never', exit: 6, text: 'This key is invalid, expired or revoked', hint: 'Ask an administrator for an invitation, then run `offshore login`.' },
  'ticket-refused': { status: 401, retry: 'later', exit: 6, text: 'The ticket is invalid or expired', hint: 'The client requests a new ticket automatically.' },
  'login-refused': { status: 403, retry: 'never', exit: 6, text: 'The name or password is incorrect' },
  'code-required': { status: 403, retry: 'never', exit: 6, text: 'This account also requires a code from its authenticator app' },
  'code-refused': { status: 403, retry: 'never', exit: 6, text: 'The code is incorrect or already used', hint: 'Wait for the next code, or enter a recovery code. If no code works, compare the clocks of your phone and of the cluster.' },
  'openid-failed': { status: 403, retry: 'never', exit: 6, text: 'Cannot log in through the identity provider' },
  'password-required': { status: 403, retry: 'never', exit: 6, text: 'This link requires a password' },
  'throttled': { status: 429, retry: 'never', exit: 8, text: 'Too many failed attempts' },
  'invitation-refused': { status: 403, retry: 'never', exit: 6, text: 'This invitation is invalid, already used or expired', hint: 'Ask an administrator for a new one.' },
  'no-secret': { status: 409, retry: 'never', exit: 7, text: 'This cluster has no users, because its trackers have no secret', hint: 'For setup instructions, run `offshore secure`.' },
  'no-such-user': { status: 404, retry: 'never', exit: 4, text: 'No such user', hint: 'To see all users: `user ls`.' },
  'no-such-key': { status: 404, retry: 'never', exit: 4, text: 'No such key', hint: 'To see your keys: `key ls`.' },
  'no-such-link': { status: 404, retry: 'never', exit: 4, text: 'No such link', hint: 'To see your links: `share --list`.' },
  'no-such-node': { status: 404, retry: 'never', exit: 4, text: 'No such node', hint: 'To see all nodes: `node ls`.' },
  'too-many': { status: 507, retry: 'never', exit: 8, text: 'Limit reached' },
  'quota-exceeded': { status: 507, retry: 'never', exit: 8, text: 'Disk quota exceeded' },
  'no-attribute': { status: 404, retry: 'never', exit: 4, text: 'No such attribute' },
  'attributes-full': { status: 507, retry: 'never', exit: 8, text: 'No space for more extended attributes', hint: 'The attribute names and values of a file cannot exceed 16 KiB in total (4 KiB before format level 2).' },
  'link-refused': { status: 403, retry: 'never', exit: 6, text: 'This link is invalid or does not allow this action', hint: 'Check that you copied the whole link.' },
  'link-over': { status: 410, retry: 'never', exit: 4, text: 'This link has expired or was revoked', hint: 'Ask the person who sent it for a new one.' },
  'no-gateway': { status: 503, retry: 'never', exit: 5, text: 'No gateway is configured', hint: 'Start one: `offshore --role=gateway`. If one is running elsewhere: `config set gateway URL`.' },
  'pruned': { status: 410, retry: 'never', exit: 4, text: 'No longer kept in the history' },
  'reupload': { status: 409, retry: 'never', exit: 5, text: 'Chunks must be sent again' },
  // consensus
  'not-leader': { status: 421, retry: 'leader', exit: 5, text: 'Not the leader' },
  'no-leader': { status: 503, retry: 'later', exit: 5, text: 'No leader', hint: 'A majority of the trackers must be running.' },
  'no-tracker': { status: 503, retry: 'never', exit: 5, text: 'No tracker is responding', hint: 'To check the local cluster: `offshore cluster status`. To use another cluster, set --tracker URL or OFFSHORE_TRACKER.' },
  'starting': { status: 503, retry: 'later', exit: 5, text: 'Still starting' },
  'stopping': { status: 503, retry: 'leader', exit: 5, text: 'Shutting down' },
  'overloaded': { status: 503, retry: 'later', exit: 5, text: 'Overloaded' },
  'outcome-unknown': { status: 504, retry: 'never', exit: 5, text: 'The outcome of the operation is unknown', hint: 'Check whether it took effect before you retry.' },
  'session-expired': { status: 409, retry: 'never', exit: 5, text: 'Session expired' },
  'sessions-full': { status: 503, retry: 'later', exit: 5, text: 'Too many client sessions' },
  'wrong-cluster': { status: 409, retry: 'never', exit: 1, text: 'Belongs to another cluster', hint: 'Check that all addresses belong to the same cluster.' },
  'wiped-member': { status: 409, retry: 'never', exit: 1, text: 'This tracker lost its data', hint: 'Replace it: `offshore tracker replace NAME`.' },
  'wiped-seeder': { status: 409, retry: 'never', exit: 1, text: 'This seeder lost its data', hint: 'Replace it: `offshore seeder replace NAME`.' },
  'member-removed': { status: 410, retry: 'never', exit: 1, text: 'This node was removed from the cluster', hint: 'To add it again, start it with an empty data directory. A closed cluster also requires an invitation, and a tracker requires --join.' },
  'unsafe-change': { status: 412, retry: 'never', exit: 7, text: 'This change is unsafe' },
  'log-damaged': { status: 500, retry: 'never', exit: 9, text: 'Raft log damaged', hint: 'Remove this tracker\'s data and run `offshore tracker replace NAME`.' },
  'disk-key-wrong': { status: 403, retry: 'never', exit: 6, text: 'The key does not open this disk' },
  'disk-key-missing': { status: 403, retry: 'never', exit: 6, text: 'The key of this disk is missing' },
  'disk-key-damaged': { status: 500, retry: 'never', exit: 9, text: 'The key file of this disk is damaged' },
  'state-damaged': { status: 500, retry: 'never', exit: 9, text: 'Tracker state damaged', hint: 'The other trackers have the data. Replace this one: `offshore tracker replace NAME`.' },
  'remote-unavailable': { status: 502, retry: 'later', exit: 5, text: 'The other server or disk is unavailable' },
  'remote-refused': { status: 424, retry: 'never', exit: 1, text: 'The other server refused the request' },
  'target-full': { status: 507, retry: 'never', exit: 8, text: 'The backup target is full', hint: 'Earlier backups are intact. Free some space or raise the quota, and the next round continues.' },
  'backup-damaged': { status: 422, retry: 'never', exit: 9, text: 'Backup damaged', hint: 'Nothing was changed. Use another copy of the backup.' },
  'snapshot-gone': { status: 410, retry: 'later', exit: 5, text: 'Snapshot no longer available' },
  // data
  'chunk-missing': { status: 404, retry: 'other-copy', exit: 5, text: 'Chunk not on this seeder' },
  'chunk-corrupt': { status: 500, retry: 'other-copy', exit: 9, text: 'Chunk damaged on disk' },
  'chunk-mismatch': { status: 422, retry: 'never', exit: 9, text: 'Checksum mismatch' },
  'chunk-unreachable': { status: 503, retry: 'later', exit: 5, text: 'No copy of a chunk could be read', hint: 'The seeders that store it are down. To list them: `offshore status`.' },
  'layout-changed': { status: 409, retry: 'fresh-layout', exit: 5, text: 'Layout changed' },
  'too-few-copies': { status: 503, retry: 'later', exit: 5, text: 'Too few seeders to store the data safely', hint: 'To see which seeders are up: `offshore status`.' },
  'no-seeder': { status: 503, retry: 'never', exit: 5, text: 'Cannot store files: the cluster has no seeders yet', hint: 'To add one, see `offshore join --help`, or `offshore --role=seeder --help` for an open cluster.' },
  'disk-full': { status: 507, retry: 'other-copy', exit: 8, text: 'No space left on device', hint: 'Add a seeder, or remove files: their space is reclaimed within seconds. To see how much space removed files still use: `offshore df`. To delete all history permanently: `offshore trash empty`.' },
  'store-closed': { status: 503, retry: 'other-copy', exit: 5, text: 'Store closed after a disk error', hint: 'Check the seeder\'s log.' },
  // transport and local
  'unreachable': { status: 503, retry: 'later', exit: 5, text: 'Connection failed' },
  'timeout': { status: 504, retry: 'later', exit: 5, text: 'Timed out' },
  'aborted': { status: 499, retry: 'never', exit: 130, text: 'Interrupted' },
  'bad-answer': { status: 502, retry: 'other-copy', exit: 1, text: 'Invalid response' },
  'local-io': { status: 500, retry: 'never', exit: 1, text: 'Local input/output error' },
  'superseded': { status: 410, retry: 'never', exit: 1, text: 'The cluster was recovered without this tracker' },
  'rolled-back': { status: 500, retry: 'never', exit: 1, text: 'This tracker was put back to an earlier state' },
  'already-running': { status: 409, retry: 'never', exit: 1, text: 'This node is already running at another address', hint: 'Start a copy of a machine only if the original will never run again. To add a machine, use empty directories: offshore invite machine NAME' },
  'internal': { status: 500, retry: 'never', exit: 1, text: 'Internal error' },
} as const satisfies Record<string, ErrorCode>;

export type ErrorCodeName = keyof typeof errorCodes;

export function isErrorCode(text: string): text is ErrorCodeName {
  return Object.hasOwn(errorCodes, text);
}
