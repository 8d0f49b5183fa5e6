// Reads the code blocks of a page. In docs/three-pcs.md, a command block names its machines after its language:
// ```sh pc1 pc2. A following ```text block is the expected output; with `soon`, the last command is retried until its
// output matches.

export interface Fence {
  readonly line: number;
  /** The number in the preceding heading; 0 before the first numbered heading. */
  readonly step: number;
  /** Empty if the block names no language. */
  readonly language: string;
  /** The words after the language. */
  readonly tags: readonly string[];
  readonly text: string;
}

export interface PageBlock extends Pick<Fence, 'line' | 'step'> {
  readonly machines: readonly string[];
  readonly commands: string;
  readonly expected: { readonly text: string; readonly soon: boolean } | undefined;
}

export function readBlocks(page: string): readonly PageBlock[] {
  const blocks: PageBlock[] = [];
  for (const { line, step, language, tags, text } of readFences(page)) {
    if (language === 'text') {
      const last = blocks.pop();
      if (last === undefined) throw new Error(`line ${line}: an output block must follow a command block`);
      blocks.push({ ...last, expected: { text, soon: tags.includes('soon') } });
    } else if (tags.length > 0) {
      blocks.push({
        line,
        step,
        machines: tags,
        commands: text,
        expected: undefined,
      });
    }
  }
  return blocks;
}

export function readFences(page: string): readonly Fence[] {
  const fences: Fence[] = [];
  const lines = page.split('\n');
  let step = 0;
  for (let at = 0; at < lines.length; at += 1) {
    step = Number(/^## (\d+) /.exec(lines[at] ?? '')?.[1] ?? step);
    const [, fence, language = '', words = ''] = /^( *```)(\w*)(.*)$/.exec(lines[at] ?? '') ?? [];
    if (fence === undefined) continue;
    const end = lines.indexOf(fence, at + 1);
    if (end < 0) throw new Error(`line ${at + 1}: the block is not closed`);
    const tags = words.split(' ').filter((word) => word !== '');
    fences.push({ line: at + 1, step, language, tags, text: `${lines.slice(at + 1, end).join('\n')}\n` });
    at = end;
  }
  return fences;
}
