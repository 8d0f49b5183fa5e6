// Patterns of `grep` as a tree: POSIX extended expressions without back references, with \w \d \s \b as people expect them.
// What they match is decided in pattern-machine.ts, in time linear to the line: no pattern can hang the shell.

export type PatternNode =
  | { readonly kind: 'set'; readonly set: CharacterSet }
  | { readonly kind: 'place'; readonly place: 'start' | 'end' | 'word-edge' }
  | { readonly kind: 'sequence' | 'choice'; readonly nodes: readonly PatternNode[] }
  | { readonly kind: 'repeat'; readonly node: PatternNode; readonly least: number; readonly most: number };

export interface CharacterSet {
  readonly negated: boolean;
  readonly ranges: readonly (readonly [low: number, high: number])[];
}

export type PatternParse = { readonly kind: 'ok'; readonly node: PatternNode } | { readonly kind: 'wrong'; readonly message: string };

const repeatMax = 255;
const depthMax = 200;
const classes: Readonly<Record<string, CharacterSet['ranges']>> = {
  alpha: [[65, 90], [97, 122]], digit: [[48, 57]], alnum: [[48, 57], [65, 90], [97, 122]], space: [[9, 13], [32, 32]], upper: [[65, 90]], lower: [[97, 122]], punct: [[33, 47], [58, 64], [91, 96], [123, 126]],
  word: [[48, 57], [65, 90], [95, 95], [97, 122]],
};
const letters: Readonly<Record<string, string>> = { w: 'word', d: 'digit', s: 'space' };

class Wrong extends Error {}

export function parsePattern(text: string): PatternParse {
  try {
    return { kind: 'ok', node: new PatternReader(text).read() };
  } catch (error) {
    if (error instanceof Wrong) return { kind: 'wrong', message: error.message };
    throw error;
  }
}

class PatternReader {
  readonly #chars: readonly string[];
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#chars = [...text];
  }

  read(): PatternNode {
    const node = this.#choice();
    if (this.#at < this.#chars.length) throw new Wrong('unmatched )');
    return node;
  }

  #choice(): PatternNode {
    this.#depth += 1;
    if (this.#depth > depthMax) throw new Wrong('nested too deeply');
    const nodes = [this.#sequence()];
    while (this.#take('|')) nodes.push(this.#sequence());
    this.#depth -= 1;
    return nodes.length === 1 && nodes[0] !== undefined ? nodes[0] : { kind: 'choice', nodes };
  }

  #sequence(): PatternNode {
    const nodes: PatternNode[] = [];
    for (let char = this.#chars[this.#at]; char !== undefined && char !== '|' && char !== ')'; char = this.#chars[this.#at]) nodes.push(this.#repeated(this.#atom()));
    return { kind: 'sequence', nodes };
  }

  #repeated(node: PatternNode): PatternNode {
    for (;;) {
      if (this.#take('*')) node = { kind: 'repeat', node, least: 0, most: Number.POSITIVE_INFINITY };
      else if (this.#take('+')) node = { kind: 'repeat', node, least: 1, most: Number.POSITIVE_INFINITY };
      else if (this.#take('?')) node = { kind: 'repeat', node, least: 0, most: 1 };
      else {
        const counts = /^\{(\d{1,4})(,(\d{0,4}))?\}/.exec(this.#chars.slice(this.#at, this.#at + 12).join(''));
        if (counts === null) return node;
        const least = Number(counts[1]);
        const most = counts[2] === undefined ? least : counts[3] === '' ? Number.POSITIVE_INFINITY : Number(counts[3]);
        if (least > repeatMax || most < least || (most > repeatMax && most !== Number.POSITIVE_INFINITY)) throw new Wrong(`invalid repetition ${counts[0]}`);
        this.#at += counts[0].length;
        node = { kind: 'repeat', node, least, most };
      }
    }
  }

  #atom(): PatternNode {
    const char = this.#chars[this.#at] ?? '';
    this.#at += 1;
    switch (char) {
      case '(': {
        const node = this.#choice();
        if (!this.#take(')')) throw new Wrong('unmatched (');
        return node;
      }
      case '[': return { kind: 'set', set: this.#class() };
      case '.': return { kind: 'set', set: { negated: true, ranges: [] } };
      case '^': return { kind: 'place', place: 'start' };
      case '$': return { kind: 'place', place: 'end' };
      case '\\': return this.#escaped();
      default: return exactly(char);
    }
  }

  #escaped(): PatternNode {
    const char = this.#chars[this.#at];
    if (char === undefined) throw new Wrong('trailing backslash');
    this.#at += 1;
    if (char === 'b') return { kind: 'place', place: 'word-edge' };
    if (char === 't') return exactly('\t');
    const name = letters[char.toLowerCase()];
    return name === undefined ? exactly(char) : { kind: 'set', set: { negated: char !== char.toLowerCase(), ranges: classes[name] ?? [] } };
  }

  /** As POSIX 9.3.5: `]` first is itself, a backslash is too. */
  #class(): CharacterSet {
    const negated = this.#take('^');
    const ranges: (readonly [number, number])[] = [];
    for (let isFirst = true; ; isFirst = false) {
      const char = this.#chars[this.#at];
      if (char === undefined) throw new Wrong('unmatched [');
      this.#at += 1;
      if (char === ']' && !isFirst) return { negated, ranges };
      const named = char === '[' ? /^:([a-z]+):\]/.exec(this.#chars.slice(this.#at, this.#at + 10).join('')) : null;
      if (named !== null) {
        const known = classes[named[1] ?? ''];
        if (known === undefined) throw new Wrong(`unknown class [:${named[1]}:]`);
        ranges.push(...known);
        this.#at += named[0].length;
        continue;
      }
      const low = codeOf(char);
      const isRange = this.#chars[this.#at] === '-' && this.#chars[this.#at + 1] !== ']' && this.#chars[this.#at + 1] !== undefined;
      const high = isRange ? codeOf(this.#chars[this.#at + 1] ?? '') : low;
      if (isRange) this.#at += 2;
      ranges.push([low, high]);
    }
  }

  #take(char: string): boolean {
    if (this.#chars[this.#at] !== char) return false;
    this.#at += 1;
    return true;
  }
}

function exactly(char: string): PatternNode {
  return { kind: 'set', set: { negated: false, ranges: [[codeOf(char), codeOf(char)]] } };
}

function codeOf(char: string): number {
  return char.codePointAt(0) ?? 0;
}
