// Extracts the recipes from the pages, and records which of them have run. A code block is named after its language,
// as in ```sh restore. Every command of a block, and every inline `offshore …` command, must run or be skipped with a
// reason, so that a new recipe cannot go untested.

import { readFileSync } from 'node:fs';
import { type Fence, readFences } from '../three-pcs/page-blocks.ts';

/** One command, or a whole configuration file. */
export interface Recipe {
  readonly source: string;
  readonly text: string;
}

export class Manual {
  readonly passed = new Set<Recipe>();
  readonly skipped = new Map<Recipe, string>();
  readonly #blocks = new Map<string, readonly Recipe[]>();
  readonly #spans = new Map<string, Recipe>();

  constructor(paths: readonly string[]) {
    for (const path of paths) {
      const page = readFileSync(path, 'utf8');
      for (const fence of readFences(page)) {
        const source = `${path}:${fence.line}`;
        const [name = source] = fence.tags;
        if (this.#blocks.has(name)) throw new Error(`${source}: another block is already named ${name}`);
        this.#blocks.set(
          name,
          splitBlock(fence).map((text) => ({ source, text })),
        );
      }
      for (const [, span = ''] of page.replace(/```.*?```/gs, '').matchAll(/`([^`]+)`/g)) {
        const text = span.replace(/\s+/g, ' ');
        this.#spans.set(text, { source: path, text });
      }
    }
  }

  block(name: string): readonly Recipe[] {
    const recipes = this.#blocks.get(name);
    if (recipes === undefined) throw new Error(`No page has a block named ${name}`);
    return recipes;
  }

  inline(text: string): Recipe {
    const recipe = this.#spans.get(text);
    if (recipe === undefined) throw new Error(`No page contains \`${text}\``);
    return recipe;
  }

  inlineMatching(pattern: RegExp): readonly Recipe[] {
    return [...this.#spans.values()].filter(({ text }) => pattern.test(text));
  }

  skip(recipes: readonly Recipe[], reason: string): void {
    for (const recipe of recipes) this.skipped.set(recipe, reason);
  }

  untested(): readonly Recipe[] {
    const inline = this.inlineMatching(/^offshore /);
    return [...this.#blocks.values(), inline]
      .flat()
      .filter((each) => !this.passed.has(each) && !this.skipped.has(each));
  }
}

function splitBlock({ language, text }: Fence): readonly string[] {
  const lines = text.replace(/\\\n */g, '').split('\n');
  if (language === 'console') return lines.filter((line) => line.startsWith('$ ')).map((line) => line.slice(2));
  if (language === 'sh') return lines.map((line) => line.replace(/ +# .*/, '')).filter((line) => line !== '');
  return [text];
}
