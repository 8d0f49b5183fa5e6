// verify: has seeders read every copy of files, and reports for each copy whether it is right.

import type { CopyVerdict, VerifiedFile } from '../../../client/health/verify.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { counted } from '../../core/format.ts';
import { exitStatus } from '../../failure.ts';
import { bundledText, standingText } from '../../reports/health-rows.ts';
import { size } from '../../reports/health-text.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { findNamed } from '../../files/remote-open.ts';

export class Verify extends ShellCommand {
  static override readonly names = ['verify'];
  static readonly help = {
    category: 'Cluster',
    description: 'Read and verify every copy of the given files',
    details: `The seeders verify their copies locally, so little data is transferred. For a directory, only files with a damaged or missing copy are listed; -v lists all files. Seeders replace damaged copies automatically.
Exit status: 0 if all copies are intact, 1 if some are damaged or missing, 9 if data is lost.`,
    examples: [
      ['verify a file', 'verify /backup/db.tar'],
      ['verify a directory tree', 'verify -r /backup'],
    ],
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });
  recursive = Option.Boolean('-r,-R,--recursive', false, { description: 'Verify directories recursively' });

  async execute(): Promise<number> {
    const remote = await this.remote();
    const tally = { files: 0, bytes: 0, wrong: 0, lost: 0, withheld: 0 };
    const status = await this.each(await this.remoteOperands(this.operands), 'cannot verify', async (operand) => {
      const path = await findNamed(remote, { typed: operand.typed, cwd: this.session.cwd }, this.signal);
      const isTree = (await remote.stat(path, 'final-symlink', this.signal)).kind === 'directory';
      if (isTree && !this.recursive) throw new OffshoreError('is-a-directory', {}, { message: 'Is a directory. To verify it recursively, add -r' });
      for await (const file of remote.checks.verify(path, this.signal)) {
        const isRight = file.copies.every(({ damaged, missing }) => damaged + missing === 0) && file.state === 'full';
        if (file.withheld === 'denied' && !isTree) throw new OffshoreError('permission-denied', { path });
        tally.withheld += file.withheld === undefined ? 0 : 1;
        tally.files += 1;
        tally.bytes += file.node.bytes;
        tally.wrong += isRight ? 0 : 1;
        tally.lost += file.state === 'lost' ? 1 : 0;
        if (this.json) await this.jsonLine({ type: 'file', path: file.path, bytes: file.node.bytes, contentId: file.node.contentId, chunks: file.chunks, state: file.state, losses: file.losses, copies: file.copies, withheld: file.withheld });
        else if (!isRight || !isTree || this.verbose > 0) await this.#show(file);
      }
    });
    const { files, bytes, wrong, lost, withheld } = tally;
    const right = withheld === 0 ? 'all copies are intact' : `no damage found, but only root can check all copies of ${withheld} of them`;
    if (this.json) await this.jsonLine({ type: 'result', files, bytes, wrong, lost });
    else if (files > 0) await this.note(`${counted(files, 'file', 'files')}, ${size(bytes)}: ${wrong === 0 ? right : `${wrong} with a damaged or missing copy${lost > 0 ? `, ${lost} of them lost` : ''}`}`);
    if (status !== exitStatus.ok) return status;
    return lost > 0 ? exitStatus.damaged : wrong > 0 ? exitStatus.failed : exitStatus.ok;
  }

  async #show(file: VerifiedFile): Promise<void> {
    if (this.quiet) return;
    const where = file.withheld !== undefined ? bundledText(file.withheld) : file.chunks === 0 ? 'stored inline on the trackers' : `${counted(file.chunks, 'chunk', 'chunks')}, ${standingText(file)}`;
    await this.line(`${this.safe(file.path)}: ${size(file.node.bytes)}, ${where}`);
    for (const copy of file.copies) await this.line(`  ${copy.seeder}  ${verdictText(copy)}`);
  }
}

function verdictText({ right, damaged, missing }: CopyVerdict): string {
  const parts = [...(right > 0 ? [`${right} intact`] : []), ...(damaged > 0 ? [`${damaged} damaged`] : []), ...(missing > 0 ? [`${missing} missing`] : [])];
  return parts.join(', ');
}
