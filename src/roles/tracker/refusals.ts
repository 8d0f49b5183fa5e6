// Why a change of the trackers is refused, in words for the person who asked: what would happen, counted with names, and what to do next.

import { unreachable } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { NodeId } from '../../base/ids.ts';
import type { TrackerChange } from '../../protocol/membership-api.ts';
import type { Member } from '../../raft/driver/members/members.ts';
import { majorityOf, type ChangeVerdict, type VotersChange } from './core/voting.ts';

type Newcomer = Exclude<TrackerChange, { kind: 'remove' }>;

export function refuseChange(change: TrackerChange, verdict: Exclude<ChangeVerdict, 'fine'>, voters: VotersChange, members: readonly Member[]): OffshoreError {
  const named = (ids: readonly NodeId[]): string => ids.map((id) => members.find((member) => member.id === id)?.name ?? `#${id}`).join(', ');
  const goes = change.kind === 'remove' ? named([change.id]) : change.name;
  if (verdict === 'thin') {
    return new OffshoreError('unsafe-change', { tracker: goes, hint: `Add a tracker first, or replace ${goes} instead. Use --force to proceed anyway.` }, {
      message: `Without ${goes} the cluster could not survive another tracker failure`,
    });
  }
  if (voters.after.length === 0) return new OffshoreError('unsafe-change', { tracker: goes }, { message: `${goes} is the last tracker and cannot be removed` });
  const silent = voters.after.filter((id) => !voters.well.has(id));
  const left = voters.after.length - silent.length;
  return new OffshoreError('unsafe-change', { tracker: goes, silent: named(silent), hint: `Restart or replace ${named(silent)} first: offshore tracker replace ${named(silent.slice(0, 1))}` }, {
    message: `Without ${goes} the cluster would stop: ${majorityOf(voters.after.length)} of ${voters.after.length} trackers must be up, but only ${left} would be (no response from ${named(silent)})`,
  });
}

export function refuseNewcomer(why: 'silent' | 'other-name' | 'other-data' | 'name-taken', { name, url }: Newcomer, answered = ''): OffshoreError {
  switch (why) {
    case 'silent': return new OffshoreError('no-tracker', { url, node: name, hint: `Start it first, with an empty data directory: offshore --role=tracker --id=${name} --join … (on a local cluster: offshore cluster start ${name} --join)` }, { message: `No tracker is responding at ${url}` });
    case 'other-name': return new OffshoreError('bad-option', { url }, { message: `The tracker at ${url} is named ${answered}, not ${name}` });
    case 'other-data': return new OffshoreError('wrong-cluster', { url, hint: 'Start it with an empty data directory and --join.' }, { message: `${name} contains data from another cluster or from a removed tracker` });
    case 'name-taken': return new OffshoreError('exists', { tracker: name, hint: `If it lost its disk: offshore tracker replace ${name}. To remove it: offshore tracker remove ${name}` }, { message: `The cluster already has a tracker named ${name}, with a different data directory` });
    default: return unreachable(why);
  }
}
