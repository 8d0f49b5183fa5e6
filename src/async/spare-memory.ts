// Registry of the pools and caches that the process empties when it is idle (`platform/memory/idle-memory.ts`).

export interface SpareMemory {
  /** Frees memory that is not in use. */
  releaseMemory(): void | Promise<void>;
}

/** Weak, so that an owner need not unregister. */
const owners = new Set<WeakRef<SpareMemory>>();

export function registerSpareMemory(owner: SpareMemory): void {
  owners.add(new WeakRef(owner));
}

export async function releaseSpareMemory(): Promise<void> {
  for (const reference of [...owners]) {
    const owner = reference.deref();
    if (owner === undefined) owners.delete(reference);
    else await owner.releaseMemory();
  }
}
