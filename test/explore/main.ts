// `npm run prove -- explore`: explores the configurations one after the other. Bundled with an altered `src/`, it judges that core instead.
// Exit 0: no property broke; 1: one did, and the shortest way there was printed; 2: wrong use.

import { readArguments } from './arguments.ts';
import type { Configuration } from './configuration.ts';
import { explore } from './explore.ts';
import type { Findings } from './explore.ts';
import { act } from './act.ts';
import { tell } from './story.ts';

function main(): number {
  const { chosen, ...limits } = readArguments();
  let failed = 0;
  for (const configuration of chosen) {
    const findings = explore(configuration, limits);
    process.stdout.write(`${summaryOf(configuration, findings)}\n`);
    if (findings.end.kind !== 'broken') continue;
    failed += 1;
    process.stdout.write(`${findings.end.property}\n${tell(configuration, findings.end.events, act)}\n\n`);
  }
  process.stdout.write(`${chosen.length - failed} passed, ${failed} failed\n`);
  return failed === 0 ? 0 : 1;
}

function summaryOf({ name, nodes, terms, entries, messages }: Configuration, { end, states, ways, depth, seconds }: Findings): string {
  const count = (value: number): string => value.toLocaleString('en');
  return `${name}: ${nodes} nodes, ${terms} terms, ${entries} entries, ${messages} messages: ${end.kind}, `
    + `${count(states)} states, ${count(ways)} transitions, depth ${depth}, ${seconds.toFixed(1)} s`;
}

process.exitCode = main();
