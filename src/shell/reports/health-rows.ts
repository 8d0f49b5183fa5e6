// How `fsck`, `explain` and `what-if` say what they found. Ages and losses are worded once, here.

import type { ExplainedChunk, LackingPlace } from '../../client/health/explain.ts';
import type { CheckResult } from '../../client/health/fsck.ts';
import type { LossResult } from '../../client/health/what-if.ts';
import type { WithheldState } from '../../client/health/withheld-file.ts';
import { minute, second } from '../../base/limits.ts';
import { formatDuration } from '../core/format.ts';
import { losses, size } from './health-text.ts';

/** `5 min`, `3 h`, `12 days`. */
export function ageText(ms: number): string {
  const minutes = Math.max(0, ms) / minute;
  if (minutes < 1) return 'less than a minute';
  if (minutes < 120) return `${Math.round(minutes)} min`;
  return minutes < 48 * 60 ? `${Math.round(minutes / 60)} h` : `${Math.round(minutes / 60 / 24)} days`;
}

interface Group {
  readonly first: ExplainedChunk;
  chunks: number;
  bytes: number;
  /** Zones of all seeders that hold any of them, by name. */
  readonly places: Map<string, string>;
  /** Of the chunk on the fewest seeders. */
  seedersMin: number;
  verified: { readonly oldestMs: number; readonly newestMs: number } | undefined;
}

/** Chunks of a file; those that are equally well off are one entry, wherever they are. */
export class ExplainedGroups {
  readonly #groups = new Map<string, Group>();

  add(chunk: ExplainedChunk): void {
    const name = JSON.stringify([chunk.state, chunk.losses, chunk.vacant, chunk.lacking]);
    const group = this.#groups.get(name) ?? { first: chunk, chunks: 0, bytes: 0, places: new Map<string, string>(), seedersMin: Number.POSITIVE_INFINITY, verified: undefined };
    group.chunks += 1;
    group.bytes += chunk.bytes;
    for (const { seeder, zone, verifiedMs } of chunk.parts) {
      group.places.set(seeder, zone);
      const { oldestMs, newestMs } = group.verified ?? { oldestMs: verifiedMs, newestMs: verifiedMs };
      group.verified = { oldestMs: Math.min(oldestMs, verifiedMs), newestMs: Math.max(newestMs, verifiedMs) };
    }
    group.seedersMin = Math.min(group.seedersMin, new Set(chunk.parts.map(({ seeder }) => seeder)).size);
    this.#groups.set(name, group);
  }

