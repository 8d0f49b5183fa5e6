// `offshore --role=tracker --recover`, for a tracker that was placed by hand.

import { OffshoreError, isOffshoreError, hintOf } from '../../base/errors.ts';
import type { ProcessOptions } from '../../config/core/role-options.ts';
import { findTrackers } from '../access/find-trackers.ts';
import { runDaemon } from '../daemon/daemon.ts';
import { isPortFree } from '../local-cluster/node-process.ts';
import { recover } from './recover.ts';

/** Recovers, and then runs the process as usual. */
export async function recoverAndRun(options: ProcessOptions, confirmation: 'given' | 'ask'): Promise<number> {
  try {
    const tracker = options.roles.find((each) => each.role === 'tracker')?.options;
    if (tracker === undefined)
      throw new OffshoreError('bad-option', {}, { message: '--recover requires --role=tracker' });
    const { restore: backupFile, ...rest } = tracker;
    const { secret } = await recover({
      ...{ data: tracker.data, name: tracker.id, url: tracker.advertise, backupFile },
      isConfirmed: confirmation === 'given',
      find: ({ urls, ...cluster }) =>
        findTrackers({ ...cluster, urls: [...urls, ...tracker.peers.map(({ url }) => url)] }),
      beforeAsking: async () => {
        if (!(await isPortFree(tracker.listen.port, tracker.listen.host)))
          throw new OffshoreError(
            'bad-option',
            { hint: 'Stop the tracker first.' },
            { message: `Port ${tracker.listen.port} is in use` },
          );
      },
    });
    const roles = options.roles.map((each) => (each.role === 'tracker' ? { ...each, options: rest } : each));
    return await runDaemon({ ...options, roles }, { unlockSecret: secret });
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    process.stderr.write(`offshore: ${error.message}\n${hintOf(error) ?? ''}\n`);
    return error.row.exit;
  }
}
