// Stores a long list as blobs. The ids of its items decide where a blob ends, so unchanged parts are stored only once.

import { encodeShape, type Shape } from '../../base/shape.ts';
import type { RoundContext } from './round.ts';

export class ListWriter<Item> {
  readonly #options: { readonly shape: Shape<readonly Item[]>; readonly meanLength: number };
  readonly #deps: Pick<RoundContext, 'repository' | 'writer'>;
  #items: Item[] = [];

  constructor(
    options: { readonly shape: Shape<readonly Item[]>; readonly meanLength: number },
    deps: Pick<RoundContext, 'repository' | 'writer'>,
  ) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Returns true if the caller must now call `flush`. */
  add(id: string, item: Item): boolean {
    const half = this.#options.meanLength / 2;
    const length = this.#items.push(item);
    return length >= half && (Number.parseInt(id.slice(-7), 16) % half === 0 || length >= 16 * half);
  }

  /** Returns the id of the new blob, unless there were no items. */
  async flush(): Promise<readonly string[]> {
    if (this.#items.length === 0) return [];
    const bytes = encodeShape(this.#options.shape, this.#items.splice(0));
    const id = await this.#deps.writer.addMetadata(bytes);
    this.#deps.repository.lists.set(id, bytes);
    return [id];
  }
}
