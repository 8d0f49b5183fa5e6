// A plugin of esbuild that turns private members of classes into plain ones: `#bytes` of `Draft` becomes `Draft$bytes`.
// Until V8 has optimized a function, it reads private members through a slower path (docs/decisions/0097).

import { readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { root } from '../source-files.mjs';

const topLevelClass = /^(?:export )?(?:abstract )?class (\w+)(.*)\{\n[\s\S]*?^\}/gm;
const declaration = /^( {2}(?:static |readonly |async |get |set |\*)*)#(\w+)/gm;
/** The constructor must assign such a field, so it need not be defined before. */
const assignedField = /^ {2}(?=readonly #\w+: (?:(?! = ).)*;$)/gm;

/** Subclasses stay as they are: Node.js and libraries enumerate the fields of errors, streams and commands. */
export function withPlainMembers(source) {
  return source.replace(topLevelClass, (text, className, heritage) => {
    if (/\bextends [\w.]+(?:<.*>)? (?:implements .*)?$/.test(heritage)) return text;
    const names = new Set([...text.matchAll(declaration)].map(([, , name]) => name));
    return text
      .replace(assignedField, '  declare ')
      .replace(/(?<=\.|^ {2}(?:[a-z]+ )*\*?)#(\w+)/gm, (all, name) => (names.has(name) ? `${className}$${name}` : all));
  });
}

export const plainMembers = sourcePlugin(withPlainMembers);

/** For the bundles of tests, which are not minified: it also does what quick-spreads.mjs does to the program's bundle. */
export const plainMembersAndQuickSpreads = sourcePlugin((source, path) =>
  withPlainMembers(path.endsWith('.test.ts') ? source : source.replace(/\{(?=\s+\.\.\.)/g, '{ ...void 0,')),
);

function sourcePlugin(rewrite) {
  return {
    name: 'plain-members',
    setup(build) {
      build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        if (!path.startsWith(join(root, 'src') + sep)) return undefined;
        return { contents: rewrite(await readFile(path, 'utf8'), path), loader: 'ts' };
      });
    },
  };
}
