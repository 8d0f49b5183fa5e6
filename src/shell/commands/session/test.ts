// test and [: whether something is so, for && and ||. Exit 0: yes, 1: no, 2: not understood.

import { isOffshoreError } from '../../../base/errors.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { parseTest, type TestExpression } from '../../core/test-expression.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';

export class Test extends ShellCommand {
  static override readonly names = ['test', '['];
  static readonly help = {
    category: 'Session',
    description: 'Check file types and compare values',
    details: `Cluster paths: -e (exists), -f (is a file), -d (is a directory), -s (is not empty), -L (is a symbolic link), A -nt B (A is newer), A -ot B (A is older).
Strings: A = B, A != B, -n STRING (not empty), -z STRING (empty).
Integers: -eq, -ne, -lt, -le, -gt, -ge.
Operators: ! (not), -a (and), -o (or), and ( ) for grouping.
The exit status is 0 if the expression is true and 1 if it is false.`,
    examples: [
      ['create a directory unless it exists', 'test -d /new || mkdir /new'],
      ['do the same with brackets', '[ -d /new ] || mkdir /new'],
    ],
  } as const;

  words = Option.Proxy({ name: 'expression' });

  async execute(): Promise<number> {
    const words = this.words.map((word) => this.literal(word));
    if (this.run.name === '[' && words.pop() !== ']') throw new UsageProblem('missing ]');
    const parsed = parseTest(words);
    if (parsed.kind === 'wrong') throw new UsageProblem(parsed.message);
    return await this.#holds(parsed.test) ? exitStatus.ok : exitStatus.failed;
  }

  async #holds(test: TestExpression): Promise<boolean> {
    switch (test.kind) {
      case 'known': return test.value;
      case 'text': return test.text !== '';
      case 'not': return !await this.#holds(test.test);
      case 'and': return await this.#holds(test.left) && await this.#holds(test.right);
      case 'or': return await this.#holds(test.left) || await this.#holds(test.right);
      case 'age': {
        const [newer, older] = [await this.#find(test.newer, 'final-symlink'), await this.#find(test.older, 'final-symlink')];
        return newer !== undefined && (older === undefined || newer.mtimeMs > older.mtimeMs);
      }
      case 'path': {
        const node = await this.#find(test.path, test.about === 'link' ? 'never' : 'final-symlink');
        if (node === undefined) return false;
        return test.about === 'exists' || (test.about === 'not-empty' ? node.bytes > 0 : node.kind === (test.about === 'link' ? 'symlink' : test.about));
      }
    }
  }

  async #find(typed: string, follow: 'final-symlink' | 'never'): Promise<NodeInfo | undefined> {
    if (typed === '') return undefined;
    try {
      return await (await this.remote()).stat(this.remotePath(typed), follow, this.signal);
    } catch (error) {
      if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'not-a-directory') || isOffshoreError(error, 'too-many-links')) return undefined;
      throw error;
    }
  }
}
