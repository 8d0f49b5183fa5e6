// Picks the paths of random steps. Paths that earlier steps, links or scoped keys use are preferred, so that steps
// interfere with each other.

import { dirname } from 'node:path';
import { assume } from './model/access.ts';
import { type Entry, entriesOf, entryAt } from './model/tree.ts';
import { pick, type Scenario } from './scenario.ts';

/** Picks a path that exists in the model, or occasionally a path through a symbolic link. */
export function randomPath(scenario: Scenario, matches: (entry: Entry) => boolean = () => true): string {
  const { rng, state, usedPaths, names } = scenario;
  const all = entriesOf(state).filter(({ node }) => !node.isShared);
  const [link, candidates] = [
    pick(
      rng,
      all.filter(({ node }) => node.kind === 'symlink'),
    ),
    all.filter(matches),
  ];
  if (link !== undefined && rng() < 0.15) return rng() < 0.5 ? link.path : `${link.path}/${pick(rng, names)}`;
  const granted = candidates.filter(({ path }) => grantedPaths(scenario).includes(path));
  const preferred =
    granted.length > 0 && rng() < 0.3
      ? granted
      : candidates.filter(({ path }) =>
          usedPaths.some((each) => [path, dirname(path)].includes(each) || dirname(each) === path),
        );
  const entry = pick(rng, preferred.length > 0 && rng() < 0.6 ? preferred : candidates);
  assume(entry !== undefined);
  return entry.path;
}

/** Picks a destination path, which may already exist. */
export function randomDestination(scenario: Scenario, matches: (entry: Entry) => boolean = () => true): string {
  const { rng, usedPaths, names } = scenario;
  const vacant = grantedPaths(scenario).filter((path) => entryAt(scenario.state, path) === undefined);
  if (vacant.length > 0 && rng() < 0.4) return pick(rng, vacant);
  if (rng() < 0.25) return pick(rng, usedPaths);
  return `${randomPath(scenario, (entry) => entry.node.kind === 'directory' && matches(entry))}/${pick(rng, names)}`;
}

/** The paths of links, scoped keys and grants. Steps prefer them, so that these directories get swapped and restored. */
function grantedPaths({ links, state }: Scenario): readonly string[] {
  return [
    ...links.map(({ link }) => link.path),
    ...[...state.scopes.values()].map(({ firstPath }) => firstPath),
    ...state.shares.map(({ lastPath }) => lastPath),
  ];
}
