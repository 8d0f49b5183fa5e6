// repair: what the cluster is copying because something is missing, or moving for balance. Both begin by themselves; this only looks, and waits.
// `--wait` is what stands between two restarts of an upgrade: it must never end while a seeder is away.

import type { ClusterStatus } from '../../../protocol/status-api.ts';
import { limits, second } from '../../../base/limits.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { missingSeeders } from '../../cluster/seeder-presence.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { headlineOf, repairLine } from '../../reports/health-text.ts';
import { StatusLine } from '../../ui/status-line.ts';

export class Repair extends ShellCommand {
  static override readonly names = ['repair', 'balance'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Show or wait for repair and rebalancing',
    details: `The cluster replaces missing copies and rebalances disks automatically; this command only reports progress. To find damaged copies, run \`fsck --verify\`. To stop rebalancing, run \`config set balance off\`.
--wait also waits for offline seeders to return. For a rolling restart, run \`repair --wait\` after restarting each seeder.
When a mount fails, the leader replays the changes that the mount had synced, and their directory is blocked until the replay finishes. This requires working seeders with free space. If the seeders cannot be recovered, root can unblock the directory with --discard-journals, which loses those changes.
Exit status: 0 if no copies are missing or being moved, 1 if some are, 5 if there is no leader.`,
    examples: [
      ['wait until all data is fully replicated', 'repair --wait'],
    ],
  } as const;

  wait = Option.Boolean('-w,--wait', false, { description: 'Wait until every seeder is up and repair and rebalancing have finished' });
  discardJournals = Option.Boolean('--discard-journals', false, { description: 'Discard all journals of failed mounts that are waiting to be replayed' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask before discarding' });

  async execute(): Promise<number> {
    if (this.discardJournals) return this.#discard();
    const remote = await this.remote();
    const { clock } = this.session.deps;
    const line = new StatusLine({ sink: this.run.stderr, clock });
    const startMs = clock.monotonicMs();
    let presence: 'unknown' | 'complete' = 'unknown';
    for (;;) {
      const status = await remote.status(this.signal);
      const parts = underWay(status);
      if (!this.wait || status.leader === undefined || (parts.length === 0 && presence === 'complete')) {
        await line.clear();
        if (this.json) await this.jsonLine({ type: 'repair', ...status.repair, partitionsMoving: moving(status) });
        else if (!this.quiet) await this.line(parts.length === 0 ? 'nothing to repair or rebalance' : parts.join('; '));
        return parts.length === 0 || status.leader === undefined ? headlineOf(status).exit : exitStatus.failed;
      }
      const missing = missingSeeders(await remote.seeders.list(this.signal), clock.monotonicMs() - startMs);
      presence = missing.length === 0 ? 'complete' : 'unknown';
      if (!this.quiet) await line.show([...new Set([...missing, ...parts])].join('; '));
      // The leader's next answer is then from after this moment.
      await this.session.sleep(Math.max(second, limits.healthMemoMs), this.signal);
    }
  }

  async #discard(): Promise<number> {
    if (!this.yes && !this.session.options.stdin.isTerminal) throw new UsageProblem('--discard-journals requires --yes in a script');
    if (!this.yes && !(await this.confirm('Discard changes that programs have synced? (y/N)'))) return exitStatus.failed;
    const remote = await this.remote();
    const discarded = await remote.trees.discardJournals(this.signal);
    if (this.json) await this.jsonLine({ type: 'journals', discarded });
    else if (!this.quiet) await this.line(`journals discarded: ${discarded}`);
    return exitStatus.ok;
  }
}

function underWay(status: ClusterStatus): readonly string[] {
  const { word, text } = headlineOf(status);
  if (status.leader === undefined) return [`no leader: ${text}`];
  const stopped = status.seeders.filter(({ state }) => state === 'maintenance').map(({ name }) => `${name} was stopped and has not restarted yet`);
  // What is not compared yet may be missing.
  const moves = word === 'CHECKING' ? text : moving(status) === 0 ? undefined : `${moving(status)} ${moving(status) === 1 ? 'partition is' : 'partitions are'} moving`;
  return [...stopped, repairLine(status.repair), moves].filter((part) => part !== undefined);
}

function moving({ classes }: ClusterStatus): number {
  return classes.reduce((sum, each) => sum + each.moving, 0);
}
