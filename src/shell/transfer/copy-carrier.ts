// Carries a tree from one place in the cluster to another. Chunks are shared: no byte travels. A copy to a link, or to a file with other names, would change
// what is elsewhere: such a copy gets a name of its own first.

import { limits } from '../../base/limits.ts';
import { isAbort } from '../failure.ts';
import type { Rng } from '../../base/rng.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { Operation } from '../../model/operation.ts';
import { mustOk } from '../framework/base-command.ts';
import type { Carried, Carrier, Planned } from './carrier.ts';
import { isLinkedTarget } from './linked-target.ts';
import { partialPath } from './partial-file.ts';
import { attributesOf, type RemoteMaker } from './remote-maker.ts';
import type { TreeSide } from './tree-side.ts';

export interface CopyCarrierDeps {
  readonly files: RemoteFiles;
  readonly from: TreeSide;
  readonly maker: RemoteMaker;
  readonly rng: Rng;
}

/** Operations for one file at most. */
const stepsMax = 3;

export class CopyCarrier implements Carrier {
  readonly labels = 'carried';
  readonly #options: { readonly signal: AbortSignal; readonly operationId: string };
  readonly #deps: CopyCarrierDeps;

  constructor(options: { readonly signal: AbortSignal; readonly operationId: string }, deps: CopyCarrierDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async carry(files: AsyncIterable<Planned>, tell: (carried: Carried) => Promise<void>): Promise<void> {
    let batch: Planned[] = [];
    for await (const file of files) {
      batch.push(file);
      if (batch.length < Math.floor(limits.entryCommandsMax / stepsMax)) continue;
      await this.#copy(batch, tell);
      batch = [];
    }
    await this.#copy(batch, tell);
  }

  #stepsFor({ below, node, target }: Planned): readonly Operation[] {
    const to = this.#deps.maker.pathOf(below);
    const path = isLinkedTarget(target) ? partialPath(to, this.#deps.rng) : to;
    return [
      { kind: 'copy', from: this.#deps.from.pathOf(below), to: path, replace: 'allowed' },
      { kind: 'set-attributes', path, change: attributesOf(node), follow: 'never' },
      ...(path === to ? [] : [{ kind: 'rename', from: path, to, replace: 'allowed' } as const]),
    ];
  }

  async #copy(batch: readonly Planned[], tell: (carried: Carried) => Promise<void>): Promise<void> {
    if (batch.length === 0) return;
    const { files, from, maker } = this.#deps;
    const steps = batch.map((file) => this.#stepsFor(file));
    const outcomes = await files.run(steps.flat(), this.#options);
    let done = 0;
    for (const [at, file] of batch.entries()) {
      const to = maker.pathOf(file.below);
      const own = outcomes.slice(done, done + (steps[at]?.length ?? 0));
      done += own.length;
      try {
        for (const outcome of own) mustOk(outcome);
      } catch (error) {
        if (isAbort(error)) throw error;
        await tell({ kind: 'failed', file, error });
        continue;
      }
      const { bytes } = file.node;
      await tell({ kind: 'done', file, bytes, bytesShared: bytes, to, record: { type: 'copy', from: from.pathOf(file.below), to } });
    }
  }
}
