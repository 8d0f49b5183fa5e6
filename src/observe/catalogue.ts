// Every log event with its fields, and every metric with its labels: the only names that logs, dashboards and docs may use.
// Add rows; renaming one breaks somebody's alert.

interface EventRow {
  readonly fields: readonly string[];
  /** When it is written, in one sentence. */
  readonly about: string;
  /** It belongs into the story of the cluster, which `events` tells. */
  readonly concerns?: 'cluster';
}

/** Fields of `errorFields`, for events that report a failure. */
const failure = ['error', 'code', 'stack'] as const;

export const events = {
  // access
  'access.refused': { fields: ['route', 'address', 'user', 'code'], about: 'A request was refused for its credential or its rights. At most ten a second are written.' },
  'access.login': { fields: ['user', 'key', 'address'], about: 'A user logged in with an invitation.', concerns: 'cluster' },
  'access.joined': { fields: ['role', 'name', 'address'], about: 'A node came onto the list of nodes.', concerns: 'cluster' },
  'access.open': { fields: ['hint'], about: 'This tracker has no secret, so every machine that reaches it may do anything.' },
  'access.not-saved': { fields: [...failure], about: 'A node could not write its list of nodes, its certificate or a secret; it goes on with them in memory.' },
  'gateway.certificate-unread': { fields: [...failure], about: 'The files of --certificate changed and cannot be used; the gateway keeps the certificate that it has.' },
  // process
  'process.started': { fields: ['roles', 'version', 'revision', 'pid'], about: 'The process has read its options.', concerns: 'cluster' },
  'process.stopping': { fields: ['signal', 'reason'], about: 'A signal or a failed role asked it to stop.', concerns: 'cluster' },
  'process.stopped': { fields: ['ms'], about: 'Everything was stopped; the process ends.' },
  'process.stop-failed': { fields: ['resource', ...failure], about: 'A resource did not stop cleanly.' },
  'option.ignored': { fields: ['option', 'reason'], about: 'An environment variable starts with `OFFSHORE_`, but is not an option.' },
  'role.listening': { fields: ['role', 'url'], about: 'A role answers on its port.' },
  'role.ready': { fields: ['role', 'ms'], about: 'A role can serve clients.' },
  'role.failed': { fields: ['role', ...failure, 'hint'], about: 'A role cannot go on; its process stops.', concerns: 'cluster' },
  'role.stopped': { fields: ['role'], about: 'A role drained and released what it owned.' },
  'bug': { fields: [...failure], about: 'An assertion failed; the process stops before it damages data.', concerns: 'cluster' },
  // requests
  'request.failed': { fields: ['method', 'path', ...failure], about: 'A handler threw what no code of the table stands for.' },
  'share.failed': { fields: [...failure], about: 'A gateway could not do what a link allows. The link is a secret and not named.' },
  // consensus
  'raft.role-changed': { fields: ['group', 'role', 'term', 'leader', 'index'], about: 'This tracker became follower, candidate or leader.', concerns: 'cluster' },
  'raft.membership-changed': { fields: ['group', 'index', 'voters', 'learners'], about: 'A membership entry was applied.', concerns: 'cluster' },
  'raft.snapshot-offered': { fields: ['to', 'index'], about: 'A follower too far behind the log was told to fetch a state.' },
  'raft.snapshot-receiving': { fields: ['from', 'index', 'entries'], about: 'This tracker fetches a state because it is too far behind; it has these entries already.' },
  'raft.snapshot-installed': { fields: ['from', 'index', 'bytes', 'ms'], about: 'This tracker replaced its state by a fetched one.', concerns: 'cluster' },
  'raft.snapshot-failed': { fields: ['from', 'to', 'index', ...failure], about: 'Fetching a state failed; it is tried again.' },
  'raft.log-truncated': { fields: ['first', 'last', 'bytes'], about: 'Entries that every tracker has were dropped.' },
  'raft.disk-slow': { fields: ['ms', 'entries'], about: 'A synced append took longer than an election time-out allows.' },
  'raft.disk-floor': { fields: ['floor'], about: 'Free space crossed a floor: low refuses ordinary writes, critical takes no appends.', concerns: 'cluster' },
  'raft.waiting-for-trackers': { fields: ['missing'], about: 'Bootstrap waits until all founding trackers answered.' },
  'raft.failed': { fields: ['group', ...failure], about: 'The Raft loop cannot go on.', concerns: 'cluster' },
  'peer.connected': { fields: ['peer', 'lane'], about: 'A stream to another tracker is open.' },
  'peer.disconnected': { fields: ['peer', 'lane', ...failure], about: 'A stream to another tracker ended; it is opened again.' },
  // state
  'state.differs': { fields: ['range', 'index', 'with'], about: 'This tracker\'s state differs from the majority\'s.', concerns: 'cluster' },
  // seeders as a leader sees them
  'seeder.registered': { fields: ['seeder', 'name', 'url', 'zone', 'index'], about: 'A seeder joined or came back.', concerns: 'cluster' },
  'seeder.state-changed': { fields: ['seeder', 'name', 'state', 'silentMs'], about: 'Silence or a heartbeat changed what the leader thinks of a seeder.', concerns: 'cluster' },
  'state.collected': { fields: ['uploads', 'changes', 'trees', 'versions', 'kept', 'condemned', 'forgotten', 'index'], about: 'What nobody needs any more went by itself: uploads that ended, history and removed trees past their time, bytes of versions that are too many, what dropped snapshots kept, chunks without a file.' },
  'journal.replayed': { fields: ['path', 'user'], about: 'A mount stopped before it had committed the changes that it had synced in this directory. The leader has committed them.' },
  'journal.skipped': { fields: ['path', 'user', 'reason'], about: 'A change in the journal of a mount is invalid or not allowed, and was not replayed.' },
  'files.bundled': { fields: ['files'], about: 'Small files moved into a chunk that they share: out of one that lost files, or out of chunks of their own.' },
  'state.thinned': { fields: ['versions', 'index'], about: 'Versions that programs made within moments lost their bytes: of older ones fewer are kept (`history-thinning`).' },
  'state.gave-way': { fields: ['bytes', 'needed', 'index'], about: 'Seeders ran short of space, so the oldest removed files and replaced versions went before their time.', concerns: 'cluster' },
  'seeders.silent-together': { fields: ['silent', 'of', 'zone', 'waitMs'], about: 'Many seeders, or all of a zone, fell silent at once, as when a network fails: nobody is declared down and nothing is repaired for this long.', concerns: 'cluster' },
  'layout.changed': { fields: ['storageClass', 'version', 'moves', 'partitions'], about: 'A new layout was committed.', concerns: 'cluster' },
  'layout.split': { fields: ['storageClass', 'version', 'partitions'], about: 'A class got twice as many partitions, because seeders had too few each to be balanced.', concerns: 'cluster' },
  // seeders as they see themselves
  'seeder.refused': { fields: ['name', ...failure, 'hint'], about: 'This seeder has an empty disk, and its name belongs to another one; it asks again until an administrator lets it replace that.' },
  'store.opened': { fields: ['chunks', 'bytes', 'replayed', 'lost', 'ms'], about: 'Segments and index were read and agree.' },
  'store.index-rebuilt': { fields: ['chunks', 'ms'], about: 'The index was made again from the segments.' },
  'store.closed': { fields: ['freeBytes'], about: 'A write or fsync failed; the store takes no more writes.', concerns: 'cluster' },
  'store.full': { fields: ['freeBytes'], about: 'Free space is under the floor; puts are refused.', concerns: 'cluster' },
  'store.space-back': { fields: ['freeBytes'], about: 'Puts are taken again.', concerns: 'cluster' },
  'chunk.corrupt': { fields: ['chunk', 'segment', 'offset', 'block'], about: 'A chunk was read and does not match its checksum; it counts as missing now.', concerns: 'cluster' },
  'store.records-damaged': { fields: ['records'], about: 'Records around chunks did not match their checksums; what is needed of their segments is written again.' },
  'scrub.finished': { fields: ['job', 'chunks', 'damaged'], about: 'Everything that this seeder holds was read once; without a job at the steady pace.', concerns: 'cluster' },
  'chunk.wrong-bytes': { fields: ['chunk', 'seeder'], about: 'A client got bytes that do not match the chunk id and reads another copy.' },
  'chunk.fetched': { fields: ['chunk', 'from', 'bytes', 'ms'], about: 'A live chunk this seeder lacked was fetched.' },
  'chunk.fetch-failed': { fields: ['chunk', ...failure], about: 'No other seeder could give a live chunk; it is tried again.' },
  'chunks.released': { fields: ['partition', 'chunks', 'kept', 'index'], about: 'Chunks of a settled partition that is kept elsewhere now were put into quarantine.' },
  'chunks.collected': { fields: ['chunks', 'kept', 'from', 'index'], about: 'Condemned chunks were put into quarantine; the log condemned them at indexes in this range.' },
  'chunks.stray': { fields: ['chunks', 'index'], about: 'Chunks that no file names, stamped before that index, were reported to the trackers.' },
  'inventory.differed': { fields: ['storageClass', 'partition', 'slices'], about: 'What this seeder holds contradicted the state although it followed the feed; it listed these slices again.' },
  'relay.failed': { fields: ['seeder', 'chunks', ...failure], about: 'A coordinator could not store a copy on another seeder.' },
  'relay.broken': { fields: ['seeder', 'reason'], about: 'Frames of a coordinator made no sense or stopped in the middle; it relays by HTTP until there is a new connection.' },
  'tracker.unreachable': { fields: ['url', ...failure], about: 'A duty could not ask any tracker; it is tried again.' },
  'duty.failed': { fields: ['duty', ...failure], about: 'One round of a background duty failed; the next one follows.' },
} as const satisfies Record<string, EventRow>;

