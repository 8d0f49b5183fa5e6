// Every HTTP route of every role, once. Servers mount from it, clients build paths from it, docs/http-api.md is made from it.

export type Role = 'tracker' | 'seeder' | 'gateway' | 's3';

/** Kinds of callers. Root counts as an operator too, and an operator as a user. `link`: a gateway that asks for a link. `s3-user`: an S3 role that asks for a user. `metrics`: a key for that alone. */
export type Party = 'anyone' | 'user' | 'operator' | 'root' | 'link' | 's3-user' | 'metrics' | Role;

export interface Route {
  readonly roles: readonly Role[];
  /** Who may call it in a closed cluster. */
  readonly who: readonly [Party, ...Party[]];
  /** `who` holds in an open cluster too. */
  readonly always?: true;
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST';
  /** Hono pattern: `:name` is one path segment. */
  readonly pattern: string;
  /** One sentence for the documentation. */
  readonly about: string;
}

const all: readonly Role[] = ['tracker', 'seeder', 'gateway', 's3'];
const stores: readonly Role[] = ['tracker', 'seeder'];
const tracker: readonly Role[] = ['tracker'];
const seeder: readonly Role[] = ['seeder'];
const gateway: readonly Role[] = ['gateway'];

const anyone = ['anyone'] as const;
const users = ['user'] as const;
const operators = ['operator'] as const;
const root = ['root'] as const;
const trackers = ['tracker'] as const;
const files = ['user', 'link', 's3-user'] as const;
const chunks = ['user', 'link', 'seeder'] as const;

