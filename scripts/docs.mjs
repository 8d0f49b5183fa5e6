// `npm run docs`: writes the generated pages. `npm run check` fails if one of them is out of date.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { commandsPage } from './commands.mjs';
import { decisions } from './decisions.mjs';
import { httpApi } from './http-api.mjs';
import { read, root } from './source-files.mjs';

async function generatedPages() {
  return Object.entries({
    'docs/commands.md': await commandsPage(),
    'docs/decisions/README.md': decisions(),
    'docs/http-api.md': await httpApi(),
  });
}

/** Returns the problems, one line each. */
export async function checkGeneratedPages() {
  return (await generatedPages())
    .filter(([path, text]) => read(path) !== text)
    .map(([path]) => `${path} is out of date: run \`npm run docs\``);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href)
  for (const [path, text] of await generatedPages()) writeFileSync(join(root, path), text);
