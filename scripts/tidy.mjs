// House rules that a text can be checked for (docs/STYLE.md). A rule with exceptions names them here, with the reason.

import { pathToFileURL } from 'node:url';
import { checkCitations } from './cited-pages.mjs';
import { layerOf } from './layers.mjs';
import { codeOf, filesBelow, read } from './source-files.mjs';

const fileLinesMax = 400;
/** The bounds of the core are in one file, by the rule that keeps them (docs/ARCHITECTURE.md, G6). */
const longFiles = ['src/base/limits.ts'];

/** Pattern over code without comments and strings, and where it applies. */
const rules = [
  { name: 'no `any`', pattern: /[:<|&(]\s*any\b(?!\s*[(:.?])|\bas any\b|\bany\[\]|=\s*any\s*;/g, where: all },
  { name: 'no `enum`: use a union type', pattern: /\benum\s+\w+\s*\{/g, where: all },
  { name: 'no `!` after a value: use mustExist', pattern: /[\w)\]]!(?=\s*[.,;)\]}[]|\s*$|\s+(?:as|in|of|instanceof)\b)/gm, where: all },
  { name: 'no default exports', pattern: /\bexport\s+default\b/g, where: all },
  { name: 'no `export *`: import from the defining file', pattern: /\bexport\s+\*/g, where: all },
  { name: 'no namespace', pattern: /\bnamespace\s+\w+\s*\{/g, where: all },
  { name: 'no console: use the logger or the output streams of the command', pattern: /\bconsole\s*\./g, where: inProduct },
  { name: 'time, timers, randomness and fetch must be injected through ports', pattern: /\bDate\.now\b|\bMath\.random\b|\bset(?:Timeout|Interval)\s*\(|(?<![.\w#])fetch\s*\(/g, where: (path) => inProduct(path) && !path.startsWith('src/platform/') && layerOf(path).layer !== 'page' },
  { name: 'pure code must not use promises, clocks or process', pattern: /\bPromise\b|\basync\b|\bawait\b|\bnew Date\(\)|\bDate\.now\b|\bMath\.random\b|\bprocess\.|\bperformance\b/g, where: isPure },
];

function all() {
  return true;
}

function inProduct(path) {
  return layerOf(path).layer !== 'test' && path.startsWith('src/');
}

function isPure(path) {
  return ['base', 'model', 'core'].includes(layerOf(path).layer);
}

/** Words that mean unfinished work or a silenced check, wherever they stand. */
const bannedWords = /\b(?:TODO|FIXME|XXX)\b|@ts-(?:ignore|nocheck|expect-error)|eslint-disable/;

/** Problems, one line each. */
export function checkTidy() {
  const sources = [...filesBelow('src', ['.ts', '.tsx']), ...filesBelow('test', ['.ts']), ...filesBelow('bench', ['.ts'])];
  const scripts = [...filesBelow('scripts', ['.mjs']), 'build.mjs'];
  return [...sources.flatMap(checkSource), ...scripts.flatMap((path) => checkText(path, read(path))), ...unusedNames(sources), ...checkCitations()];
}

/** An event or metric that nothing writes, and a bound that nothing keeps, only look done. */
function unusedNames(sources) {
  const catalogue = 'src/observe/catalogue.ts';
  const limitFiles = sources.filter((path) => inProduct(path) && path.startsWith('src/base/limits'));
  const product = sources.filter((path) => inProduct(path) && path !== catalogue).map(read).join('\n');
  const named = [
    ...[...read(catalogue).matchAll(/^  '([a-z.-]+)': \{ fields/gm)].map(([, name]) => ({ path: catalogue, name, used: product.includes(`'${name}'`) })),
    ...[...read(catalogue).matchAll(/^  (offshore_\w+): \{/gm)].map(([, name]) => ({ path: catalogue, name, used: product.includes(`'${name}'`) })),
    ...limitFiles.flatMap((path) => [...read(path).matchAll(/^  (\w+): /gm)].map(([, name]) => ({ path, name, used: product.includes(`limits.${name}`) }))),
  ];
  return named.filter(({ used }) => !used).map(({ path, name }) => `${path}: ${name} is declared but never used`);
}

function checkSource(path) {
  const text = read(path);
  const code = codeOf(text);
  const problems = checkText(path, text);
  for (const { name, pattern, where } of rules) {
    if (!where(path)) continue;
    for (const match of code.matchAll(pattern)) problems.push(`${path}:${lineOf(code, match.index)}: ${name}`);
  }
  if (path.endsWith('/index.ts')) problems.push(`${path}: no barrels: import from the defining file`);
  if (!/^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.test|\.d)?\.tsx?$/.test(path.split('/').at(-1))) problems.push(`${path}: file names must be kebab-case`);
  // Files that run a contract suite end otherwise; scripts/test.mjs refuses any file in which no test ran.
  if (/from 'uvu'/.test(text) && path.endsWith('.test.ts') && !/^\s*\w+\.run\(\);$/m.test(text)) problems.push(`${path}: a test file must call test.run(), or its tests do not run`);
  return problems;
}

function checkText(path, text) {
  const problems = [];
  const lines = text.split('\n');
  // Tests say in their names what they are about.
  if (!/^(?:#!.*\n)?\/\/ \S/.test(text) && !path.endsWith('.test.ts')) problems.push(`${path}:1: the file must begin with a comment that describes its purpose`);
  if (lines.length - 1 > fileLinesMax && !longFiles.includes(path)) problems.push(`${path}: ${lines.length - 1} lines; the limit is ${fileLinesMax}, so split the file`);
  lines.forEach((line, i) => {
    if (bannedWords.test(line) && path !== 'scripts/tidy.mjs') problems.push(`${path}:${i + 1}: unfinished work or a silenced check`);
    if (/[ \t]$/.test(line) || line.includes('\t')) problems.push(`${path}:${i + 1}: tabs and trailing spaces are not allowed`);
  });
  return problems;
}

function lineOf(text, at) {
  return text.slice(0, at).split('\n').length;
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const problems = checkTidy();
  for (const problem of problems) console.log(problem);
  console.log(problems.length === 0 ? '1 passed, 0 failed' : `0 passed, ${problems.length} failed`);
  process.exitCode = problems.length === 0 ? 0 : 1;
}