export const routes = {
  healthz: { roles: all, who: anyone, method: 'GET', pattern: '/healthz', about: 'The process answers. For probes that restart what fails: full disks and missing peers, which no restart cures, are told by the next one.' },
  readyz: { roles: all, who: anyone, method: 'GET', pattern: '/readyz', about: 'It can serve clients now: its disk takes writes, a tracker knows a leader, a seeder is registered and follows the feed, a gateway has reached a tracker.' },
  metrics: { roles: all, who: ['metrics', 'operator'], method: 'GET', pattern: '/metrics', about: 'Prometheus text format.' },
  logs: { roles: all, who: operators, method: 'GET', pattern: '/v1/logs', about: 'The last log records of this process: `level`, `scope=node|cluster`, `limit`; with `began` and `after` of the last answer only newer ones.' },
  day: { roles: all, who: operators, method: 'GET', pattern: '/v1/day', about: 'Requests, bytes, repairs and free space of this process, for each minute of the last day.' },
  version: { roles: all, who: anyone, method: 'GET', pattern: '/version', about: 'Version of the program and of the protocol.' },
  calls: { roles: stores, who: anyone, method: 'GET', pattern: '/v1/calls', about: 'Upgrade to offshore-calls/1: the same requests as frames, each authorized as by HTTP.' },

  status: { roles: stores, who: ['user', 'link', 'tracker'], method: 'GET', pattern: '/v1/status', about: 'This node, and from a tracker the cluster: leader, nodes, layout, totals.' },
  sessions: { roles: tracker, who: files, method: 'POST', pattern: '/v1/sessions', about: 'Registers a client session for exactly-once batches.' },
  closeSession: { roles: tracker, who: files, method: 'POST', pattern: '/v1/sessions/close', about: 'Forgets a client session that is no longer needed; leader only.' },
  batch: { roles: tracker, who: files, method: 'POST', pattern: '/v1/batch', about: 'Up to 1,000 operations, each with an outcome of its own; leader only.' },
  batches: { roles: tracker, who: files, method: 'POST', pattern: '/v1/batches', about: 'Several batches in one call, each with its own operation id and entry of the log. One without a result must be sent again alone; leader only.' },
  reads: { roles: tracker, who: files, method: 'POST', pattern: '/v1/reads', about: 'Several reads of `node` and `manifest` in one call, each with its own result or error. One without either must be sent again alone.' },
  checkUpload: { roles: tracker, who: files, method: 'POST', pattern: '/v1/upload-check', about: 'Whether the caller may publish a file at `path`, and how long quotas and free space allow it to be; changes nothing; leader only.' },
  node: { roles: tracker, who: files, method: 'GET', pattern: '/v1/node', about: 'One node: `path`, `follow=final-symlink|never|none`; here and in the next two `follow=none` refuses a path through a symbolic link, and `at` is an index of the log: as it was then.' },
  list: { roles: tracker, who: files, method: 'GET', pattern: '/v1/list', about: 'A page of a directory in name order, attributes included: `path`, `after`, `limit`; with `prefix` only names that begin so.' },
  find: { roles: tracker, who: ['user', 's3-user'], method: 'GET', pattern: '/v1/find', about: 'Looks through a part of a tree for what passes the tests of `question` (JSON), and says where to go on: `path`, `after`, `at`.' },
  manifest: { roles: tracker, who: files, method: 'GET', pattern: '/v1/manifest', about: 'Where the bytes of a file are: `path`, `page`, `pages`; `version` pins the version read before. With `bundled=too` a small file is named by its place in the chunk that it shares; without it its bytes are in the answer.' },
  moment: { roles: tracker, who: users, method: 'GET', pattern: '/v1/moment', about: 'Which index of the log a moment of the past is: `index`, `time` in milliseconds since 1970, or the name of a `snapshot`; without them it is now.' },
  log: { roles: tracker, who: users, method: 'GET', pattern: '/v1/log', about: 'Who changed what, newest first: `path`, `operation`, `each=operation|change`, `before=INDEX.POSITION`, `limit`.' },
  versions: { roles: tracker, who: users, method: 'GET', pattern: '/v1/versions', about: 'What a path was over time, newest first: `path`, `before`, `limit`.' },
  removed: { roles: tracker, who: users, method: 'GET', pattern: '/v1/removed', about: 'Removed files and trees that can come back, newest first: `before`, `limit`.' },
  snapshots: { roles: tracker, who: users, method: 'GET', pattern: '/v1/snapshots', about: 'Named snapshots, in order of the moments that they show.' },
  undo: { roles: tracker, who: users, method: 'GET', pattern: '/v1/undo', about: 'What taking an operation back would do now: `index` or `operation`, else the last one of the user.' },
  manifests: { roles: tracker, who: users, method: 'GET', pattern: '/v1/manifests', about: 'First manifest pages of many files at once, for whoever looks through a tree: `inos`; with `inline=too` the bytes of files that have no chunks as well.' },
  contents: { roles: tracker, who: users, method: 'GET', pattern: '/v1/contents', about: 'Files whose content id begins with `prefix` (at least 5 hex digits).' },
  watch: { roles: tracker, who: users, method: 'GET', pattern: '/v1/watch', about: 'Changes at `path` after the index `after`, or a while later that there are none; `scope=itself|below`. `pruned` names the oldest index to go on from. With `whose=others` a holder of leases may be spared its own changes.' },
  usage: { roles: tracker, who: users, method: 'GET', pattern: '/v1/usage', about: 'Bytes and inodes below `path`, from counters.' },
  retentions: { roles: tracker, who: users, method: 'GET', pattern: '/v1/retentions', about: 'What is kept of the past, and the directories that say so for themselves; with `path` those at and above it.' },
  quotas: { roles: tracker, who: users, method: 'GET', pattern: '/v1/quotas', about: 'Trees with a quota and what they use; with `path` those that bound what is there.' },
  locks: { roles: tracker, who: users, method: 'GET', pattern: '/v1/locks', about: 'Who holds which advisory lock; `path` names one.' },
  editLocks: { roles: tracker, who: users, method: 'GET', pattern: '/v1/edit-locks', about: 'The locks of WebDAV above, on and below `path`.' },
  consoleFolders: { roles: tracker, who: users, method: 'POST', pattern: '/v1/console-folders', about: 'Makes the folders for the uploads and thumbnails of the console, unless they are there; leader only.' },
  lease: { roles: tracker, who: users, method: 'GET', pattern: '/v1/lease', about: 'Whether the client that the header `offshore-holder` names still has its lease on the tree at the inode `top`: `held`, `recalled` or `gone`. Waits a while for anything but `held`.' },
  witness: { roles: tracker, who: users, method: 'POST', pattern: '/v1/journals/witness', about: 'Stores one record of a witnessed stream on this tracker alone, for the client that the header `offshore-holder` names.' },
  witnessed: { roles: tracker, who: trackers, method: 'POST', pattern: '/v1/journals/witnessed', about: 'The records that this tracker has of a stream that the leader has closed.' },
  discardJournals: { roles: tracker, who: root, method: 'POST', pattern: '/v1/journals/discard', about: 'Discards the journals of mounts that are waiting for their replay; leader only.' },
  layout: { roles: tracker, who: ['user', 'link', 's3-user', 'seeder'], method: 'GET', pattern: '/v1/layout', about: 'Layout and the stamp for writes; `known=N` answers without lists when nothing changed since version N. With `class` it also does what the next one does, for clients of 0.1.0: they name their protocol, which no web page can.' },
  openClass: { roles: tracker, who: files, method: 'POST', pattern: '/v1/layout', about: 'Gives a storage class its first lists, if it has none: `class`; leader only.' },

  feed: { roles: tracker, who: ['seeder', 'root'], method: 'GET', pattern: '/v1/feed', about: 'Liveness events for one seeder after its cursor: `seeder`, `after`; with `known`, a layout version, the answer waits up to 4 s for an event or a newer layout.' },
  live: { roles: tracker, who: ['seeder', 'root'], method: 'GET', pattern: '/v1/live', about: 'Live chunks of a partition, or of a run of them, in order: `class`, `partition`, `through`, `after`; `of` cuts finer than the class does.' },
  slices: { roles: tracker, who: ['seeder', 'root'], method: 'GET', pattern: '/v1/slices', about: 'Count and digest of the live chunks of each slice of a partition: `class`, `partition`.' },
  inventory: { roles: tracker, who: users, method: 'GET', pattern: '/v1/inventory', about: 'Who has proved to hold which partitions of a class: `class`; leader only.' },
  register: { roles: tracker, who: ['seeder'], method: 'POST', pattern: '/v1/seeders/register', about: 'A seeder makes itself known; leader only.' },
  heartbeat: { roles: tracker, who: ['seeder'], method: 'POST', pattern: '/v1/seeders/heartbeat', about: 'A seeder lives; carries space and inventory; leader only.' },
  verdicts: { roles: tracker, who: ['seeder', 'root'], method: 'POST', pattern: '/v1/verdicts', about: 'Which of these chunks are condemned now; a seeder asks before it deletes any.' },
  strays: { roles: tracker, who: ['seeder'], method: 'POST', pattern: '/v1/seeders/strays', about: 'A seeder holds chunks that no file named within the grace: the log condemns them unless one does; leader only.' },
  signOut: { roles: tracker, who: ['seeder'], method: 'POST', pattern: '/v1/seeders/sign-out', about: 'A seeder stops cleanly and will be back (`maintenance`); leader only.' },

  seeders: { roles: tracker, who: operators, method: 'GET', pattern: '/v1/seeders', about: 'Every seeder as the leader knows it: state, space, partitions, what it lacks; leader only.' },
  changeSeeder: { roles: tracker, who: operators, method: 'POST', pattern: '/v1/seeders/change', about: 'Drains, labels, excuses or removes a seeder, or says what that would mean; leader only.' },

  trackerSelf: { roles: tracker, who: ['operator', 'tracker'], method: 'GET', pattern: '/v1/tracker', about: 'What this tracker knows of itself, without asking anybody.' },
  leader: { roles: tracker, who: ['user', 'link', 's3-user', 'tracker', 'seeder', 'gateway', 's3'], method: 'GET', pattern: '/v1/leader', about: 'Who leads, as far as this tracker knows. Ends quiet mode.' },
  changeTrackers: { roles: tracker, who: root, method: 'POST', pattern: '/v1/trackers/change', about: 'Adds, removes or replaces a tracker, or says what that would mean; leader only.' },
  transferLeader: { roles: tracker, who: operators, method: 'POST', pattern: '/v1/trackers/transfer', about: 'Hands leadership over; leader only.' },
  compactLogs: { roles: tracker, who: ['operator', 'tracker'], method: 'POST', pattern: '/v1/trackers/compact', about: 'Forgets the part of the log that the state holds, on this tracker or on all.' },

  settings: { roles: tracker, who: ['user', 'gateway'], method: 'GET', pattern: '/v1/settings', about: 'Settings of the whole cluster, with what each takes.' },
  changeSetting: { roles: tracker, who: ['operator', 'gateway'], method: 'POST', pattern: '/v1/settings', about: 'Changes one setting, or says what that would mean; leader only.' },
  collection: { roles: tracker, who: operators, method: 'GET', pattern: '/v1/collection', about: 'What is kept although no present file needs it, and why; what is due is judged as of `age` and `index` if they are given; leader only.' },
  collectNow: { roles: tracker, who: root, method: 'POST', pattern: '/v1/collection', about: 'Removed files, or chunks without a file, need not wait for their time any more; leader only.' },

  makeShare: { roles: tracker, who: users, method: 'POST', pattern: '/v1/shares', about: 'Signs what a link to a gateway allows; leader only.' },
  openShare: { roles: tracker, who: ['gateway', 'user'], method: 'POST', pattern: '/v1/shares/open', about: 'What a link allows now, if it does; leader only.' },
  revokeShares: { roles: tracker, who: root, method: 'POST', pattern: '/v1/shares/revoke', about: 'Ends every link there is; leader only.' },
  links: { roles: tracker, who: users, method: 'GET', pattern: '/v1/shares', about: 'The caller\'s links in a closed cluster, for root all: `after`.' },
  removeLink: { roles: tracker, who: users, always: true, method: 'POST', pattern: '/v1/shares/remove', about: 'Ends one link; leader only.' },

  authority: { roles: tracker, who: anyone, method: 'GET', pattern: '/v1/authority', about: 'The certificate authority of the cluster\'s nodes.' },
  me: { roles: tracker, who: users, method: 'GET', pattern: '/v1/me', about: 'The caller\'s user, groups and scopes.' },
  users: { roles: tracker, who: ['user', 's3'], method: 'GET', pattern: '/v1/users', about: 'All users and groups.' },
  changeUser: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/users', about: 'Adds a user, switches one on or off, or sets the groups; leader only.' },
  keys: { roles: tracker, who: users, always: true, method: 'GET', pattern: '/v1/keys', about: 'The caller\'s keys; root may name another `user`.' },
  addKey: { roles: tracker, who: users, always: true, method: 'POST', pattern: '/v1/keys', about: 'Adds a key whose secret the client drew; leader only.' },
  removeKey: { roles: tracker, who: users, always: true, method: 'POST', pattern: '/v1/keys/remove', about: 'Ends a key, and the links that it made; leader only.' },
  noteUse: { roles: tracker, who: trackers, always: true, method: 'POST', pattern: '/v1/keys/used', about: 'A tracker saw a key or link in use, or begins a backup for a key; leader only.' },
  invitations: { roles: tracker, who: root, always: true, method: 'GET', pattern: '/v1/invitations', about: 'Invitations that are open.' },
  invite: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/invitations', about: 'Makes an invitation for one machine or person; leader only.' },
  inviteSelf: { roles: tracker, who: users, always: true, method: 'POST', pattern: '/v1/invitations/own', about: 'An invitation for the caller\'s own user, for 5 minutes; it needs a key without folders and without an end; leader only.' },
  withdraw: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/invitations/remove', about: 'Ends the invitations for a name; leader only.' },
  login: { roles: tracker, who: anyone, method: 'POST', pattern: '/v1/login', about: 'Turns an invitation into a key; over TLS, leader only.' },
  joinNode: { roles: tracker, who: anyone, method: 'POST', pattern: '/v1/nodes/join', about: 'Turns an invitation into a row on the list of nodes, for the key of the TLS connection; leader only.' },
  nodes: { roles: tracker, who: operators, method: 'GET', pattern: '/v1/nodes', about: 'The list of nodes.' },
  removeNode: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/nodes/remove', about: 'Takes a node\'s key off the list; leader only.' },
  pass: { roles: tracker, who: ['user', 'link', 's3-user', 'seeder', 'gateway', 's3'], always: true, method: 'POST', pattern: '/v1/tickets', about: 'A ticket for 15 minutes with a proof for each seeder and gateway, and the list of nodes; leader only.' },
  access: { roles: tracker, who: operators, method: 'GET', pattern: '/v1/access', about: 'Whether the cluster is closed, and which nodes have no key yet.' },
  setAccess: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/access', about: 'Closes or opens the cluster; leader only.' },
  secret: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/secret/show', about: 'The cluster\'s secret; leader only.' },
  checkSecret: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/secret/check', about: 'The owner has a copy of the secret; leader only.' },
  rotateSecret: { roles: tracker, who: root, always: true, method: 'POST', pattern: '/v1/secret/rotate', about: 'Makes the next secret; leader only.' },
  secrets: { roles: tracker, who: trackers, always: true, method: 'GET', pattern: '/v1/secrets', about: 'The secrets of this tracker, for one that is on the list of nodes.' },
  fetchSecrets: { roles: tracker, who: trackers, always: true, method: 'POST', pattern: '/v1/secrets/fetch', about: 'The leader has drawn a secret: this tracker fetches it before the log names it.' },
  deeds: { roles: tracker, who: operators, method: 'GET', pattern: '/v1/deeds', about: 'Commands of administrators, newest first: `before`.' },

  s3Ticket: { roles: tracker, who: ['s3'], always: true, method: 'POST', pattern: '/v1/s3/tickets', about: 'Checks the signature of an S3 request, and answers its user, scopes and the signing key of its day; leader only.' },
  s3Place: { roles: tracker, who: ['s3', 's3-user'], always: true, method: 'GET', pattern: '/v1/s3/place', about: 'A bucket, and what stands at one key of it: `bucket`, `key`, `version`.' },
  s3Places: { roles: tracker, who: ['s3-user'], always: true, method: 'POST', pattern: '/v1/s3/places', about: 'The places of several keys in one call, with the manifests of the objects that are to be read.' },
  s3Pages: { roles: tracker, who: ['s3-user'], always: true, method: 'POST', pattern: '/v1/s3/pages', about: 'Several pages of keys in one call.' },
  s3Keys: { roles: tracker, who: ['s3-user'], always: true, method: 'GET', pattern: '/v1/s3/keys', about: 'A page of keys in the order of S3: `bucket`, `prefix`, `delimiter`, `after`, `afterVersion`, `from`, `versions=all`, `limit`.' },

  jobs: { roles: tracker, who: operators, method: 'GET', pattern: '/v1/jobs', about: 'Long actions of administrators, ended ones included.' },
  startJob: { roles: tracker, who: operators, method: 'POST', pattern: '/v1/jobs', about: 'Starts a job, or finds the one that does the same already; leader only.' },
  steerJob: { roles: tracker, who: operators, method: 'POST', pattern: '/v1/jobs/steer', about: 'Pauses, resumes or cancels a job; leader only.' },

  beginBackup: { roles: tracker, who: root, method: 'POST', pattern: '/v1/backups', about: 'Holds the state still as of now, for a backup.' },
  backupPage: { roles: tracker, who: root, method: 'GET', pattern: '/v1/backups/:id', about: 'A page of a held state: `after`; the header `offshore-next` says what to ask for next.' },
  endBackup: { roles: tracker, who: root, method: 'POST', pattern: '/v1/backups/end', about: 'Lets a held state go.' },

  stateHash: { roles: tracker, who: ['operator', 'tracker'], method: 'GET', pattern: '/v1/state-hash', about: 'What this tracker\'s state hashed to after its newest entries.' },

  identity: { roles: tracker, who: trackers, method: 'GET', pattern: '/raft/v1/identity', about: 'Name, incarnation, cluster id and founding entry; used at bootstrap.' },
  snapshot: { roles: tracker, who: trackers, method: 'GET', pattern: '/raft/v1/snapshot/:id', about: 'A page of a pinned state: `after`.' },
  stream: { roles: tracker, who: trackers, method: 'GET', pattern: '/raft/v1/stream', about: 'Upgrade to offshore-raft/1: frames between trackers.' },

  putChunk: { roles: seeder, who: [...chunks, 'tracker'], method: 'PUT', pattern: '/v1/chunks/:class/:chunk', about: 'Stores one chunk and relays it, or its shards, to the other seeders of its partition; `shard` names the one that a coordinator relays.' },
  getChunk: { roles: seeder, who: chunks, method: 'GET', pattern: '/v1/chunks/:class/:chunk', about: 'Bytes of a chunk, or of a shard with its seal: `shard=N`, else whichever is here; one `Range` is served.' },
  headChunk: { roles: seeder, who: chunks, method: 'HEAD', pattern: '/v1/chunks/:class/:chunk', about: 'Length and block checksums of a chunk.' },
  touch: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/touch', about: 'Which of these chunks are held durably; renews their stamps.' },
  abandon: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/abandon', about: 'An upload failed: the seeder reports the chunks that only this caller sent, and the log condemns them unless a file names them.' },
  held: { roles: seeder, who: ['seeder', 'root'], method: 'GET', pattern: '/v1/chunks/held', about: 'What is held of a class in order of id, live or not: `class`, `after`, `through`; `verify=bytes` reads it and compares every byte.' },
  findHeld: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/find', about: 'What is held of the chunks named, and when it was verified.' },
  doubt: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/doubt', about: 'A reader got wrong bytes of a chunk, or none: the seeder reads its own copy again and decides itself.' },
  wake: { roles: seeder, who: trackers, method: 'POST', pattern: '/v1/wake', about: 'There is a new leader: the seeder stops waiting for the response to its last heartbeat.' },
  convertChunk: { roles: seeder, who: trackers, method: 'POST', pattern: '/v1/chunks/convert', about: 'Stores a chunk of one class in another one too; answers once every place of its list has it and read it back.' },
  readChunks: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/read', about: 'Many small chunks in one pack: those of the named ones that are held, as far as a pack has room.' },
  readRanges: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/ranges', about: 'Small ranges of several chunks as one body, for a reader that verifies them itself; zeros for those that are not held.' },
  readPages: { roles: seeder, who: chunks, method: 'GET', pattern: '/v1/chunks/pages', about: 'Upgrade to offshore-pages/1: frames with up to 64 KiB of a copy each, for random reads.' },
  relays: { roles: seeder, who: ['seeder'], method: 'GET', pattern: '/v1/relays', about: 'Upgrade to offshore-relay/1, for a seeder that was invited: frames with the chunks that are relayed to it.' },
  readParts: { roles: seeder, who: trackers, method: 'POST', pattern: '/v1/chunks/parts', about: 'Parts of chunks as one body, from whichever seeders hold them; whoever reads them compares them with what they should be.' },
  bundle: { roles: seeder, who: trackers, method: 'POST', pattern: '/v1/chunks/bundle', about: 'Makes a chunk of parts of others and stores it, in their class or another one.' },
  pack: { roles: seeder, who: chunks, method: 'POST', pattern: '/v1/chunks/pack', about: 'Stores many small chunks with one fsync and relays them.' },

  shared: { roles: gateway, who: anyone, method: 'GET', pattern: '/shared/:token/*', about: 'A file, or a list of a directory, by a link; ranges and conditions are served. HEAD too. A browser gets a form by a link for uploads.' },
  sharedUpload: { roles: gateway, who: anyone, method: 'PUT', pattern: '/shared/:token/*', about: 'Stores the body as a file, by a link that allows it; a broken one leaves nothing, and a part of a file (`Content-Range`) is refused.' },
  sharedForm: { roles: gateway, who: anyone, method: 'POST', pattern: '/shared/:token/*', about: 'Stores the files of that form (`multipart/form-data`) and says of each whether it is stored. Pages of other sites are refused.' },
} as const satisfies Record<string, Route>;

export type RouteName = keyof typeof routes;

/** Which route a request is for; undefined for none. */
export function routeOf(method: string, path: string): RouteName | undefined {
  const segments = (path.split('?')[0] ?? '').split('/');
  const isMatch = ({ pattern }: Route): boolean => {
    const wanted = pattern.split('/');
    return wanted.length === segments.length && wanted.every((segment, at) => segment.startsWith(':') || segment === segments[at]);
  };
  return (Object.keys(routes) as RouteName[]).find((name) => routes[name].method === method && isMatch(routes[name]));
}

/** Path of a route with its `:names` filled in and a query added; values are encoded here and nowhere else. */
export function pathTo(name: RouteName, params: Readonly<Record<string, string>> = {}, query: Readonly<Record<string, string | number | undefined>> = {}): string {
  const { pattern } = routes[name];
  let path = pattern.includes(':') ? pattern.replace(/:([a-z]+)/g, (_, key: string) => encodeURIComponent(params[key] ?? '')) : pattern;
  let separator = '?';
  for (const key of Object.keys(query)) {
    if (query[key] === undefined) continue;
    path += `${separator}${encodeURIComponent(key)}=${encodeURIComponent(query[key])}`;
    separator = '&';
  }
  return path;
}
