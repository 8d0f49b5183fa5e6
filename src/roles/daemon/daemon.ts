// A process with one or more roles: starts them, waits for a signal or a failure, stops everything in order, says how it ended.
// The only place that decides the exit code of a daemon.

import { hostname } from 'node:os';
import { chunkBuffers } from '../../async/chunk-buffers.ts';
import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import { AssertionError, mustExist, unreachable } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ProcessOptions, RoleOptions } from '../../config/core/role-options.ts';
import { errorFields, type Logger, type LogSink, openLog } from '../../observe/log.ts';
import { LogMemory } from '../../observe/log-memory.ts';
import { openMetrics } from '../../observe/metrics.ts';
import { withOnBusy } from '../../observe/on-busy.ts';
import { TimerDelays } from '../../observe/timer-delays.ts';
import { httpSend } from '../../platform/http-send.ts';
import { releaseMemoryWhenIdle } from '../../platform/memory/idle-memory.ts';
import { Lifecycle } from '../../platform/lifecycle.ts';
import { stderrSink } from '../../platform/log-sink.ts';
import { mustBeMounted } from '../../platform/mounted-disk.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { onStopSignals } from '../../platform/process-signals.ts';
import { boundYoungGeneration } from '../../platform/memory/young-generation.ts';
import { testSwitches } from '../../platform/test-switches.ts';
import { tuneCompiler, type Tuning } from '../../platform/tune-compiler.ts';
import { allowHostNames } from '../http/host-names.ts';
import { program } from '../program.ts';
import { type RoleDeps, type RunningRole, type LocalTracker } from '../role.ts';
import { withLastDay } from '../../observe/last-day.ts';
import { variableWarnings } from '../variable-warnings.ts';
import { checkFirstStart, writeMarker } from './first-start.ts';
import { localUrls } from '../../platform/calls/local-calls.ts';

const exitOk = 0;
const exitFailed = 1;
/** 128 + SIGTERM, as shells count it: a second signal did not wait for a clean stop. */
const exitInsisted = 143;

/** Never the code of a process: its roles have stopped, and are to be started again. */
export const restartCode = -1;

type End = { readonly kind: 'restart'; readonly reason: string } | { readonly kind: 'signal'; readonly signal: string } | { readonly kind: 'failed'; readonly role: string; readonly error: unknown };

/** A process that is a whole machine outlives its seeders, so that a failed disk takes nothing else down and can be reported. */
export interface MachineHooks extends Pick<RoleDeps, 'provisioned'> {
  readonly onReady: () => Promise<void>;
  /** Starts when the machine is ready, and is stopped before its roles. */
  readonly background: (log: Logger, signal: AbortSignal) => Promise<void>;
  /** Runs while the roles do, ready or not. They restart when it resolves. */
  readonly watch: (tracker: LocalTracker | undefined, log: Logger, signal: AbortSignal) => Promise<void>;
  /** For the log. By default, an address has changed. */
  readonly restartReason?: string;
  /** Whether the roles are to start again after this failure of the tracker. Asked only once they have been ready. */
  readonly restartsAfter: (error: unknown, tracker: LocalTracker | undefined) => boolean;
  /** Gives a role's error the remedy for a whole machine. */
  readonly advise: (role: string, error: unknown) => unknown;
}

