// A hundred thousand lines into the shell, random characters and damaged commands, over files whose names want to steer the terminal, are no
// UTF-8, or run from right to left. Fails at the first line that throws, hangs, leaves its folder, or sends a control character to the screen.

import { fuzz } from '../shell/fuzz-lines.ts';
import { toldOptions, whole } from '../support/told-options.ts';

const portion = 2500;

const { lines, seed: first } = toldOptions({ name: 'fuzz', about: 'Fuzzes the shell with random and malformed lines, and checks for crashes, hangs and leaked escape sequences.' }, {
  lines: whole(100_000, `total number of lines (${portion} per seed)`, portion), seed: whole(1, 'the first seed'),
});

const startMs = performance.now();
for (let done = 0, seed = first; done < lines; done += portion, seed += 1) {
  // One in four: they are refused by the parser most of the time.
  await fuzz({ lines: portion, kind: seed % 4 === 0 ? 'random-text' : 'commands', seed });
  if ((done / portion) % 4 === 3) process.stdout.write(`${((performance.now() - startMs) / 1000).toFixed(0).padStart(5)} s  ${done + portion} lines, seeds ${first} to ${seed}\n`);
}
process.stdout.write('every line returned an exit status, and no unescaped control characters reached the terminal\n');
