// Appends the results of a run to a file, as one line of JSON. The table of planted bugs is built from it.
// `sources` is a hash of the code under test, so that figures are only combined across runs of the same code.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export class Ledger {
  readonly #file: string;
  readonly #code: { readonly revision: string; readonly sources: string };

  /** Before anything is tried: the code may be edited meanwhile. `sources`: folders that hold what is under test. */
  constructor(file: string, sources: readonly string[]) {
    this.#file = file;
    this.#code = { revision: execFileSync('git', ['rev-parse', '--short=10', 'HEAD'], { encoding: 'utf8' }).trim(), sources: hashOf(sources) };
  }

  record(figures: object): void {
    appendFileSync(this.#file, `${JSON.stringify({ date: new Date().toISOString(), ...this.#code, ...figures })}\n`);
  }
}

/** Over paths and contents, tests left out: the revision alone does not tell what was changed and not committed. */
function hashOf(folders: readonly string[]): string {
  const hash = createHash('sha256');
  for (const folder of folders) {
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'));
    for (const file of files.sort()) hash.update(`${folder}/${file}\0`).update(readFileSync(join(folder, file))).update('\0');
  }
  return hash.digest('hex').slice(0, 16);
}
