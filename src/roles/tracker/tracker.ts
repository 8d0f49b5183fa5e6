// One tracker, whole, on the ports it is given: its seat in the Raft group, its routes, and what it does when it leads. It opens no
// socket and asks no clock of its own, so that the simulator runs the same tracker as `run-tracker.ts`.

import type { Hono } from 'hono';
import { onAbort, toAbortError } from '../../async/abort.ts';
import { limits } from '../../base/limits.ts';
import type { TrackerOptions } from '../../config/core/role-options.ts';
import type { Sha256 } from '../../model/chunk.ts';
import { healthy, unhealthy, type Health } from '../../observe/health.ts';
import type { RaftDeps, RaftOptions } from '../../raft/driver/raft-options.ts';
import { RaftNode } from '../../raft/driver/raft-node.ts';
import type { ConfigSetting } from '../../storage/meta/core/command.ts';
import { MetaFolders } from '../../storage/meta/folders.ts';
import { createApi } from '../http/api.ts';
import { mountNodeRoutes } from '../http/node-routes.ts';
import type { RoleDeps } from '../role.ts';
import { mountBackupApi } from './api/backups.ts';
import { mountBatchApi } from './api/batch.ts';
import { mountCollectionApi } from './api/collection.ts';
import { mountDeletionApi } from './api/deletions.ts';
import { mountFeedApi } from './api/feed.ts';
import { mountFindApi } from './api/find.ts';
import { mountHistoryApi } from './api/history.ts';
import { mountJobApi } from './api/jobs.ts';
import { mountInventoryApi } from './api/inventory.ts';
import { mountLayoutApi } from './api/layout.ts';
import { mountLeaseApi } from './api/lease.ts';
import { mountNamespaceApi } from './api/namespace.ts';
import { mountReadsApi } from './api/reads.ts';
import { mountRaftApi } from './api/raft.ts';
import { mountSeederAdminApi } from './api/seeder-admin.ts';
import { mountSeederApi } from './api/seeders.ts';
import { mountSettingsApi } from './api/settings.ts';
import { mountStatusApi } from './api/status.ts';
import { mountTrackerApi } from './api/trackers.ts';
import { mountUploadCheckApi } from './api/upload-check.ts';
import { mountWatchApi } from './api/watch.ts';
import { measureBackups } from './backup/target-api.ts';
import { Bundler } from './duties/bundle.ts';
import { Collector } from './duties/collect.ts';
import { JobConverter } from './duties/convert.ts';
import { UsageCounter } from './duties/count-usage.ts';
import { Doubter } from './duties/doubt.ts';
import { Drainer } from './duties/drain.ts';
import { runDuty, type Duty } from './duties/duty.ts';
import { Expiry } from './duties/expire.ts';
import { Founder } from './duties/found.ts';
import { Liveness } from './duties/liveness.ts';
import { SpaceReclaimer } from './duties/reclaim-space.ts';
import { Rebalancer, type RebalancerTuning } from './duties/rebalance.ts';
import { ScrubJobs } from './duties/scrub-jobs.ts';
import { SeederWaker } from './duties/wake-seeders.ts';
import { Settler } from './duties/settle.ts';
import { Thinner } from './duties/thin.ts';
import { WakeUps, type WakeUpsDeps } from './duties/wake-ups.ts';
import { Backups } from './backups.ts';
import { BundledFileReader } from './bundled-file-reader.ts';
import { ChangeRate } from './change-rate.ts';
import { withCure } from './cure.ts';
import { createTrackerDomain } from './domain/tracker-domain.ts';
import { mountEncryptionApi } from './encryption/encryption-api.ts';
import { EncryptionDuty } from './encryption/encryption-duty.ts';
import { mountLockApi } from './encryption/lock-api.ts';
import { TrackerEncryption } from './encryption/tracker-encryption.ts';
import { TrackerLock, otherTrackersOf } from './encryption/tracker-lock.ts';
import { measureWebhooks } from './events/event-api.ts';
import { EventQueuer } from './events/event-queuer.ts';
import { HealthMemo } from './health-memo.ts';
import { mountJournalApi } from './journal/journal-api.ts';
import { Replayer } from './journal/replayer.ts';
import { StreamRecovery } from './journal/stream-recovery.ts';
import { Witness } from './journal/witness.ts';
import { LayoutMemo } from './layout-memo.ts';
import { requestSeatUntilVoter, mountSeatApi } from './machines/seats.ts';
import { Proposer } from './proposer.ts';
import { raftObserver } from './raft-observer.ts';
import { openBackup } from './restored-state.ts';
import { Roster } from './roster.ts';
import { keepComparing } from './state-comparison.ts';
import { StrayWatch } from './stray-watch.ts';
import { metaMachine, type TrackerRaft } from './tracker-raft.ts';
import { TreeRecalls } from './tree-recalls.ts';
import { createTrackerAccess } from './access/tracker-access.ts';
import type { TrackerIdentity } from './access/tracker-identity.ts';
import type { Gate } from '../http/gate.ts';
import { BucketSweeper } from './s3/bucket-sweeper.ts';
import { ConsoleDirectories } from './duties/console-directories.ts';
import { answerJson, mount, readJson } from '../http/exchange.ts';
import { empty } from '../../protocol/schema/values.ts';
import { diskKeysOf } from './encryption/key-shares.ts';
import { mountMachineChanges } from './machines/machine-changes.ts';
import { mountMachineInvitations } from './machines/machine-invitations.ts';
import { mustLead } from './must-lead.ts';
import { NameCopies } from './recovery/name-copies.ts';
import { repairLog } from './recovery/repair-log.ts';
import { Supersession, mountSupersessionApi } from './recovery/supersession.ts';
import { SeederChanges } from './seeder-changes.ts';
import { peerClocks, ClockDuty, mountClockApi } from './time/clock-duty.ts';
import { TrackerStores } from './logged/tracker-stores.ts';
import { BodyEraser } from './logged/body-eraser.ts';
import { BodyMover } from './logged/body-mover.ts';
import { mustSuitStandby, standbyDuties } from './standby-rules.ts';
import { restoringFact } from '../../storage/meta/core/backup/records.ts';
import { takesBodies } from './logged/takes-bodies.ts';

