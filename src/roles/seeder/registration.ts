// How a seeder comes and goes: it makes itself known until some leader says yes, and a clean stop announces maintenance.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { SeederOptions } from '../../config/core/role-options.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import type { RegisterAnswer } from '../../protocol/heartbeat-api.ts';
import type { FileIo } from '../../storage/file-io.ts';
import type { SeederIdentity } from './identity.ts';
import type { Trackers } from './trackers.ts';

export interface RegistrationOptions extends Pick<SeederOptions, 'advertise' | 'trackers' | 'data' | 'zone' | 'capacityBytes'> {
  readonly host: string;
}

export interface RegistrationDeps {
  readonly identity: SeederIdentity;
  readonly trackers: Trackers;
  readonly files: FileIo;
  readonly clock: Clock;
  readonly log: Logger;
}

/** The trackers know another seeder under this name; an administrator can change that. */
export type OnRefused = (refusal: OffshoreError) => void;

/** Until some leader says yes. An emptied seeder waits until it may replace itself; a refusal that nothing cures is thrown. */
export async function register(options: RegistrationOptions, deps: RegistrationDeps & { readonly onRefused: OnRefused }, signal: AbortSignal): Promise<RegisterAnswer> {
  const { identity, trackers, files, clock, log } = deps;
  const { totalBytes } = await files.space(options.data);
  const request = {
    name: identity.name, incarnation: identity.incarnation, url: options.advertise, zone: options.zone,
    host: options.host, capacityBytes: Math.min(options.capacityBytes ?? totalBytes, totalBytes), canEncrypt: true as const,
  };
  for (;;) {
    try {
      const registered = await trackers.register(request, signal);
      const { cluster, seeder, index } = registered;
      await identity.join(cluster, seeder.id);
      log.info('seeder.registered', { seeder: seeder.id, name: seeder.name, url: seeder.url, zone: seeder.zone, index });
      return registered;
    } catch (error) {
      const isRefused = isOffshoreError(error, 'wiped-seeder');
      if (isRefused) deps.onRefused(error);
      const curable = isRefused || (isOffshoreError(error) && (error.row.retry !== 'never' || error.code === 'outcome-unknown' || error.code === 'no-tracker'));
      if (signal.aborted || !curable) throw error;
      if (!isRefused) log.warn('tracker.unreachable', { url: options.trackers.join(','), ...errorFields(error) });
      await sleep(limits.heartbeatMs, clock, signal);
    }
  }
}

/** Not being heard is no reason not to stop. */
export async function signOut({ identity, trackers, clock, log }: Omit<RegistrationDeps, 'files'>): Promise<void> {
  if (identity.membership().kind === 'new') return;
  const patience = new AbortController();
  const cancel = clock.schedule(limits.signOutMsMax, () => patience.abort(new OffshoreError('timeout')));
  try {
    await trackers.signOut({ seeder: identity.id(), incarnation: identity.incarnation }, patience.signal);
  } catch (error) {
    log.warn('tracker.unreachable', errorFields(error));
  } finally {
    cancel();
  }
}
