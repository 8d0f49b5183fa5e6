// What a person is asked and told about a state that was found without a cluster.

import { OffshoreError } from '../../base/errors.ts';
import { countText, sizeText, durationText } from '../../base/human-format.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { lastTimeOf } from '../tracker/time/timekeeper.ts';
import type { FoundState } from './newest-state.ts';

/** Asks at most once. The number of the secret is not known yet. */
export function onceParsed(ask: () => Promise<string>): () => Promise<ClusterSecret> {
  let secret: Promise<ClusterSecret> | undefined;
  const parse = (text: string): ClusterSecret => {
    const parsed = ClusterSecret.parse(1, text);
    if (parsed !== undefined) return parsed;
    const hint = 'A secret is one line that begins with OFS1 or OFS2. Nothing was changed.';
    throw new OffshoreError('bad-option', { hint }, { message: 'The input is not a valid secret' });
  };
  return () => (secret ??= ask().then(parse));
}

export async function describeState({ source, machine, damaged }: FoundState): Promise<readonly string[]> {
  const [time, { tree }] = await Promise.all([lastTimeOf(machine), machine.queries.totals()]);
  const ageMs = time && nodeClock.wallMs() - time.wallMs;
  const when = time && `${new Date(time.wallMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  return [
    ...damaged.map((each) => `Damaged, and not used: ${each}`),
    `The names come from ${source}: ${countText(tree.inodes, 'file or folder', 'files and folders')}, ${sizeText(tree.bytes)}.`,
    ...(ageMs === undefined
      ? []
      : [`Their last change is from ${when}${ageMs < 0 ? '' : `, ${durationText(ageMs)} ago`}.`]),
  ];
}
