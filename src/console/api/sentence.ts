// The status sentence at the top of every page: whether the data is safe, and what to do. It is derived from the
// verdict of `status`, so the two never disagree.

import type { ClusterStatus } from '../../protocol/status-api.ts';
import { countText, durationText, listText, sizeText } from '../../base/words.ts';

export interface Verdict {
  readonly alarm: 'none' | 'look' | 'act';
  /** The word that `status` begins with, such as `OK` or `DEGRADED`. */
  readonly word: string;
  readonly text: string;
}

export type Sentence = Pick<Verdict, 'alarm' | 'text'>;

export function sentenceOf(status: ClusterStatus, verdict: Verdict): Sentence {
  const { alarm, text } = mainSentence(status, verdict);
  // The verdict may mention this in addition to a more or less severe condition.
  if (!verdict.text.includes('cannot be stored') || text.includes('cannot be stored')) return { alarm, text };
  const which = verdict.text.includes('New files cannot be stored') ? 'New files' : 'In some folders, new files';
  return { alarm, text: `${text} ${which} cannot be stored.` };
}

function mainSentence(status: ClusterStatus, { alarm, word, text }: Verdict): Sentence {
  const rows = status.classes.flatMap(({ survival }) => survival).filter(({ bytes }) => bytes > 0);
  const sizeOf = (some: typeof rows): string => sizeText(some.reduce((sum, { bytes }) => sum + bytes, 0));
  const readable = rows.filter(({ state }) => state === 'readable');
  const losses = Math.min(...readable.map((row) => row.losses));
  const seeders = status.seeders
    .filter(({ state, wiped }) => ['suspect', 'down', 'maintenance'].includes(state) && wiped !== true)
    .map(({ name }) => name);
  const trackers = status.trackers.filter(({ role }) => role === 'unreachable').map(({ name }) => name);
  const emptied = status.seeders.filter(({ wiped }) => wiped === true).map(({ name }) => name);
  const failing = status.seeders
    .filter(({ name, condition, wiped }) => condition === 'closed' && wiped !== true && !seeders.includes(name))
    .map(({ name }) => name);
  const advise = (names: readonly string[], one: string, many: string): string =>
    names.length === 0 ? '' : ` ${listText(names.toSorted())} ${names.length === 1 ? one : many}.`;
  const start =
    advise([...seeders, ...trackers], 'does not answer. Start it', 'do not answer. Start them') +
    advise(emptied, 'has an empty disk. Replace it under Cluster', 'have empty disks. Replace them under Cluster') +
    advise(failing, 'cannot write. Check its disk', 'cannot write. Check their disks');
  const { remainingMs } = status.repair;
  const repair = remainingMs === undefined ? '' : ` New copies are being made, about ${durationText(remainingMs)}.`;
  const say = (said: string, level = alarm): Sentence => ({ alarm: level, text: said });
  switch (word) {
    case 'OK':
      if (readable.length === 0) return say('All files are safe.');
      return say(
        losses === 0
          ? 'All files can be read. Some have only one copy.'
          : `All files are safe, even if ${losses === 1 ? 'a disk fails' : `${losses} disks fail`}.`,
      );
    case 'CHECKING':
      return say(
        `Files can be used.${start === '' ? ' The disks are still proving that they have everything.' : start}`,
      );
    case 'DEGRADED': {
      if (status.classes.every(({ belowClass }) => belowClass === 0))
        return say(`All files are safe.${start === '' ? ` But ${text.replace(/^.*but /, '')}.` : start}`);
      const next =
        start + repair === '' ? ' More disks are needed, or the copies are about to be made.' : start + repair;
      if (losses === 0)
        return say(
          `If one more disk fails, ${sizeOf(readable.filter((row) => row.losses === 0))} are lost.${next} Do not switch anything off.`,
          'act',
        );
      return say(
        `All files can be read${readable.length === 0 ? '' : `, but ${sizeOf(readable.filter((row) => row.losses === losses))} have too few copies`}.${next}`,
      );
    }
    case 'NOT ALL READABLE':
      return say(
        `${sizeOf(rows.filter(({ state }) => state === 'unreadable'))} cannot be read now. Nothing is lost.${start}`,
      );
    case 'NO LEADER':
      if (2 * trackers.length < status.trackers.length)
        return say('The trackers are choosing a leader. That takes seconds, and nothing is lost.', 'look');
      return say(
        `Files cannot be opened now: ${trackers.length} of ${countText(status.trackers.length, 'tracker')} do not answer. Nothing is lost. Start ${listText(trackers)}.`,
      );
    case 'DATA LOST':
      return say(
        `${sizeOf(rows.filter(({ state }) => state === 'lost'))} have no copy left. A disk that was put away may still have them.`,
      );
    case 'FULL':
      return say('The disks are full, so new files cannot be stored. Delete files, or add a disk.');
    default:
      return say(`New files cannot be stored.${start === '' ? ' Add a disk.' : start}`);
  }
}
