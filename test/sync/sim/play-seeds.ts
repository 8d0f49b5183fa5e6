// Plays seeds of the simulation until one breaks a rule: `play-seeds FIRST COUNT [--trace]`.

import { World } from './world.ts';

const [first = 1, count = 1] = process.argv.slice(2, 4).map(Number);
const trace = process.argv.includes('--trace') ? console.log : undefined;
for (let seed = first; seed < first + count && process.exitCode === undefined; seed += 1)
  await new World(seed, trace).play().catch((error: Error) => {
    console.log(`seed ${seed}: ${error.constructor.name === 'Violation' ? error.message : error.stack}`);
    process.exitCode = 1;
  });
if (process.exitCode === undefined) console.log(`${count} seeds: all converged, and no saved content was lost`);
