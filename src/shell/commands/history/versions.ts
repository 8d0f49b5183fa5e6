// versions: what a path was over time, newest first. Any of them can be read with --at.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { formatSize } from '../../core/format.ts';
import { modeText, nodeJson, shortId } from '../../reports/node-view.ts';

export class Versions extends ShellCommand {
  static override readonly names = ['versions'];
  static readonly help = {
    category: 'Inspect',
    description: 'List the versions of a file, newest first',
    details: `Each line begins with a version number. \`cat --at NUMBER PATH\` prints that version, and \`restore --at NUMBER PATH\` restores it.`,
    examples: [
      ['list the versions of a file', 'versions /a'],
      ['print an earlier version', 'cat --at 4711 /a'],
    ],
  } as const;

  pathOperand = Option.String({ name: 'path', required: true });

  async execute(): Promise<number> {
    const path = this.remotePath(this.literal(this.pathOperand));
    const { history } = await this.remote();
    let count = 0;
    for await (const { index, node, gone } of history.versions(path, this.signal)) {
      count += 1;
      if (this.json) {
        await this.jsonLine({ ...nodeJson(path, node), type: 'version', kind: node.kind, index, gone });
        continue;
      }
      const time = this.timeText(node.ctimeMs);
      const end = gone === undefined ? '' : `  until ${gone}`;
      await this.line(`${this.paint(String(index).padStart(7), 'yellow')}  ${time}  ${modeText(node)}  ${formatSize(node.bytes, 'binary').padStart(6)}  ${shortId(node)}${end}`);
    }
    if (count === 0) await this.fail(`no versions found for '${this.safe(path)}'`, { path, code: 'ENOENT', exit: 4 });
    return this.statusFor(1);
  }
}
