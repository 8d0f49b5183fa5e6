// The expression of `test` and `[`: words to a tree. What a path is like is asked by the command.

export type TestExpression =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'path'; readonly about: 'exists' | 'file' | 'directory' | 'not-empty' | 'link'; readonly path: string }
  | { readonly kind: 'age'; readonly newer: string; readonly older: string }
  | { readonly kind: 'known'; readonly value: boolean }
  | { readonly kind: 'not'; readonly test: TestExpression }
  | { readonly kind: 'and' | 'or'; readonly left: TestExpression; readonly right: TestExpression };

export type TestParse = { readonly kind: 'ok'; readonly test: TestExpression } | { readonly kind: 'wrong'; readonly message: string };

const paths = { '-e': 'exists', '-f': 'file', '-d': 'directory', '-s': 'not-empty', '-L': 'link', '-h': 'link' } as const;
const numbers: Readonly<Record<string, (left: number, right: number) => boolean>> = {
  '-eq': (left, right) => left === right, '-ne': (left, right) => left !== right, '-lt': (left, right) => left < right,
  '-le': (left, right) => left <= right, '-gt': (left, right) => left > right, '-ge': (left, right) => left >= right,
};
const depthMax = 500;

class Wrong extends Error {}

export function parseTest(words: readonly string[]): TestParse {
  if (words.length === 0) return { kind: 'ok', test: { kind: 'known', value: false } };
  try {
    return { kind: 'ok', test: new TestReader(words).read() };
  } catch (error) {
    if (error instanceof Wrong) return { kind: 'wrong', message: error.message };
    throw error;
  }
}

class TestReader {
  readonly #words: readonly string[];
  #at = 0;
  #depth = 0;

  constructor(words: readonly string[]) {
    this.#words = words;
  }

  read(): TestExpression {
    const test = this.#either();
    if (this.#at < this.#words.length) throw new Wrong(`unexpected '${this.#words[this.#at] ?? ''}'`);
    return test;
  }

  #either(): TestExpression {
    let left = this.#both();
    while (this.#take('-o')) left = { kind: 'or', left, right: this.#both() };
    return left;
  }

  #both(): TestExpression {
    let left = this.#one();
    while (this.#take('-a')) left = { kind: 'and', left, right: this.#one() };
    return left;
  }

  #one(): TestExpression {
    this.#depth += 1;
    if (this.#depth > depthMax) throw new Wrong('the expression is too long');
    const [word, operator, value] = this.#words.slice(this.#at, this.#at + 3);
    if (word === undefined) throw new Wrong('an operand is missing');
    // Three words with an operator between them are a comparison, whatever the first one looks like (POSIX).
    const compared = operator === undefined || value === undefined ? undefined : compare(word, operator, value);
    if (compared !== undefined) {
      this.#at += 3;
      return compared;
    }
    this.#at += 1;
    if (operator !== undefined && word === '!') return { kind: 'not', test: this.#one() };
    if (operator !== undefined && word === '(') {
      const test = this.#either();
      if (!this.#take(')')) throw new Wrong('missing )');
      return test;
    }
    if (operator === undefined || !/^-[a-zA-Z]$/.test(word) || operator === '-a' || operator === '-o') return { kind: 'text', text: word };
    this.#at += 1;
    if (word === '-n' || word === '-z') return { kind: 'known', value: (operator !== '') === (word === '-n') };
    if (!Object.hasOwn(paths, word)) throw new Wrong(`unknown test ${word}`);
    return { kind: 'path', about: paths[word as keyof typeof paths], path: operator };
  }

  #take(word: string): boolean {
    if (this.#words[this.#at] !== word) return false;
    this.#at += 1;
    return true;
  }
}

function compare(left: string, operator: string, right: string): TestExpression | undefined {
  if (operator === '=' || operator === '==') return { kind: 'known', value: left === right };
  if (operator === '!=') return { kind: 'known', value: left !== right };
  if (operator === '-nt') return { kind: 'age', newer: left, older: right };
  if (operator === '-ot') return { kind: 'age', newer: right, older: left };
  const holds = Object.hasOwn(numbers, operator) ? numbers[operator] : undefined;
  if (holds === undefined) return undefined;
  if (!/^-?\d{1,15}$/.test(left) || !/^-?\d{1,15}$/.test(right)) throw new Wrong(`${operator} requires integer operands`);
  return { kind: 'known', value: holds(Number(left), Number(right)) };
}
