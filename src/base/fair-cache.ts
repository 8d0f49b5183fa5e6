// A bounded cache that users share. When it is full, it evicts the oldest entry of the user who has the most.

interface FairCacheOptions<Value> {
  readonly entriesMax: number;
  readonly onEvict?: (value: Value) => void;
}

export class FairCache<Value> {
  readonly #options: FairCacheOptions<Value>;
  readonly #entries = new Map<string, { readonly value: Value; readonly user: string }>();
  /** Oldest first. */
  readonly #keysByUser = new Map<string, Set<string>>();

  constructor(options: FairCacheOptions<Value>) {
    this.#options = options;
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  set(key: string, value: Value, user: string): void {
    this.remove(key);
    this.#entries.set(key, { value, user });
    this.#keysByUser.set(user, (this.#keysByUser.get(user) ?? new Set<string>()).add(key));
    if (this.#entries.size <= this.#options.entriesMax) return;
    const [oldest = ''] = [...this.#keysByUser.values()].reduce((most, keys) => (keys.size > most.size ? keys : most));
    const evicted = this.remove(oldest);
    if (evicted !== undefined) this.#options.onEvict?.(evicted);
  }

  remove(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    const keys = this.#keysByUser.get(entry.user);
    keys?.delete(key);
    if (keys?.size === 0) this.#keysByUser.delete(entry.user);
    return entry.value;
  }

  removeAll(): Value[] {
    return [...this.#entries.keys()].flatMap((key) => this.remove(key) ?? []);
  }
}
