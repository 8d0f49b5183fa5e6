// Checks that the pages and sections cited or linked by comments and documents exist. Citations look like this:
// docs/ARCHITECTURE.md, "Placement"   src/storage/kv/DESIGN.md, L1   docs/decisions/0096   (G4)   (pitfall P8)

import { dirname, join, normalize } from 'node:path';
import { commentsOf, filesBelow, read } from './source-files.mjs';

/** Safety rules and pitfalls are cited by label alone, and each kind is defined on one page. */
const labelPages = [
  { cited: /\((G\d+)\b|\brule (G\d+)\b/g, page: 'docs/ARCHITECTURE.md' },
  { cited: /\((P\d+)\b|\bpitfalls? (P\d+)\b/g, page: 'src/raft/DESIGN.md' },
];
/** Pages of other projects: LevelDB's. */
const externalPages = ['doc/log_format.md', 'doc/table_format.md'];
const sourcePath = /^(?:src|test|bench|scripts|docs|packaging)\/[\w./-]*$/;

/** Problems, one line each, of all sources and documents. */
export function checkCitations() {
  const pages = [
    'README.md',
    ...filesBelow('docs', ['.md']),
    ...filesBelow('src', ['.md']),
    ...filesBelow('bench', ['.md']),
  ];
  const sources = [
    ...['src', 'test', 'bench'].flatMap((directory) => filesBelow(directory, ['.ts', '.tsx'])),
    ...filesBelow('scripts', ['.mjs']),
    'build.mjs',
  ];
  const files = new Set(
    ['src', 'test', 'bench', 'scripts', 'docs', 'packaging'].flatMap((directory) => filesBelow(directory)),
  );
  const known = { pages: new Map([...pages, 'CHANGELOG.md'].map((path) => [path, read(path)])), files };
  return [
    ...sources.flatMap((path) => problemsOfSource(path, read(path), known)),
    ...pages.flatMap((path) => problemsOfPage(path, read(path), known)),
  ];
}

/** `known.pages`: the text of each page by its path; `known.files`: paths that may be named. */
export function problemsOfSource(path, text, known) {
  // A citation may continue on the next line of its comment.
  const comments = commentsOf(text).replace(/\n[ \t]*(?:\/\/|\*(?!\/))/g, (gap) => ' '.repeat(gap.length));
  return [...citedPages(path, comments, text, known), ...citedLabels(path, comments, text, known)];
}

export function problemsOfPage(path, text, known) {
  const prose = text.replace(/^```[\s\S]*?^```/gm, (block) => block.replace(/[^\n]/g, ' '));
  const unlinked = prose.replace(/\]\([^)\s]+\)/g, (target) => ' '.repeat(target.length)).replaceAll('\n', ' ');
  const problems = citedPages(path, unlinked, text, known);
  const report = (at, problem) => problems.push(`${path}:${lineOf(text, at)}: ${problem}`);
  for (const { index, 1: target } of prose.matchAll(/\]\(([^)\s]+)\)/g)) {
    if (/^[a-z]+:/.test(target)) continue;
    const [file, anchor] = target.split('#');
    const page = file === '' ? path : normalize(join(dirname(path), file));
    if (!known.pages.has(page) && !known.files.has(page) && !isDirectory(page, known))
      report(index, `links to ${page}, which does not exist`);
    else if (anchor !== undefined && !anchorsOf(known.pages.get(page) ?? '').includes(anchor))
      report(index, `links to #${anchor}, which is not a heading in ${page}`);
  }
  for (const { index, 1: named } of prose.matchAll(/`([^`\n]+)`/g)) {
    if (isMissing(named, known)) report(index, `names ${named}, which does not exist`);
  }
  return problems;
}

function citedPages(path, prose, text, known) {
  const problems = [];
  const report = (at, problem) => problems.push(`${path}:${lineOf(text, at)}: ${problem}`);
  for (const match of prose.matchAll(
    /(?<![\w/.:*-])((?:[\w.-]+\/)*[\w-]+\.md)\b`?(,? (?:sections? )?\d[\d.]*\b)?(?:,\s+(?:"([^"]+)"|([A-Z]\d+)\b))?/g,
  )) {
    const [, cited, number, heading, label] = match;
    const page = resolvePage(path, cited, known);
    const body = known.pages.get(page);
    // A bare "DESIGN.md" may be a generic mention.
    if (externalPages.includes(cited) || (cited === 'DESIGN.md' && body === undefined)) continue;
    if (body === undefined) report(match.index, `cites ${cited}, which does not exist`);
    else if (number !== undefined)
      report(match.index, `cites${number} of ${cited}: write the heading, as in ${cited}, "Heading"`);
    else if (heading !== undefined && !headingsOf(body).includes(heading.replace(/\s+/g, ' ')))
      report(match.index, `cites "${heading}", which is not a heading in ${page}`);
    else if (label !== undefined && !hasLabel(body, label))
      report(match.index, `cites ${label}, which is not defined in ${page}`);
  }
  for (const { index, 1: long, 2: short } of prose.matchAll(
    /\bdocs\/decisions\/(\d{4})\b(?!-)|\bdecision (\d{4})\b/g,
  )) {
    const number = long ?? short;
    if (![...known.pages.keys()].some((page) => page.startsWith(`docs/decisions/${number}-`)))
      report(index, `cites decision ${number}, which does not exist`);
  }
  return problems;
}

/** Whether a code span looks like a source path, full or partial, that does not exist. */
function isMissing(named, known) {
  if (/^[\w./-]*\w\.ts$/.test(named)) return ![...known.files].some((file) => `/${file}`.endsWith(`/${named}`));
  if (!sourcePath.test(named) || named.endsWith('.md') || /\/\d{4}$/.test(named)) return false;
  return !known.files.has(named) && !known.files.has(`${named}.ts`) && !isDirectory(named, known);
}

function citedLabels(path, prose, text, known) {
  return labelPages.flatMap(({ cited, page }) =>
    [...prose.matchAll(cited)]
      .map((match) => ({ at: match.index, label: match[1] ?? match[2] }))
      .filter(({ label }) => !hasLabel(known.pages.get(page) ?? '', label))
      .map(({ at, label }) => `${path}:${lineOf(text, at)}: cites ${label}, which is not defined in ${page}`),
  );
}

/** Resolves a citation from the root, relative to the citing page, or to the nearest DESIGN.md. */
function resolvePage(from, cited, known) {
  if (known.pages.has(cited)) return cited;
  if (from.endsWith('.md')) return normalize(join(dirname(from), cited));
  if (cited !== 'DESIGN.md') return cited;
  for (let directory = dirname(from); directory !== '.'; directory = dirname(directory))
    if (known.pages.has(`${directory}/${cited}`)) return `${directory}/${cited}`;
  return cited;
}

function isDirectory(path, { files }) {
  const directory = path.endsWith('/') ? path : `${path}/`;
  return [...files].some((file) => file.startsWith(directory));
}

function headingsOf(page) {
  return [...page.matchAll(/^#+ (.+)$/gm)].map(([, heading]) => heading);
}

/** Generates anchors as GitHub does. */
function anchorsOf(page) {
  return headingsOf(page).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function hasLabel(page, label) {
  return page.includes(`\n| ${label} |`);
}

function lineOf(text, at) {
  return text.slice(0, at).split('\n').length;
}