export type EventName = keyof typeof events;

export interface MetricRow {
  readonly kind: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
  readonly help: string;
  readonly buckets?: readonly number[];
  /** The role that measures it; absent: every role does. */
  readonly role?: 'tracker' | 'seeder';
}

const seconds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10] as const;
const counts = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024] as const;

export const metricRows = {
  offshore_requests_total: { kind: 'counter', labels: ['route', 'status'], help: 'Requests answered.' },
  offshore_request_seconds: { kind: 'histogram', labels: ['route'], help: 'Time from the request head to the end of the answer.', buckets: seconds },
  offshore_body_bytes_total: { kind: 'counter', labels: ['direction'], help: 'Bytes of request bodies (in) and of answers (out).' },
  offshore_request_body_bytes_in_flight: { kind: 'gauge', labels: [], help: 'Request bodies being read or worked on.' },
  offshore_ready: { kind: 'gauge', labels: ['role'], help: '1 when the role can serve clients.' },

  offshore_raft_term: { kind: 'gauge', role: 'tracker', labels: [], help: 'Current term.' },
  offshore_raft_leader: { kind: 'gauge', role: 'tracker', labels: [], help: '1 on the leader.' },
  offshore_raft_quiet: { kind: 'gauge', role: 'tracker', labels: [], help: '1 in quiet mode, while nothing is written.' },
  offshore_raft_commit_index: { kind: 'gauge', role: 'tracker', labels: [], help: 'Highest committed entry known.' },
  offshore_raft_applied_index: { kind: 'gauge', role: 'tracker', labels: [], help: 'Highest applied entry.' },
  offshore_raft_append_seconds: { kind: 'histogram', role: 'tracker', labels: [], help: 'Time of one synced append to the log.', buckets: seconds },
  offshore_raft_append_entries: { kind: 'histogram', role: 'tracker', labels: [], help: 'Entries in one synced append.', buckets: counts },
  offshore_raft_elections_total: { kind: 'counter', role: 'tracker', labels: [], help: 'Elections started here.' },
  offshore_apply_seconds: { kind: 'histogram', role: 'tracker', labels: [], help: 'Time to apply one entry.', buckets: seconds },

  offshore_store_chunks: { kind: 'gauge', role: 'seeder', labels: [], help: 'Chunks held.' },
  offshore_store_chunk_bytes: { kind: 'gauge', role: 'seeder', labels: [], help: 'Bytes of chunks held.' },
  offshore_store_free_bytes: { kind: 'gauge', role: 'seeder', labels: [], help: 'Bytes the disk has free for this process.' },
  offshore_chunks_wanted: { kind: 'gauge', role: 'seeder', labels: [], help: 'Live chunks that are missing here and will be fetched.' },
  offshore_chunks_scrubbed_total: { kind: 'counter', role: 'seeder', labels: [], help: 'Chunks read to see whether they are what they were.' },
  offshore_chunks_damaged_total: { kind: 'counter', role: 'seeder', labels: [], help: 'Chunks, or records around them, that scrubbing found damaged.' },
  offshore_chunks_repaired_total: { kind: 'counter', role: 'seeder', labels: [], help: 'Live chunks fetched because they were missing here.' },
} as const satisfies Record<string, MetricRow>;

export type MetricName = keyof typeof metricRows;
