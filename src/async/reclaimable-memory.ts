// Registry of the pools and caches that the process empties when it is idle (`platform/memory/idle-memory.ts`).

export interface ReclaimableMemory {
  /** Frees memory that is not in use. */
  releaseMemory(): void | Promise<void>;
}

/** Weak, so that an owner need not unregister. */
const owners = new Set<WeakRef<ReclaimableMemory>>();

export function registerReclaimableMemory(owner: ReclaimableMemory): void {
  owners.add(new WeakRef(owner));
}

export async function reclaimMemory(): Promise<void> {
  for (const reference of [...owners]) {
    const owner = reference.deref();
    if (owner === undefined) owners.delete(reference);
    else await owner.releaseMemory();
  }
}
