// The names that directories had a short while ago. The watch reports a change by the path that it had then, and the
// mount may already have applied a later move: its own, or one that a lookup found. Those paths must still reach the
// directory, until all that the kernel cached before the move has expired.

import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { LruCache } from '../base/lru-cache.ts';
import type { KernelNode, NodeTable, Place } from './core/node-table.ts';

interface Holder {
  /** Not the node itself, so that the table can forget it. */
  readonly id: number;
  readonly expiresMs: number;
}

export class FormerNames {
  readonly #holders = new LruCache<string, readonly Holder[]>(limits.mountFormerNamesMax);
  readonly #table: NodeTable;
  readonly #clock: Clock;
  readonly #cacheMs: number;
  #lastExpiresMs = -Infinity;

  constructor(table: NodeTable, clock: Clock, cacheMs: number) {
    this.#table = table;
    this.#clock = clock;
    this.#cacheMs = cacheMs;
  }

  add(place: Place, { id }: KernelNode): void {
    this.#lastExpiresMs = this.#clock.monotonicMs() + this.#cacheMs;
    const others = (this.#holders.peek(keyOf(place)) ?? []).filter((holder) => holder.id !== id);
    const holders = [...others, { id, expiresMs: this.#lastExpiresMs }];
    this.#holders.set(keyOf(place), holders.slice(-limits.mountFormerHoldersMax));
  }

  addPath(path: string, directory: KernelNode): void {
    const places = [this.#table.placeOf(path), ...this.along(path).filter(({ isLast }) => isLast)];
    for (const place of places) if (place !== undefined) this.add(place, directory);
  }

  /** The places along a path that can be reached only through a former name. `isLast` marks the path's own name. */
  along(path: string): (Place & { readonly isLast: boolean })[] {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#lastExpiresMs) return [];
    const names = this.#table.namesOf(path);
    const places = [];
    let current: KernelNode | undefined = this.#table.root;
    let former = new Set<KernelNode>();
    for (const [at, name] of names.entries()) {
      const next = new Set<KernelNode>();
      for (const parent of former) {
        places.push({ parent, name, isLast: at === names.length - 1 });
        const child = parent.children.get(name);
        if (child !== undefined) next.add(child);
      }
      for (const parent of current === undefined ? former : [current, ...former]) {
        for (const { id, expiresMs } of this.#holders.peek(keyOf({ parent, name })) ?? []) {
          const holder = this.#table.get(id);
          if (holder !== undefined && nowMs < expiresMs) next.add(holder);
        }
      }
      current = current?.children.get(name);
      if (current !== undefined) next.delete(current);
      former = next;
    }
    return places;
  }
}

function keyOf({ parent, name }: Place): string {
  return `${parent.id}/${name}`;
}
