// The paths of one side that may have changed, as a tree of names. A hint only says where to look.

export type HintTree = Map<string, HintTree>;

export class Hints {
  #tree: HintTree = new Map();

  add(path: string): void {
    let level = this.#tree;
    for (const name of path === '' ? [] : path.split('/')) {
      const below = level.get(name) ?? new Map();
      level.set(name, below);
      level = below;
    }
  }

  /** Runs `use` with the hints so far. They are kept if it fails. */
  async consume(use: (tree: HintTree) => Promise<void>): Promise<void> {
    const taken = this.#tree;
    this.#tree = new Map();
    await use(taken).catch((error: unknown) => {
      merge(taken, this.#tree);
      throw error;
    });
  }

  get isEmpty(): boolean {
    return this.#tree.size === 0;
  }
}

function merge(from: HintTree, into: HintTree): void {
  for (const [name, below] of from) {
    const there = into.get(name);
    if (there === undefined) into.set(name, below);
    else merge(below, there);
  }
}
