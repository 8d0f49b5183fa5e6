// The layout planner on paper scale: a thousand seeders in twenty zones, which come, grow and die at random. Prints how long a plan takes, how
// even the places are, and how many moved against how many had to. Fails when places are crowded, uneven, or moved without need.

import { randomInt, seededRng } from '../../src/base/rng.ts';
import { formatStorageClass, widthOf } from '../../src/model/storage-class.ts';
import { storage, toldOptions, whole } from '../support/told-options.ts';
import { Fleet, type Replanned } from './fleet.ts';

const TB = 1e12;
/** What `docs/performance.md` promises. */
const unevennessMax = 0.05;
const movementMax = 1.1;

const { seeders, zones, events, seed, class: storageClass, portion } = toldOptions({ name: 'planner', about: 'Plans layouts for a large cluster while seeders join and leave, and measures time, balance and data movement.' }, {
  seeders: whole(1000, 'seeders'), zones: whole(20, 'zones'), events: whole(200, 'number of membership changes'), seed: whole(1, 'random seed'),
  class: storage('the storage class'), portion: whole(1024, 'partition slots filled per plan'),
});

const rng = seededRng(seed);
const fleet = new Fleet({ storageClass, portion });
const place = (): { readonly zone: string; readonly capacityBytes: number } => ({ zone: `zone-${randomInt(rng, 1, zones)}`, capacityBytes: randomInt(rng, 4, 16) * TB });
for (let i = 0; i < seeders; i += 1) fleet.join({ ...place(), zone: `zone-${(i % zones) + 1}` });

interface Account extends Replanned {
  readonly needed: number;
  readonly unevenness: number;
}

const accounts = new Map<string, Account[]>();

/** What leaves must move, and what came or grew must be filled: nothing can do with less. */
function account(kind: string, change: () => number): void {
  const needed = change();
  const replanned = fleet.replan();
  accounts.set(kind, [...(accounts.get(kind) ?? []), { ...replanned, needed, unevenness: fleet.unevenness() }]);
}

function lose(count: number): number {
  const loads = fleet.loads();
  let places = 0;
  for (let i = 0; i < count; i += 1) {
    const gone = fleet.members[randomInt(rng, 0, fleet.members.length - 1)];
    if (gone === undefined) continue;
    places += loads.get(gone.id) ?? 0;
    fleet.change(gone.id, { state: 'down' });
  }
  return places;
}

function join(count: number): number {
  const joined = Array.from({ length: count }, () => fleet.join(place()));
  const quota = fleet.quota();
  return joined.reduce((sum, id) => sum + (quota.get(id) ?? 0), 0);
}

function grow(): number {
  const grown = fleet.members[randomInt(rng, 0, fleet.members.length - 1)];
  if (grown === undefined) return 0;
  fleet.change(grown.id, { capacityBytes: grown.capacityBytes * 2 });
  return (fleet.quota().get(grown.id) ?? 0) - (fleet.loads().get(grown.id) ?? 0);
}

account('first layout', () => 0);
for (let i = 0; i < events; i += 1) {
  const draw = rng();
  if (draw < 0.4) account('one joins', () => join(1));
  else if (draw < 0.8) account('one is lost', () => lose(1));
  else if (draw < 0.9) account('one doubles', grow);
  else if (draw < 0.95) account('twenty join', () => join(20));
  else account('ten are lost', () => lose(10));
}

const line = (cells: readonly string[]): void => void process.stdout.write(`${cells.map((cell, i) => (i === 0 ? cell.padEnd(14) : cell.padStart(16))).join('')}\n`);
process.stdout.write(`${formatStorageClass(storageClass)}, ${fleet.members.length} seeders in ${zones} zones, ${fleet.lists.length} partitions of ${widthOf(storageClass)}\n`);
line(['', 'times', 'slowest plan', 'plans each', 'slots moved', 'needed', 'moved / needed', 'max deviation']);
const problems: string[] = [];
for (const [kind, all] of accounts) {
  const sum = (of: (each: Account) => number): number => all.reduce((total, each) => total + of(each), 0);
  const moved = sum((each) => each.movedPlaces);
  const needed = sum((each) => each.needed);
  const unevenness = Math.max(...all.map((each) => each.unevenness));
  const ratio = needed === 0 ? undefined : moved / needed;
  line([
    kind, String(all.length), `${Math.max(...all.map((each) => each.planMsMax)).toFixed(0)} ms`, (sum((each) => each.plans) / all.length).toFixed(1), String(moved), needed.toFixed(0),
    ratio === undefined ? '-' : ratio.toFixed(2), `${(100 * unevenness).toFixed(1)} %`,
  ]);
  if (unevenness > unevennessMax) problems.push(`after "${kind}" a seeder was ${(100 * unevenness).toFixed(1)} % off its quota`);
  if (ratio !== undefined && ratio > movementMax) problems.push(`"${kind}" moved ${ratio.toFixed(2)} times the minimum`);
}
if (zones >= widthOf(storageClass) && fleet.crowded() > 0) problems.push(`${fleet.crowded()} lists have two copies in one zone`);
process.stdout.write(`${problems.length === 0 ? 'all checks passed' : problems.join('\n')}\n`);
process.exitCode = problems.length === 0 ? 0 : 1;
