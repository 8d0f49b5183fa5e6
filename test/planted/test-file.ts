// One file of tests as a detector: the name of the first test that fails is the rule that was broken.

import { bundle } from './bundle.ts';
import type { Detector } from './detector.ts';
import { runProgram } from './run-program.ts';

export function testFile(path: string): Detector {
  return async (bug) => {
    const { output, ended, seconds } = await runProgram(await bundle(path, bug), [], { secondsMax: 30 });
    const tried = [...output.matchAll(/^\s*Total:\s+(\d+)/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
    const failure = /^\s*FAIL\s.*?"(.*)"\n\s*(.*)$/m.exec(output);
    if (failure?.[1] !== undefined && !isAccident(failure[2] ?? '')) return { kind: 'noticed', says: failure[1], tried, seconds };
    if (ended === 'killed' || tried === 0) return { kind: 'no-verdict', why: `${path} did not finish: ${output.slice(-500)}` };
    return { kind: 'missed', tried, seconds };
  };
}

/** The program stumbled: the test did not get as far as its rule. */
function isAccident(message: string): boolean {
  return /^Cannot (?:read|set) properties|is not (?:a function|defined|iterable)/.test(message);
}
