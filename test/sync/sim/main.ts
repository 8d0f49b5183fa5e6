// `npm run prove -- sync-sim` plays seeds of the simulation, and then looks for each planted bug.

import { bundle } from '../../planted/bundle.ts';
import { runProgram } from '../../planted/run-program.ts';
import { toldOptions, whole } from '../../support/told-options.ts';
import { bugs } from './bugs.ts';

const { seeds, seed } = toldOptions(
  { name: 'sync-sim', about: 'Simulates three laptops that sync a folder.' },
  { seeds: whole(2000, 'the number of seeds'), seed: whole(0, 'replay only this seed, and print every event') },
);
const play = async (bug: (typeof bugs)[number] | undefined, words: readonly string[]) =>
  runProgram(await bundle('test/sync/sim/play-seeds.ts', bug), words, { secondsMax: 60 + seeds });

const unaltered = await play(undefined, seed === 0 ? ['1', String(seeds)] : [String(seed), '1', '--trace']);
process.stdout.write(unaltered.output);
let missed = 0;
for (const bug of seed === 0 && unaltered.status === 0 ? bugs : []) {
  const { output } = await play(bug, ['1', String(seeds)]);
  // A crash is no verdict.
  const isNoticed = /^seed \d+: [^\n]*\n$/.test(output);
  missed += isNoticed ? 0 : 1;
  process.stdout.write(`${isNoticed ? 'noticed' : 'MISSED'} ${bug.id} (${bug.what}): ${output.slice(0, 150).trim()}\n`);
}
process.exitCode = unaltered.status === 0 && missed === 0 ? 0 : 1;
