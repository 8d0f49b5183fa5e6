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
  /** What is done with each match, in this order. */
  readonly actions: readonly FindAction[];
}

export type FindAction =
  | { readonly kind: 'print' | 'print0' | 'delete' }
  /** `{}` stands for the path; `all`: the command runs once, with all of them. */
  | { readonly kind: 'exec'; readonly words: readonly string[]; readonly paths: 'one' | 'all' };

export type FindParse = { readonly kind: 'ok'; readonly plan: FindPlan } | { readonly kind: 'wrong'; readonly message: string };

class Wrong extends Error {}

export interface FindWorld {
  readonly nowMs: number;
  /** Of the paths that -newer compares with, as far as they are known: the plan names them all. */
  readonly mtimes: ReadonlyMap<string, number>;
}

/** Moves `--dry-run`, `-q` and other options before a `--`, wherever they stand. What -exec runs has options of its own. */
export function optionsBeforeExpression(words: readonly string[]): readonly string[] {
  const options: string[] = [];
  const expression: string[] = [];
  let isInCommand = false;
  for (const [at, word] of words.entries()) {
    const previous = words[at - 1] ?? '';
    const isOption = /^(?:--.+|-q|-v+)$/s.test(word) ? !/^-i?(?:name|path|wholename)$/.test(previous) : /^--(?:at|color|timeout|retries)$/.test(previous);
    (isOption && !isInCommand ? options : expression).push(word);
    isInCommand = isInCommand ? word !== ';' && !(word === '+' && previous === '{}') : word === '-exec';
  }
  return [...options, '--', ...expression];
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
  #actions: FindAction[] = [];

  constructor(words: readonly string[], world: FindWorld) {
    this.#words = words;
    this.#world = world;
  }

  plan(): Omit<FindPlan, 'paths'> {
    const test = this.#words.length === 0 ? { kind: 'always' as const } : this.#either();
    if (this.#at < this.#words.length) throw new Wrong(`unexpected ${this.#words[this.#at] ?? ''}`);
    return { test, references: this.#references, minDepth: this.#minDepth, maxDepth: this.#maxDepth, actions: this.#actions.length === 0 ? [{ kind: 'print' }] : this.#actions };
  }

  #either(): FindTest {
    const before = this.#actions;
    this.#actions = [];
    const tests = [this.#both()];
    const actions = this.#actions;
    while (this.#words[this.#at] === '-o' || this.#words[this.#at] === '-or') {
      this.#at += 1;
      this.#actions = [];
      tests.push(this.#both());
      // Actions apply to every match, but in POSIX `A -o B -delete` spares A.
      if (JSON.stringify(this.#actions) !== JSON.stringify(actions)) throw new Wrong('an action cannot apply to only one side of -o: write ( A -o B ) ACTION, or ! A B ACTION');
    }
    this.#actions = [...before, ...actions];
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
      case '-not': return this.#negation();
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
      case '-print': this.#actions.push({ kind: 'print' }); break;
      case '-print0': this.#actions.push({ kind: 'print0' }); break;
      case '-delete': this.#actions.push({ kind: 'delete' }); break;
      case '-exec': this.#actions.push(this.#execWords()); break;
      default: throw new Wrong(`unknown test ${word}`);
    }
    return { kind: 'always' };
  }

  /** Up to `;`, or up to `+` behind `{}`. */
  #execWords(): FindAction {
    const rest = this.#words.slice(this.#at);
    const end = rest.findIndex((word, at) => word === ';' || (word === '+' && rest[at - 1] === '{}'));
    if (end < 1) throw new Wrong('-exec needs a command that ends with \\; or {} +');
    this.#at += end + 1;
    return { kind: 'exec', words: rest.slice(0, end), paths: rest[end] === '+' ? 'all' : 'one' };
  }

  #negation(): FindTest {
    const actionCount = this.#actions.length;
    const test = this.#one();
    if (this.#actions.length > actionCount) throw new Wrong('an action cannot be negated with !');
    return { kind: 'not', test };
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
