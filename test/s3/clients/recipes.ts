// Reads a client's recipe from a page of the manual, so that a proof runs what users copy.
// A recipe is the first code span in the client's table row, or the first code block under the client's heading.

import { readFileSync } from 'node:fs';

/** Replaces upper-case placeholders such as URL with `values`. Undefined if the page has no recipe for the client. */
export function readRecipe(
  { page, client }: { readonly page: string; readonly client: string },
  values: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const text = readFileSync(page, 'utf8');
  const inRow = new RegExp(`^\\| ${client} \\| \`([^\`]+)\``, 'im');
  const inBlock = new RegExp(`^### ${client}\\b[^#]*?^\`{3}\\w*\\n([^\`]+)`, 'im');
  const recipe = (inRow.exec(text) ?? inBlock.exec(text))?.[1];
  return recipe?.replace(/\b[A-Z_]+\b/g, (word) => values[word] ?? word);
}