/** Runs until it is over; resolves with the exit code. */
export async function runDaemon(options: ProcessOptions, { machine, unlockSecret }: { readonly machine?: MachineHooks } & Pick<RoleDeps, 'unlockSecret'> = {}): Promise<number> {
  const delays = new TimerDelays(nodeClock);
  const { clock } = delays;
  const startMs = clock.monotonicMs();
  const node = [...new Set(options.roles.map(({ options: { id } }) => id))].join(',');
  // The console shows the cluster's events from memory, so a machine records them even if it does not print them.
  const isQuiet = machine !== undefined && (options.logLevel === 'warn' || options.logLevel === 'error');
  const level = isQuiet ? 'info' : options.logLevel;
  const printed = stderrSink();
  const stderr: LogSink = (record) => {
    if (!isQuiet || record.level === 'error' || record.level === options.logLevel) printed(record);
  };
  // Each role answers for itself: administrators ask every one of them and put the answers together, and a gateway tells strangers nothing of the others.
  const memories = options.roles.map(() => new LogMemory());
  const log = openLog({ node, level }, { sink: memories[0]?.remembering(stderr) ?? stderr, clock });
  // One that does not stop leaves the others time to do so.
  const lifecycle = new Lifecycle({ clock }, limits.roleStopMsMax / options.roles.length, limits.roleStopMsMax);
  const listeners: (() => void)[] = [];
  const ended = new Promise<End>((resolve) => {
    listeners.push(onStopSignals({ first: (signal) => resolve({ kind: 'signal', signal }), again: () => process.exit(exitInsisted) }));
    listeners.push(onUncaught((error) => resolve({ kind: 'failed', role: 'process', error }), log));
  });
  log.info('process.started', { roles: options.roles.map(({ role }) => role), version: program.version, revision: program.revision, pid: process.pid });

  for (const reason of await variableWarnings(process.env, 'unknown')) log.warn('option.ignored', { reason });
  try {
    if (options.mountPoint !== undefined) mustBeMounted(options.mountPoint);
    for (const each of options.roles) if (each.role === 'tracker') await checkFirstStart(each.options);
  } catch (error) {
    return finish({ kind: 'failed', role: 'process', error }, { lifecycle, log, clock, startMs, machine });
  }
  if (testSwitches.poisonsBuffers) chunkBuffers.onReturn = (bytes) => bytes.fill(0xdb);
  allowHostNames([hostname(), ...(options.allowedHosts ?? []), ...options.roles.flatMap(hostNamesOf)]);
  localUrls.clear();
  for (const { role, options: { advertise } } of options.roles) if (role === 'tracker' || role === 'seeder') localUrls.add(advertise);
  const send = lifecycle.own('send', httpSend({}, { clock }), (each) => each.close());
  void releaseMemoryWhenIdle(clock, lifecycle.own('memory', new AbortController(), (each) => each.abort()).signal);
  const startingSeeders = new Set<string>();
  const depsOf = async (at: number): Promise<RoleDeps> => {
    const logs = mustExist(memories[at], 'a memory for each role');
    const { role, options: { id } } = mustExist(options.roles[at], 'one of the roles');
    const counted = withLastDay(await openMetrics(delays), clock);
    const metrics = role === 'tracker' ? withOnBusy(counted, clock, () => tuneCompiler('early')) : counted;
    return { log: openLog({ node: id, level }, { sink: logs.remembering(stderr), clock }), logs, clock, rng: nodeRng(), metrics, send, program, unlockSecret, startingSeeders, localUrls: role === 'gateway' || role === 's3' ? localUrls : undefined };
  };
  const end = await Promise.race([ended, startRoles(options.roles, { depsOf, lifecycle, clock, log, machine, startingSeeders })]);
  const code = await finish(end, { lifecycle, log, clock, startMs, machine });
  if (end.kind !== 'restart') return code;
  for (const off of listeners) off();
  // A signal may have arrived while the roles were stopping.
  return (await Promise.race([ended, end])) === end ? restartCode : code;
}

/** All nodes that it knows: a name may lead to several of them. */
function hostNamesOf({ options }: RoleOptions): readonly string[] {
  return [options.listen.host, options.advertise, ...('peers' in options ? options.peers.map(({ url }) => url) : options.trackers)];
}

interface Running {
  readonly log: Logger;
  readonly machine: MachineHooks | undefined;
  readonly startingSeeders: Set<string>;
  /** For the role at this place of the list. */
  readonly depsOf: (at: number) => Promise<RoleDeps>;
  readonly lifecycle: Lifecycle;
  readonly clock: Clock;
}

/** Starts all roles, one after the other, and resolves only when one of them fails, at the start or later. */
function startRoles(roles: readonly RoleOptions[], { depsOf, lifecycle, clock, log, machine, startingSeeders }: Running): Promise<End> {
  return new Promise((fail) => {
    const ready: Promise<unknown>[] = [];
    let isStopping = false;
    let wasReady = false;
    // The trackers may be out of reach then, so nothing waits for them.
    const restarting = new AbortController();
    let tracker: LocalTracker | undefined;
    const restart = (reason: string): void => {
      restarting.abort(new OffshoreError('stopping'));
      fail({ kind: 'restart', reason });
    };
    const start = async (each: RoleOptions, at: number): Promise<'started' | 'failed'> => {
      const { role, options: { id } } = each;
      const deps = await depsOf(at);
      const report = (error: unknown): 'started' | 'failed' => {
        if (machine !== undefined && role === 'seeder' && !(error instanceof AssertionError)) {
          deps.log.error('role.failed', { role, ...errorFields(error), hint: hintOf(machine.advise(role, error)) });
          return 'started';
        }
        isStopping = true;
        if (role === 'tracker' && wasReady && machine?.restartsAfter(error, tracker) === true) restart('the disk was full');
        else fail({ kind: 'failed', role, error });
        return 'failed';
      };
      try {
        const running = await startRole(each, { ...deps, provisioned: machine?.provisioned });
        let stopped: Promise<void> | undefined;
        const stop = (): Promise<void> => (stopped ??= (restarting.signal.aborted ? running.stop(restarting.signal) : within(restarting.signal, limits.drainMsMax, clock, (signal) => running.stop(signal))).then(() => deps.log.info('role.stopped', { role })));
        lifecycle.own(id, running, () => {
          isStopping = true;
          return stop();
        });
        tracker ??= running.tracker;
        if (each.role === 'tracker') writeMarker(each.options);
        void running.failed.then((error) => (report(error) === 'started' ? stop().catch(() => undefined) : undefined));
        if (role === 'seeder') {
          startingSeeders.add(id);
          void Promise.race([running.ready, running.failed]).then(() => startingSeeders.delete(id));
        }
        // A new disk that replaces an old one waits for an administrator.
        ready.push(role === 'seeder' && machine !== undefined ? Promise.race([running.ready, sleep(limits.requestTimeoutMs, clock, new AbortController().signal)]) : running.ready);
        return 'started';
      } catch (error) {
        return report(error);
      }
    };
    void (async () => {
      for (const [at, each] of roles.entries()) if (await start(each, at) === 'failed') return;
      // Only now, so that code which runs once at the start is not optimized.
      tuneCompiler(tuningOf(roles.map(({ role }) => role)));
      boundYoungGeneration();
      if (machine !== undefined) {
        const { signal } = lifecycle.own('network', new AbortController(), (each) => each.abort());
        machine.watch(tracker, log, signal).then(() => restart(machine.restartReason ?? 'an address has changed'), (error: unknown) => signal.aborted || fail({ kind: 'failed', role: 'process', error }));
      }
      await Promise.all(ready);
      wasReady = true;
      if (!isStopping) await machine?.onReady();
      if (isStopping || machine === undefined) return;
      const stopping = new AbortController();
      lifecycle.own('background', machine.background(log, stopping.signal), (running) => {
        stopping.abort();
        return restarting.signal.aborted ? undefined : running;
      });
    })();
  });
}

