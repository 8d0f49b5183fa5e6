// A map that evicts its least recently used entries when their total weight exceeds a limit. The order is kept in a
// linked list, because a Map finds its first key only by stepping over all the deleted keys before it.

export interface LruOptions<Value> {
  /** The weight of an entry; 1 by default, so that the limit counts entries. */
  readonly weightOf?: (value: Value) => number;
  /** Called for entries that the limit evicts, but not for deleted or replaced entries. */
  readonly onEvict?: (value: Value) => void;
}

interface LruNode<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly weight: number;
  older: LruNode<Key, Value> | undefined;
  newer: LruNode<Key, Value> | undefined;
}

export class LruCache<Key, Value> {
  readonly #weightMax: number;
  readonly #options: LruOptions<Value>;
  readonly #links = new Map<Key, LruNode<Key, Value>>();
  #oldest: LruNode<Key, Value> | undefined;
  #newest: LruNode<Key, Value> | undefined;
  #weight = 0;

  constructor(weightMax: number, options: LruOptions<Value> = {}) {
    this.#weightMax = weightMax;
    this.#options = options;
  }

  has(key: Key): boolean {
    return this.#links.has(key);
  }

  /** Like `get`, but does not count as a use. */
  peek(key: Key): Value | undefined {
    return this.#links.get(key)?.value;
  }

  get(key: Key): Value | undefined {
    const link = this.#links.get(key);
    if (link === undefined) return undefined;
    this.#unlink(link);
    this.#append(link);
    return link.value;
  }

  /** An entry that exceeds the limit by itself empties the cache. */
  set(key: Key, value: Value): void {
    this.delete(key);
    const link = { key, value, weight: this.#options.weightOf?.(value) ?? 1, older: undefined, newer: undefined };
    this.#links.set(key, link);
    this.#append(link);
    while (this.#weight > this.#weightMax && this.#oldest !== undefined) {
      const evicted = this.#oldest;
      this.delete(evicted.key);
      this.#options.onEvict?.(evicted.value);
    }
  }

  delete(key: Key): boolean {
    const link = this.#links.get(key);
    if (link === undefined) return false;
    this.#unlink(link);
    return this.#links.delete(key);
  }

  clear(): void {
    this.#links.clear();
    this.#oldest = undefined;
    this.#newest = undefined;
    this.#weight = 0;
  }

  /** A copy of the entries, least recently used first. */
  entries(): (readonly [Key, Value])[] {
    const entries: (readonly [Key, Value])[] = [];
    for (let link = this.#oldest; link !== undefined; link = link.newer) entries.push([link.key, link.value]);
    return entries;
  }

  #append(link: LruNode<Key, Value>): void {
    link.older = this.#newest;
    link.newer = undefined;
    if (this.#newest === undefined) this.#oldest = link;
    else this.#newest.newer = link;
    this.#newest = link;
    this.#weight += link.weight;
  }

  #unlink({ older, newer, weight }: LruNode<Key, Value>): void {
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    this.#weight -= weight;
  }
}