  /** `lost` before everything else. */
  get worst(): ExplainedChunk['state'] {
    const states = new Set([...this.#groups.values()].map(({ first }) => first.state));
    return (['lost', 'unreadable', 'short'] as const).find((state) => states.has(state)) ?? 'full';
  }

  /** `fileBytes`: a small file has less than the chunk that it shares with others. */
  lines({ nowMs, fileBytes }: { readonly nowMs: number; readonly fileBytes: number }): readonly string[] {
    if (this.#groups.size === 0) return ['no chunks: stored inline, with a copy on each tracker'];
    return [...this.#groups.values()].flatMap((group) => [groupLine(group, { nowMs, fileBytes }), ...doingLines(group.first)]);
  }
}

function groupLine(group: Group, { nowMs, fileBytes }: { readonly nowMs: number; readonly fileBytes: number }): string {
  const sharing = group.bytes > fileBytes ? ' shared with other small files' : '';
  return `${count(group.chunks, 'chunk')}, ${size(group.bytes)}${sharing}: ${whereText(group)}; ${standingText(group.first)}; ${verifiedText(group, nowMs)}`;
}

function whereText({ places, seedersMin }: Group): string {
  if (places.size === 0) return 'nowhere';
  const zones = new Set(places.values());
  const names = [...places].sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true })).map(([seeder, zone]) => (zones.size > 1 ? `${seeder} (${zone})` : seeder));
  const spread = seedersMin === places.size ? 'on' : `each on ${seedersMin} of`;
  return `${spread} ${names.join(', ')}${zones.size === 1 && places.size > 1 ? `, all in zone ${[...zones].join('')}` : ''}`;
}

/** Of a file whose chunk the trackers do not name to this user. */
export function bundledText(state: WithheldState): string {
  if (state === 'denied') return 'not checked: permission denied';
  const now = state === 'readable' ? 'it can be read' : 'it cannot be read now (to see which seeders are down: status)';
  return `on the seeders, in a chunk shared with other small files; ${now}. Only root can see its copies`;
}

export function standingText(chunk: Pick<ExplainedChunk, 'state' | 'losses'> & { readonly lossesPromised?: number }): string {
  switch (chunk.state) {
    case 'full': return `survives ${losses(chunk.losses)}`;
    case 'short': return `survives ${losses(chunk.losses)}${chunk.lossesPromised === undefined ? '' : ` instead of ${chunk.lossesPromised}`}`;
    case 'unreadable': return 'cannot be read now';
    case 'lost': return 'lost';
  }
}

function verifiedText({ verified }: Group, nowMs: number): string {
  if (verified === undefined) return 'nothing to verify';
  if (verified.oldestMs === 0) return 'not all verified yet';
  const [newest, oldest] = [ageText(nowMs - verified.newestMs), ageText(nowMs - verified.oldestMs)];
  return `verified ${newest === oldest ? oldest : `${newest} to ${oldest}`} ago`;
}

function doingLines(chunk: ExplainedChunk): readonly string[] {
  const vacant = chunk.vacant === 0 ? [] : [`  ${count(chunk.vacant, 'more seeder')} needed for all copies`];
  // What nobody has nobody can copy.
  return [...chunk.lacking.map((place) => `  ${chunk.state === 'lost' && place.why === 'here' ? `${place.seeder} needs it, and no seeder has it` : lackingText(place)}`), ...vacant];
}

function lackingText({ seeder, why }: LackingPlace): string {
  switch (why) {
    case 'here': return `${seeder} is fetching it`;
    case 'silent': return `${seeder} is not responding. If it stays offline, the copy will be rebuilt on another seeder`;
    case 'maintenance': return `${seeder} is in maintenance; the cluster is waiting for it to return`;
    case 'down': return `${seeder} is down, so another seeder will take its place`;
    case 'removed': return `${seeder} was removed, so another seeder will take its place`;
    case 'draining': case 'cordoned': return `${seeder} (${why}) is not responding`;
  }
}

/** What a check found, worst first. */
export function checkLines({ looked, troubles, elsewhere, unverifiedCopies, unhashedCopies = 0, uncheckedFiles = 0, damagedCopies, strays, away, unremembered }: CheckResult): readonly string[] {
  const { short, unreadable, lost } = troubles;
  const lines: string[] = [];
  if (lost.chunks > 0) lines.push(`DATA LOST: ${count(lost.chunks, 'chunk')} (${size(lost.bytes)}) ${lost.chunks === 1 ? 'has' : 'have'} no copy left on any seeder`);
  if (unreadable.chunks > 0) lines.push(`NOT ALL READABLE: ${count(unreadable.chunks, 'chunk')} (${size(unreadable.bytes)}) ${unreadable.chunks === 1 ? 'is' : 'are'} only on seeders that are down`);
  if (short.chunks > 0) lines.push(`DEGRADED: ${count(short.chunks, 'chunk')} (${size(short.bytes)}) can be read, but ${short.chunks === 1 ? 'has' : 'have'} fewer copies than the storage class requires`);
  if (unverifiedCopies > 0) lines.push(`${count(unverifiedCopies, 'copy', 'copies')} not verified yet. Seeders verify copies in the background after rebuilding their index. To verify now: fsck --verify`);
  if (lines.length === 0) lines.push(`OK: ${count(looked.chunks, 'chunk')} (${size(looked.bytes)}), all copies present and verified`);
  else lines.push(`${count(looked.chunks, 'chunk')} (${size(looked.bytes)}) checked`);
  if (unhashedCopies > 0) lines.push(`${count(unhashedCopies, 'copy', 'copies')} from before the upgrade passed checksum verification; hashes are being verified in the background`);
  if (uncheckedFiles > 0) lines.push(`${count(uncheckedFiles, 'file')} not checked: only root can check small files that share a chunk, and files that you cannot read`);
  if (away.length > 0) lines.push(`no response from: ${away.join(', ')}`);
  if (damagedCopies > 0) lines.push(`${count(damagedCopies, 'copy', 'copies')} damaged; repair is in progress`);
  if (elsewhere > 0) lines.push(`${elsewhere} of these chunks ${elsewhere === 1 ? 'belongs' : 'belong'} to older versions, removed files or unfinished uploads`);
  if (unremembered > 0) lines.push(`${count(unremembered, 'more chunk')} with problems, not counted above`);
  if (strays !== undefined && strays.fresh + strays.condemned + strays.unlisted > 0) {
    lines.push(`not needed: ${count(strays.fresh, 'copy', 'copies')} from unfinished uploads, ${strays.condemned} to be deleted, ${strays.unlisted} left after a move`);
  }
  return lines;
}

export function lossLines({ seeders, trackers, voters, files, repair }: LossResult): readonly string[] {
  const lines = [`without ${[...seeders, ...trackers].join(', ')}:`];
  if (files === undefined) lines.push('data      every file has all its copies');
  else {
    const { lost, degraded, fine } = files;
    lines.push(lost.files > 0 ? `data      ${count(lost.files, 'file')} (${size(lost.bytes)}) would be unreadable` : 'data      nothing is lost');
    lines.push(`          ${count(degraded.files, 'file')} (${size(degraded.bytes)}) would be readable with fewer copies, ${fine.files} (${size(fine.bytes)}) unaffected`);
  }
  if (repair.bytes > 0 && repair.ms !== undefined) lines.push(`repair    ${size(repair.bytes)} to copy, about ${formatDuration(Math.max(second, repair.ms))}`);
  if (repair.bytes > 0 && repair.seedersNeeded > 0) lines.push(`repair    ${size(repair.bytes)} to copy, which needs ${count(repair.seedersNeeded, 'more seeder')}`);
  const { left, of, lossesSurvived } = voters;
  lines.push(`trackers  ${left} of ${of} left: ${lossesSurvived < 0 ? 'NO QUORUM, the cluster would be unavailable until another tracker is up' : `quorum holds and survives ${losses(lossesSurvived)}`}`);
  return lines;
}

function count(number: number, one: string, many = `${one}s`): string {
  return `${number} ${number === 1 ? one : many}`;
}
