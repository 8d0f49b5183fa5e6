// The words of `find` as a plan: tests that trackers evaluate (model/find-test.ts), settings, and what is done with a match.

import type { Compare, FindTest } from '../../model/find-test.ts';
import type { NodeKind } from '../../model/node-info.ts';

export interface FindPlan {
  readonly paths: readonly string[];
  readonly test: FindTest;
  /** Every path that -newer compares with. */
  readonly references: readonly string[];
  readonly minDepth: number;
  readonly maxDepth: number;
  readonly action: 'print' | 'print0' | 'delete' | 'exec';
  /** What -exec runs, `{}` standing for the path; `all`: once, with all of them. */
  readonly command: { readonly words: readonly string[]; readonly paths: 'one' | 'all' } | undefined;
}

export type FindParse = { readonly kind: 'ok'; readonly plan: FindPlan } | { readonly kind: 'wrong'; readonly message: string };

class Wrong extends Error {}

export interface FindWorld {
  readonly nowMs: number;
  /** Of the paths that -newer compares with, as far as they are known: the plan names them all. */
  readonly mtimes: ReadonlyMap<string, number>;
}

export function parseFind(words: readonly string[], world: FindWorld): FindParse {
  const firstTest = words.findIndex((word) => word.startsWith('-') || word === '!' || word === '(');
  const paths = firstTest < 0 ? words : words.slice(0, firstTest);
  const parser = new FindParser(firstTest < 0 ? [] : words.slice(firstTest), world);
  try {
    return { kind: 'ok', plan: { paths, ...parser.plan() } };
  } catch (error) {
    if (error instanceof Wrong) return { kind: 'wrong', message: error.message };
    throw error;
  }
}

class FindParser {
  readonly #words: readonly string[];
  readonly #world: FindWorld;
  readonly #references: string[] = [];
  #at = 0;
  #depth = 0;
  #minDepth = 0;
  #maxDepth = Number.POSITIVE_INFINITY;
  #action: FindPlan['action'] = 'print';
  #command: FindPlan['command'];

  constructor(words: readonly string[], world: FindWorld) {
    this.#words = words;
    this.#world = world;
  }