function tuningOf(roles: readonly string[]): Tuning {
  if (roles.some((role) => role !== 'seeder' && role !== 'tracker')) return 'early';
  return roles.includes('tracker') ? 'late-for-now' : 'late';
}

/** Only the code of the roles asked for is loaded. */
async function startRole(each: RoleOptions, deps: RoleDeps): Promise<RunningRole> {
  switch (each.role) {
    case 'tracker': return (await import('../tracker/run-tracker.ts')).runTracker(each.options, deps);
    case 'seeder': return (await import('../seeder/run-seeder.ts')).runSeeder(each.options, deps);
    case 'gateway': return (await import('../gateway/run-gateway.ts')).runGateway(each.options, deps);
    case 's3': return (await import('../s3/run-s3.ts')).runS3(each.options, deps);
    default: return unreachable(each);
  }
}

interface Finishing {
  readonly machine: MachineHooks | undefined;
  readonly lifecycle: Lifecycle;
  readonly log: Logger;
  readonly clock: Clock;
  readonly startMs: number;
}

async function finish(end: End, { lifecycle, log, clock, startMs, machine }: Finishing): Promise<number> {
  const error = end.kind === 'failed' ? machine?.advise(end.role, end.error) ?? end.error : undefined;
  if (end.kind === 'failed') log.error('role.failed', { role: end.role, ...errorFields(error), hint: hintOf(error) });
  // A broken invariant may have damaged what is in memory: nothing more is written, not even to stop cleanly.
  if (end.kind === 'failed' && end.error instanceof AssertionError) return exitFailed;
  log.info('process.stopping', end.kind === 'signal' ? { signal: end.signal } : { reason: end.kind === 'restart' ? end.reason : 'a role failed' });
  if (end.kind === 'restart') (await import('../../platform/http-server.ts')).cutAllConnections();
  // Nothing waits for a restart, and a role that is still stopping would keep its port.
  const failures = await lifecycle.stop(end.kind === 'restart' ? limits.roleStopMsMax : undefined);
  for (const failure of failures) log.error('process.stop-failed', { resource: failure.resource, error: failure.reason });
  log.info('process.stopped', { ms: Math.round(clock.monotonicMs() - startMs) });
  // The owner of a machine reads its last lines, and no JSON.
  if (machine !== undefined && isOffshoreError(error)) process.stderr.write(`offshore: serve: ${error.message}\n  ${hintOf(error) ?? ''}\n`);
  if (end.kind === 'failed') return isOffshoreError(end.error) && end.error.row.exit > 0 ? end.error.row.exit : exitFailed;
  return failures.length === 0 ? exitOk : exitFailed;
}

/** Errors that nobody caught: bugs. They are logged like a failed role instead of as a bare stack. */
function onUncaught(fail: (error: unknown) => void, log: Logger): () => void {
  const report = (error: unknown): void => {
    log.error('bug', errorFields(error));
    fail(error instanceof AssertionError ? error : new AssertionError(`uncaught: ${error instanceof Error ? error.message : String(error)}`));
  };
  process.on('uncaughtException', report);
  process.on('unhandledRejection', report);
  return () => void process.off('uncaughtException', report).off('unhandledRejection', report);
}
