// How seeders, and what a change of one means, are told to people.

import type { SeederChangeAnswer, SeederRow } from '../../protocol/seeder-admin-api.ts';
import { counted, formatDuration, formatSize } from '../core/format.ts';

export const seederHead = ['NAME', 'STATE', 'ZONE', 'CAPACITY', 'USED', 'FREE', 'PARTITIONS', 'LACKS', 'HEARD', 'URL'] as const;

export function seederCells(seeder: SeederRow): string[] {
  const size = (bytes: number | undefined): string => (bytes === undefined ? '-' : formatSize(bytes, 'binary'));
  const condition = seeder.condition === undefined || seeder.condition === 'open' ? '' : `, ${seeder.condition}`;
  const lacks = seeder.wantedChunks === undefined ? '-' : seeder.wantedChunks === 0 ? 'nothing' : `${counted(seeder.wantedChunks, 'chunk', 'chunks')}, ${size(seeder.wantedBytes)}`;
  return [
    String(seeder.name), `${seeder.state}${condition}`, `${seeder.zone}${seeder.zoneFrom === 'label' ? ' (label)' : ''}`, size(seeder.capacityBytes), size(seeder.usedBytes), size(seeder.freeBytes),
    seeder.leaving === 0 ? String(seeder.partitions) : `${seeder.partitions}, leaving ${seeder.leaving}`, lacks,
    seeder.silentMs === undefined ? 'never' : `${formatDuration(seeder.silentMs)} ago`, seeder.url,
  ];
}

/** `: 12 partitions move, 3.1G, in about 2:10; …`: what travels, and what is at risk meanwhile. Nothing when nothing does and nothing is. */
export function planText({ moves, bytes, ms, risk, pillars }: SeederChangeAnswer): string {
  if (moves === 0 && risk.length === 0) return '';
  const travels = moves === 0 ? ': no data to move' : `: ${formatSize(bytes, 'binary')} in ${counted(moves, 'partition', 'partitions')} to move, about ${formatDuration(ms)}`;
  if (risk.length === 0) return `${travels}; redundancy is not reduced`;
  const rows = risk.map(({ losses, partitions }) => `${counted(partitions, 'partition', 'partitions')} ${losses < 0 ? 'cannot be read' : losses === 0 ? 'cannot survive another loss' : `can survive ${counted(losses, 'more loss', 'more losses')}`}`);
  return `${travels}; in the meantime, ${rows.join(', ')}${pillars.length === 0 ? '' : `: ${pillars.join(', ')} must not fail`}`;
}

/** What follows from replacing a seeder, from the plan for what it held. */
export function replacingText({ moves, bytes, ms, risk }: SeederChangeAnswer): string {
  const copying = moves === 0 ? 'no data to copy' : `${formatSize(bytes, 'binary')} to copy, about ${formatDuration(ms)}`;
  if (risk.length === 0) return copying;
  const least = Math.min(...risk.map(({ losses }) => losses));
  if (least < 0) return `${copying}. Until then some data cannot be read`;
  if (least === 0) return `${copying}. Until then, losing another seeder could lose data`;
  return `${copying}. Until then you can lose ${least === 1 ? 'one more seeder' : `${least} more seeders`} without losing data`;
}