  plan(): Omit<FindPlan, 'paths'> {
    const test = this.#words.length === 0 ? { kind: 'always' as const } : this.#either();
    if (this.#at < this.#words.length) throw new Wrong(`unexpected ${this.#words[this.#at] ?? ''}`);
    return { test, references: this.#references, minDepth: this.#minDepth, maxDepth: this.#maxDepth, action: this.#action, command: this.#command };
  }

  #either(): FindTest {
    const tests = [this.#both()];
    while (this.#words[this.#at] === '-o' || this.#words[this.#at] === '-or') {
      this.#at += 1;
      tests.push(this.#both());
    }
    return tests.length === 1 && tests[0] !== undefined ? tests[0] : { kind: 'or', tests };
  }

  #both(): FindTest {
    const tests: FindTest[] = [];
    for (;;) {
      const word = this.#words[this.#at];
      if (word === undefined || word === '-o' || word === '-or' || word === ')') break;
      if (word === '-a' || word === '-and') this.#at += 1;
      tests.push(this.#one());
    }
    if (tests.length === 0) throw new Wrong('expected an expression');
    return tests.length === 1 && tests[0] !== undefined ? tests[0] : { kind: 'and', tests };
  }

  #one(): FindTest {
    const word = this.#words[this.#at] ?? '';
    this.#at += 1;
    this.#depth += 1;
    if (this.#depth > 1000) throw new Wrong('the expression is too long');
    switch (word) {
      case '!':
      case '-not': return { kind: 'not', test: this.#one() };
      case '(': return this.#group();
      case '-name': return { kind: 'name', pattern: this.#value(word), letters: 'exact' };
      case '-iname': return { kind: 'name', pattern: this.#value(word).toLowerCase(), letters: 'any-case' };
      case '-path':
      case '-wholename': return { kind: 'path', pattern: this.#value(word), letters: 'exact' };
      case '-ipath': return { kind: 'path', pattern: this.#value(word).toLowerCase(), letters: 'any-case' };
      case '-type': return { kind: 'type', kinds: this.#kinds() };
      case '-size': return this.#size();
      case '-mtime': return this.#age(word, 86_400_000);
      case '-mmin': return this.#age(word, 60_000);
      case '-links': {
        const { compare, units } = this.#age(word, 1);
        return { kind: 'links', compare, units };
      }
      case '-newer': {
        const reference = this.#value(word);
        this.#references.push(reference);
        return { kind: 'newer', mtimeMs: this.#world.mtimes.get(reference) ?? 0 };
      }
      case '-empty': return { kind: 'empty' };
      default: return this.#setting(word);
    }
  }

  /** Words that say how, not what: they are true wherever they stand. */
  #setting(word: string): FindTest {
    switch (word) {
      case '-maxdepth': this.#maxDepth = this.#number(word); break;
      case '-mindepth': this.#minDepth = this.#number(word); break;
      case '-print': this.#action = 'print'; break;
      case '-print0': this.#action = 'print0'; break;
      case '-delete': this.#action = 'delete'; break;
      case '-exec':
        this.#action = 'exec';
        this.#command = this.#execWords();
        break;
      default: throw new Wrong(`unknown test ${word}`);
    }
    return { kind: 'always' };
  }

  /** Up to `;`, or up to `+` behind `{}`. */
  #execWords(): FindPlan['command'] {
    const rest = this.#words.slice(this.#at);
    const end = rest.findIndex((word, at) => word === ';' || (word === '+' && rest[at - 1] === '{}'));
    if (end < 1) throw new Wrong('-exec needs a command that ends with \\; or {} +');
    this.#at += end + 1;
    return { words: rest.slice(0, end), paths: rest[end] === '+' ? 'all' : 'one' };
  }

  #group(): FindTest {
    const test = this.#either();
    if (this.#words[this.#at] !== ')') throw new Wrong('missing )');
    this.#at += 1;
    return test;
  }

  #value(word: string): string {
    const value = this.#words[this.#at];
    if (value === undefined) throw new Wrong(`${word} needs a value`);
    this.#at += 1;
    return value;
  }

  #number(word: string): number {
    const value = this.#value(word);
    if (!/^\d{1,9}$/.test(value)) throw new Wrong(`${word} needs a number`);
    return Number(value);
  }

  #kinds(): NodeKind[] {
    return this.#value('-type').split(',').map((letter) => {
      if (letter === 'f') return 'file';
      if (letter === 'd') return 'directory';
      if (letter === 'l') return 'symlink';
      throw new Wrong('-type must be f, d or l');
    });
  }

  #size(): FindTest {
    const match = /^([+-]?)(\d{1,15})([cwbkMGT]?)$/.exec(this.#value('-size'));
    if (match === null) throw new Wrong('-size must be a number with the suffix c, k, M, G or T, such as +10M');
    const unitBytes = { c: 1, w: 2, b: 512, k: 1024, M: 1024 ** 2, G: 1024 ** 3, T: 1024 ** 4 }[match[3] === '' ? 'b' : match[3] ?? 'b'] ?? 512;
    return { kind: 'size', compare: toCompare(match[1]), units: Number(match[2]), unitBytes };
  }

  #age(word: string, unitMs: number): Extract<FindTest, { kind: 'age' }> {
    const match = /^([+-]?)(\d{1,9})$/.exec(this.#value(word));
    if (match === null) throw new Wrong(`${word} must be a number: N, +N or -N`);
    return { kind: 'age', compare: toCompare(match[1]), units: Number(match[2]), unitMs, nowMs: this.#world.nowMs };
  }
}

function toCompare(sign: string | undefined): Compare {
  return sign === '+' ? 'more' : sign === '-' ? 'less' : 'exactly';
}
