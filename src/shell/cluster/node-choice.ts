// Nodes that somebody named, out of those that were found.

import type { FoundNode } from '../../client/admin/node-ping.ts';
import { quoteName, UsageProblem } from '../failure.ts';
import { byName } from '../reports/tracker-rows.ts';

/** All of them when none is named. */
export function chosenNodes<Node extends Pick<FoundNode, 'name' | 'role'>>(found: readonly Node[], names: readonly string[]): readonly Node[] {
  const unknown = names.find((name) => found.every((node) => node.name !== name));
  if (unknown !== undefined) throw new UsageProblem(`unknown node ${quoteName(unknown)}. Known nodes: ${found.map(({ name }) => name).join(', ')}`);
  // Trackers first.
  const sorted = [...found].sort((left, right) => (left.role === right.role ? byName(left, right) : left.role === 'tracker' ? -1 : 1));
  return names.length === 0 ? sorted : sorted.filter(({ name }) => names.includes(name));
}
