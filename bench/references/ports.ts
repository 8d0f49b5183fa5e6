// Where references listen: above the ports of our own cluster.

import type { Bench } from '../harness/bench.ts';

export function portsOfReferences(bench: Pick<Bench, 'basePort'>): number {
  return bench.basePort + 200;
}
