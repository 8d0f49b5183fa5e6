// Runs a standby: for each new point, a new tracker on 127.0.0.1 with the same seeders. A promotion builds one more from
// the kept point, so nothing that an unfinished cycle has done can reach the cluster.

import { dirname } from 'node:path';
import { anySignal } from '../../../async/abort.ts';
import type { Point } from '../../../backup/store/points.ts';
import { mustExist } from '../../../base/assert.ts';
import { ignoreOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { RoleOptions } from '../../../config/core/role-options.ts';
import { type MachineHooks, restartCode, runDaemon } from '../../daemon/daemon.ts';
import { readMachineFile, writeMachineFile } from '../machine-directory.ts';
import { type Machine, prepareMachine } from '../prepare-machine.ts';
import type { ServeOptions } from '../serve-options.ts';
import { CachedRepository } from './block-cache.ts';
import type { OpenStandby } from './open-standby.ts';
import { StandbyCycle, type StandbyCycleDeps } from './standby-cycle.ts';
import { StandbyFiles } from './standby-files.ts';
import { type FirstSite, toSecret } from './standby-state.ts';
import { buildStandbyTracker } from './standby-tracker.ts';

/** Resolves with the exit code, or with the machine to run after a promotion. */
export async function runStandby({ state, kv }: OpenStandby, options: ServeOptions): Promise<number | Machine> {
  const home = dirname(state.directory);
  const deps = { state, repository: new CachedRepository(kv, state.contents), files: new StandbyFiles(home) };
  const [promotion, ended] = [new AbortController(), new AbortController()];
  deps.files.markRunning();
  const watching = deps.files
    .until(() => deps.files.has('promote'), Infinity, ended.signal)
    .then(() => promotion.abort(new OffshoreError('stopping')), ignoreOffshoreError);
  try {
    const code = await follow(deps, options, promotion.signal).catch((error: unknown) =>
      promotion.signal.aborted ? ignoreOffshoreError(error) : Promise.reject(error),
    );
    if (code !== undefined) return code;
    const point = mustExist(state.keptPoint, 'only a standby with a complete point is promoted');
    const { machine } = await prepare({ ...deps, point, purpose: 'promotion' }, options);
    const file = mustExist(readMachineFile(home), 'the machine was prepared');
    writeMachineFile(home, { ...file, standby: 'promoted', isRefillDue: undefined });
    return machine;
  } finally {
    ended.abort();
    await watching;
    await kv.close();
  }
}

/** Resolves with the exit code, unless `promotion` aborts. */
async function follow(
  deps: StandbyCycleDeps,
  options: ServeOptions,
  promotion: AbortSignal,
): Promise<number | undefined> {
  if (deps.files.has('promote')) return undefined;
  process.stdout.write(`This machine is a standby, and follows ${deps.state.contents.address.url}.\n`);
  const cycle = new StandbyCycle(deps);
  for (let fetched = await cycle.fetchPoint(promotion); !promotion.aborted; ) {
    const point = fetched ?? deps.state.keptPoint;
    const local = { ...options, address: '127.0.0.1' };
    const prepared =
      point && (await cycle.attempt(promotion, () => prepare({ ...deps, point, purpose: 'cycle' }, local)));
    if (point === undefined || prepared === undefined) {
      await cycle.pause(promotion);
      fetched = await cycle.fetchPoint(promotion);
      continue;
    }
    const { machine, site } = prepared;
    const outdated = new AbortController();
    const work = async (signal: AbortSignal): Promise<void> => {
      do {
        if (fetched !== undefined) await cycle.complete({ point, site, machine }, signal);
        await cycle.pause(signal);
        fetched = await cycle.fetchPoint(signal);
      } while (fetched === undefined || fetched.name === point.name);
      outdated.abort();
    };
    let working = Promise.resolve();
    const hooks: MachineHooks = {
      restartReason: 'the standby has a new point',
      onReady: async () => undefined,
      background: (_log, stopping) => {
        working = work(anySignal([stopping, promotion])).catch(ignoreOffshoreError);
        return working;
      },
      watch: async (_tracker, _log, signal) =>
        void (await deps.files.until(() => outdated.signal.aborted || promotion.aborted, Infinity, signal)),
      restartsAfter: () => false,
      advise: (_role, error) => error,
    };
    const roles = machine.roles.flatMap(asStandby);
    // In every cycle, the seeders warn of the chunks that have not arrived yet.
    const logLevel = options['log-level'] === 'warn' ? 'error' : options['log-level'];
    const code = await runDaemon({ logLevel, roles }, { machine: hooks, unlockSecret: machine.unlockSecret });
    await working;
    if (code !== restartCode) return code;
  }
  return undefined;
}

async function prepare(
  build: StandbyCycleDeps & { readonly point: Point; readonly purpose: 'cycle' | 'promotion' },
  options: ServeOptions,
): Promise<{ readonly machine: Machine; readonly site: FirstSite }> {
  let site: FirstSite | undefined;
  const machine = await prepareMachine(options, [], async (nodes) => {
    site = await buildStandbyTracker({ ...build, nodes, capacity: options.capacity });
    return { isRecovered: true, secret: toSecret(build.point.secret) };
  });
  return { machine, site: mustExist(site, 'the tracker was built') };
}

function asStandby(each: RoleOptions): readonly RoleOptions[] {
  if (each.role !== 'tracker') return each.role === 'seeder' ? [each] : [];
  const { nameCopyDirectories: _, ...options } = each.options;
  return [{ role: 'tracker', options: { ...options, isStandby: true } }];
}
