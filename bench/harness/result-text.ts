// Results for the terminal: a line for each, and below it what it cost.

import type { Report } from './report.ts';
import { meetsAim, peaksByKind, type Result, type Side } from './result.ts';
import { summarize, type Summary } from './statistics.ts';

export function textOf({ row, results, problem }: Report): string {
  if (problem !== undefined) return `${row}: no result: ${problem.text}\n\n`;
  return `${row}\n${results.map(textOfResult).join('')}\n`;
}

function textOfResult(result: Result): string {
  const { name, unit, ours, reference, missing, note } = result;
  const verdict = [ratioText(result), aimText(result)].filter((part) => part !== '').join(', ');
  return [
    `  ${name}${verdict === '' ? '' : `: ${verdict}`}${note === undefined ? '' : ` (${note})`}`,
    ...[ours, ...(reference === undefined ? [] : [reference])].map((side) => `    ${side.name.padEnd(28)} ${figureText(side)} ${unit}${costText(side)}`), ...(missing === undefined ? [] : [`    ${missing.name.padEnd(28)} no result: ${missing.text}`]), '',
  ].join('\n');
}

/** Median, and the range of all rounds. */
export function figureText({ figures }: Side): string {
  const summary = summarize(figures);
  return figures.length === 1 ? short(summary.median) : summaryText(summary);
}

function summaryText({ median, lowest, highest }: Summary): string {
  return `${short(median)} (${short(lowest)}–${short(highest)})`;
}

export function ratioText({ ratio }: Result): string {
  return ratio === undefined ? '' : `${short(ratio)} times`;
}

function aimText(result: Result): string {
  const met = meetsAim(result);
  if (met === undefined) return '';
  const wanted = result.figureAim === undefined ? result.aim : `${result.figureAim} ${result.unit}`;
  return `${result.better === 'more' ? '≥' : '≤'} ${wanted} ${met ? 'met' : 'missed'}`;
}

function memoryText({ peakMiB }: Side): string {
  return [...peaksByKind(peakMiB)].map(([kind, mib]) => `${kind} ${mib.toFixed(0)}`).join(', ');
}

function costText(side: Side): string {
  const memory = memoryText(side);
  return `${side.cpuSecondsPerGB === undefined ? '' : `, ${short(side.cpuSecondsPerGB)} CPU s/GB`}${memory === '' ? '' : `, peak MiB: ${memory}`}`;
}

/** Three digits, as many as such a measurement is worth. */
export function short(value: number): string {
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  return value.toFixed(digits);
}
