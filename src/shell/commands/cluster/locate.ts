// locate: which seeders hold which chunk of a file.

import { Option, ShellCommand } from '../../framework/base-command.ts';
import { formatSize } from '../../core/format.ts';
import { findNamed } from '../../files/remote-open.ts';

export class Locate extends ShellCommand {
  static override readonly names = ['locate'];
  static readonly help = {
    category: 'Cluster',
    description: 'Show which seeders store each chunk of a file',
    details: 'For an erasure-coded chunk (ec=K+M), each seeder is followed by the number of its shard. Any K shards are enough to read the chunk.',
  } as const;

  operands = Option.Rest({ name: 'path', required: 1 });

  async execute(): Promise<number> {
    const remote = await this.remote();
    await this.each(await this.remoteOperands(this.operands), 'cannot locate', async (operand) => {
      const path = await findNamed(remote, { typed: operand.typed, cwd: this.session.cwd }, this.signal);
      let places = 0;
      for await (const place of remote.places(path, this.signal)) {
        places += 1;
        if (this.json) await this.jsonLine({ type: 'chunk', path, ...place });
        else await this.line(`${place.chunk.slice(0, 12)}  ${formatSize(place.bytes, 'binary').padStart(6)}  ${place.seeders.map((seeder, i) => `${seeder}${place.shards === undefined ? '' : `:${place.shards[i]}`}`).join(' ')}`);
      }
      if (places === 0 && !this.json) await this.note(`${this.safe(path)}: no chunks to show; use \`explain\` to see where it is stored`);
    });
    return this.statusFor(this.operands.length);
  }
}