/** What only a process or a simulated one can give. */
export type TrackerPorts = Pick<RaftDeps<unknown>, 'files' | 'openKv' | 'drawIncarnation' | 'defer' | 'dial'> & {
  readonly sha256: Sha256;
  /** 64 hex digits that nobody can guess. */
  readonly drawSecret: () => string;
  readonly onQuiet?: (isQuiet: boolean) => void;
  /** Absent for a tracker without a secret. */
  readonly identity?: TrackerIdentity | undefined;
  /** It comes with the identity, and must be unlocked. */
  readonly lock?: TrackerLock | undefined;
  /** Whether the stores are LevelDB's files, whose intact parts can be read. */
  readonly canSalvage?: boolean;
};

/** Where Raft's timing, or what a cluster begins with, differs from production's. */
export type TrackerTuning = Pick<RaftOptions, 'timing' | 'logTail' | 'whenWiped'> & {
  readonly layout?: RebalancerTuning;
  readonly prewrittenBytes?: number;
  readonly settings?: readonly ConfigSetting[];
  /** True when a duty is not to hear of what happened just now. */
  readonly losesWakeUp?: () => boolean;
};

export interface Tracker {
  readonly raft: TrackerRaft;
  /** Serves every route of a tracker. */
  readonly app: Hono;
  readonly gate: Gate;
  /** Resolves with the reason when the process must end. */
  readonly failed: Promise<Error>;
  /** Takes the seat, then does the duties until `signal`. Failures go to `failed`. */
  run(signal: AbortSignal): RunningTracker;
}

export interface RunningTracker {
  /** It has its place in the cluster; rejects when it gets none. */
  readonly started: Promise<void>;
  /** The duties are over. */
  readonly ended: Promise<void>;
}

