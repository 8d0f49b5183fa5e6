// The exhaustive search of the Raft core as a detector: one of its configurations, by name, up to a number of states.

import { bundle } from './bundle.ts';
import type { Detector } from './detector.ts';
import { runProgram } from './run-program.ts';

const statesMax = 2_000_000;

export function exploration(configuration: string): Detector {
  return async (bug) => {
    const { output, seconds } = await runProgram(await bundle('test/explore/main.ts', bug), [configuration, '--states', String(statesMax)], { secondsMax: 180 });
    const states = /: (\w+), ([\d,]+) states/.exec(output);
    if (states?.[2] === undefined) return { kind: 'no-verdict', why: `the search did not finish: ${output.slice(-500)}` };
    const tried = Number(states[2].replaceAll(',', ''));
    // The property that broke follows the summary.
    return states[1] === 'broken' ? { kind: 'noticed', says: output.split('\n')[1] ?? '', tried, seconds } : { kind: 'missed', tried, seconds };
  };
}
