// The simulator as a detector: seeds from the first one up, until a checker finds a broken rule or the bounds are reached.

import { bundle } from './bundle.ts';
import type { Detector } from './detector.ts';
import type { PlayedLine } from './play-seeds.ts';
import { runProgram } from './run-program.ts';
import type { WorldName } from '../sim/worlds.ts';

/** The last seed may begin just before the time is up. */
const secondsOfSeedMax = 30;

export const simulator = (world: WorldName): Detector => async (bug, { firstSeed, seedsMax, secondsMax }) => {
  const program = await bundle('test/planted/play-seeds.ts', bug);
  const { output, ended, seconds } = await runProgram(program, [world, ...[firstSeed, seedsMax, secondsMax].map(String)], { secondsMax: secondsMax + secondsOfSeedMax });
  const played = output.split('\n').filter((line) => line.startsWith('{"seed"')).map((line) => JSON.parse(line) as PlayedLine);
  const last = played.at(-1);
  if (last === undefined) return { kind: 'no-verdict', why: `no seed was run: ${output.slice(0, 500)}` };
  if (last.violation === undefined) {
    return ended === 'killed' ? { kind: 'no-verdict', why: `seed ${last.seed + 1} did not finish` } : { kind: 'missed', tried: played.length, seconds };
  }
  const lines = last.violation.split('\n');
  // A history that no order explains names the operation that does not fit.
  const says = [lines[0], lines.find((line) => line.startsWith('✗'))].filter((line) => line !== undefined).join(' ');
  if (!isAboutRule(says)) return { kind: 'no-verdict', why: `seed ${last.seed} fails with ${says}` };
  return { kind: 'noticed', says: says.replace(/^(?:AssertionError: )+/, ''), tried: played.length, seconds, seed: last.seed };
};

/** Assertions state the rule that was broken; any other error only shows that something was. */
function isAboutRule(says: string): boolean {
  return says.startsWith('AssertionError: ') && !/\b(?:Type|Range|Reference|Syntax|Decode)Error\b/.test(says);
}