export async function openTracker(options: Pick<TrackerOptions, 'id' | 'advertise' | 'peers' | 'data' | 'restore' | 'restoredKeys' | 'restoredSeeders' | 'chunks' | 'requestsSeat' | 'expectedSeeders' | 'found' | 'nameCopyDirectories' | 'isStandby'> & TrackerTuning, ports: RoleDeps & TrackerPorts): Promise<Tracker> {
  const { clock, log, metrics, identity, lock } = ports;
  const stores = new TrackerStores({ data: options.data, prewrittenBytes: options.prewrittenBytes ?? limits.prewrittenBytes }, ports);
  const encryption = identity && lock && new TrackerEncryption(options, { ...ports, openKv: stores.open, identity, lock });
  const deps = { ...ports, openKv: encryption?.stores.open ?? stores.open };
  let diskReady = Promise.resolve();
  let fail: (error: Error) => void = () => undefined;
  const failed = new Promise<Error>((resolve) => {
    fail = resolve;
  });
  const supersession = new Supersession({ ...options, peers: () => [...peerUrlsOf(options, identity), ...raft.status().members.map(({ url }) => url)].filter((url) => url !== options.advertise) }, deps);
  const failAs = (error: unknown): void => void supersession.explain(toError(error)).then((explained) => fail(withCure(explained, options)), fail);

  const states = new MetaFolders({ parent: `${options.data}/states`, group: 1, cacheBytes: limits.stateCacheBytes }, { open: deps.openKv, io: deps.files, sha256: deps.sha256, clock });
  const backup = options.restore === undefined ? {} : { backup: await openBackup({ path: options.restore, data: options.data, keys: options.restoredKeys ?? 'all', seeders: options.restoredSeeders }, { ...deps, states }) };
  const observe = raftObserver(log, metrics);
  const changeRate = new ChangeRate(clock);
  const wakeUps = new WakeUps({ clock, state: () => stateOf(raft), ...(options.losesWakeUp === undefined ? {} : { isMissed: options.losesWakeUp }) });
  const raft: TrackerRaft = await RaftNode.open({ ...options, ...backup, name: options.id, url: options.advertise, initial: options.peers, folder: options.data, isListed: identity?.node.hasListedName === true }, {
    ...deps, sha256: (bytes) => deps.sha256([bytes]), states,
    registered: (incarnation) => deps.identity?.node.list.trust.nodes.findLast((node) => node.role === 'tracker' && node.incarnation === incarnation),
    mayBeQuiet: () => raft.isRunning && metaMachine(raft).level() >= 5,
    repairLog: async () => ports.canSalvage === true && repairLog(options.data, { ...deps, states, diskKeys: lock?.keys === undefined ? [] : diskKeysOf(lock.keys) }),
    aroundChange: (propose, signal) => recovery.withAllInLog(propose, signal),
    observe: (event) => {
      observe(event);
      if (event.kind === 'quiet-changed') {
        roster.holds.releaseAll();
        deps.onQuiet?.(event.isQuiet);
      }
      if (event.kind === 'group-applied' || event.kind === 'snapshot-installed') {
        if (stores.level < 6 && raft.isRunning) stores.level = metaMachine(raft).level();
        if (raft.isRunning) changeRate.record(metaMachine(raft).stats().operations);
        access.credentialManager.refresh();
        witness.dropEnded();
      }
      if (event.kind === 'group-applied' || event.kind === 'role-changed') wakeUps.recheck();
    },
  });
  await supersession.mustNotHaveStopped();
  raft.failed.then(failAs, () => undefined);

  const roster = new Roster({ clock, tell: (news) => wakeUps.notify(news) });
  const proposer = new Proposer({ raft, clock, mustAllow: options.isStandby && mustSuitStandby, peerClocks: (signal) => peerClocks({ ...deps, raft }, signal) });
  const witness = new Witness(options, { ...deps, raft, fail: failAs });
  const recovery: StreamRecovery = new StreamRecovery({ ...deps, raft, proposer, witness });
  const recalls = new TreeRecalls({ raft, proposer, wakeUps, clock });
  const access = createTrackerAccess(options, { ...deps, raft, proposer, recalls, identity, diskReady: () => diskReady, fail });
  const { gate, credentialManager, secretManager } = access;
  const nameCopies = options.nameCopyDirectories && new NameCopies(options.nameCopyDirectories, { ...deps, raft, secretManager });
  const layouts = new LayoutMemo();
  const strays = new StrayWatch({ proposer, isComplete: () => options.isStandby === true && metaMachine(raft).rows.get(restoringFact, 'only') === undefined });
  const rebalancer = new Rebalancer({ raft, proposer, layouts, roster, clock, log }, options.layout, options.expectedSeeders);
  const roomMaker = new SpaceReclaimer({ raft, proposer, roster, clock, log });
  const bundler = new Bundler({ ...deps, raft, proposer, layouts, roster, reclaimer: roomMaker });
  const consoleFolders = new ConsoleDirectories({ ...deps, raft, proposer, recalls });
  const replayer = new Replayer({ ...deps, raft, proposer, layouts, rebalancer, roster, recovery, onBug: fail });
  const eraser = new BodyEraser(options, { ...deps, raft, stores, wakeUps });
  const encryptionDeps = { raft, proposer, roster, secretManager, encryption, send: deps.send, clock };
  const domain = createTrackerDomain({ ...deps, raft, proposer, identity, secretManager, wakeUps });
  const duties: readonly Duty[] = [
    new Founder({ raft, proposer, send: deps.send, clock }, options.settings), new Liveness({ raft, proposer, roster, clock, log }), new SeederWaker({ ...deps, raft, roster }), rebalancer, new Settler({ raft, proposer, roster, layouts }), new Doubter({ raft, roster, layouts }), new Expiry({ raft, proposer }),
    new Drainer({ raft, proposer, layouts, roster }), new ScrubJobs({ raft, proposer, roster }), new Collector({ raft, proposer, strays, clock, log }), new Thinner({ raft, proposer, clock, log }), roomMaker,
    new JobConverter({ ...deps, raft, proposer, layouts, rebalancer }), bundler, secretManager, new BucketSweeper({ ...deps, raft, proposer, recalls }), consoleFolders, replayer, new UsageCounter({ raft, proposer }),
    new EventQueuer({ raft, proposer, backlogs: access.eventSender.backlogs }),
    access.eventSender, new EncryptionDuty(encryptionDeps), new ClockDuty({ ...deps, raft, proposer }), new BodyMover({ ...deps, raft, proposer, layouts, rebalancer, roster }),
    ...domain.duties,
  ].filter(({ name }) => !options.isStandby || standbyDuties.includes(name));

  const app = createApi({ log, clock, metrics, cluster: () => raft.cluster, gate, onBug: fail });
  mountNodeRoutes(app, {
    name: options.id, role: 'tracker', program: deps.program, metrics, logs: deps.logs, clock, measure: () => measure(raft, deps),
    live: [{ name: 'raft', check: () => raftHealth(raft) }], ready: [{ name: 'leader', check: () => leaderHealth(raft) }, ...(deps.identity === undefined ? [] : [{ name: 'keys', check: () => credentialManager.health() }])],
  });
  access.mount(app);
  domain.mount(app);
  mountEncryptionApi(app, encryptionDeps);
  mountLockApi(app, { identity, lock });
  mountRaftApi(app, { raft });
  mountSupersessionApi(app, raft, supersession);
  mountNamespaceApi(app, { raft, recalls, bundled: new BundledFileReader({ ...deps, raft, layouts }) });
  mountReadsApi(app, { recalls });
  mountFindApi(app, { raft, recalls, clock });
  mountWatchApi(app, { raft, clock });
  mountHistoryApi(app, { raft, recalls });
  mountBatchApi(app, { raft, proposer, recalls, clock, canStore: () => roster.canStore(), takesBodies: takesBodies(raft, roster), onKeyless: (address) => gate.noteKeyless(address) });
  mount(app, 'consoleFolders', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    mustLead(raft);
    await consoleFolders.create(signal);
    return answerJson(c, {});
  });
  mountUploadCheckApi(app, { raft, recalls, roster });
  mountLeaseApi(app, { raft, wakeUps, clock });
  mountJournalApi(app, { raft, proposer, replayer, witness });
  mountLayoutApi(app, { raft, rebalancer, layouts });
  mountJobApi(app, { raft, proposer });
  mountFeedApi(app, { raft, clock });
  mountSeederApi(app, { raft, proposer, roster, strays });
  mountDeletionApi(app, { raft, proposer, strays });
  mountCollectionApi(app, { ...deps, raft, proposer, roster, bundler, eraser });
  mountSettingsApi(app, { raft, proposer, send: deps.send, clock });
  const seederChanges = new SeederChanges({ raft, proposer, roster, layouts, clock });
  mountSeederAdminApi(app, { raft, proposer, roster, layouts, clock }, seederChanges);
  const machineDeps = { ...deps, raft, proposer, roster, layouts, secretManager, seederChanges };
  for (const mountApi of [mountMachineInvitations, mountSeatApi, mountMachineChanges, mountClockApi]) mountApi(app, machineDeps);
  mountInventoryApi(app, { raft, roster, layouts });
  mountStatusApi(app, { raft, proposer, changeRate, nameCopies, startingSeeders: deps.startingSeeders, roster, layouts, encryption, domain, health: new HealthMemo({ clock }), send: deps.send, clock });
  mountTrackerApi(app, { raft, proposer, nameCopies, startingSeeders: deps.startingSeeders, eraser, encryption, custodian: secretManager, secrets: deps.identity?.secrets, send: deps.send, clock });
  const backups = new Backups({ raft, recovery, secretManager, clock });
  mountBackupApi(app, backups, (by, signal) => credentialManager.auditBackup(by, signal));

  return {
    raft, app, gate, failed,
    run: (signal) => {
      if (encryption !== undefined) diskReady = encryption.prepare(signal);
      // A newcomer needs its row before the cluster lets it in.
      const kept = credentialManager.run(signal).catch(failAs);
      if (options.requestsSeat) requestSeatUntilVoter({ raft, clock, identity: deps.identity, trackers: access.trackers }, signal).catch(failAs);
      const started = diskReady.then(() => (signal.aborted ? Promise.reject(toAbortError(signal)) : raft.start(signal))).then(() => nameCopies?.verify());
      started.catch((error: unknown) => {
        if (!signal.aborted) failAs(error);
      });
      domain.stopOn(signal);
      const dutyDeps = { leadership: () => raft.leadership(), wakeUps, clock, log };
      const ended = started.then(async () => {
        credentialManager.refresh();
        await Promise.all([kept, witness.open(), eraser.run(signal), nameCopies?.run(signal), encryption?.run(raft, signal), ...duties.map((duty) => runDuty(duty, dutyDeps, signal)), keepComparing({ raft, send: deps.send, clock, log, onWrong: fail }, signal)]);
        await witness.close();
      }, () => undefined);
      ended.catch(failAs);
      // Whoever reads a held state would keep the store open.
      onAbort(signal, () => void backups.close().catch(failAs));
      return { started, ended };
    },
  };
}

/** The addresses of other trackers that are known without the state. */
export function peerUrlsOf({ peers, found = [], advertise }: Pick<TrackerOptions, 'peers' | 'found' | 'advertise'>, identity: TrackerIdentity | undefined): readonly string[] {
  return [...found, ...peers, ...identity === undefined ? [] : otherTrackersOf(identity.node)].map(({ url }) => url).filter((url) => url !== advertise);
}

function stateOf(raft: TrackerRaft): ReturnType<WakeUpsDeps['state']> {
  const machine = metaMachine(raft);
  return { changeCounts: machine.changeCounts, index: machine.progress().index, storedIndex: machine.storedIndex() };
}

function raftHealth(raft: TrackerRaft): Health {
  const { phase, disk } = raft.status();
  if (phase === 'failed' || phase === 'stopped') return unhealthy(`raft is ${phase}`);
  return disk === 'critical' ? unhealthy('no disk space to append to the log') : healthy;
}

function leaderHealth(raft: TrackerRaft): Health {
  const { phase, leader } = raft.status();
  if (phase !== 'running') return unhealthy(`raft is ${phase}`);
  return leader === undefined ? unhealthy('no leader is known') : healthy;
}

function measure(raft: TrackerRaft, deps: RoleDeps): void {
  const status = raft.status();
  deps.metrics.set('offshore_ready', { role: 'tracker' }, leaderHealth(raft).ok ? 1 : 0);
  if (status.phase === 'running') for (const each of [measureBackups, measureWebhooks]) each(metaMachine(raft).rows, deps);
  deps.metrics.set('offshore_raft_term', {}, status.term);
  deps.metrics.set('offshore_raft_leader', {}, raft.isLeader() ? 1 : 0);
  deps.metrics.set('offshore_raft_quiet', {}, raft.isQuiet ? 1 : 0);
  deps.metrics.set('offshore_raft_commit_index', {}, status.commit);
  deps.metrics.set('offshore_raft_applied_index', {}, status.applied);
}

function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error), { cause: error });
}
