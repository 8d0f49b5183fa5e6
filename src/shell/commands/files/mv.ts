// mv: renames; a whole tree is one entry of the log. To and from this machine it copies, and removes what has verifiably arrived.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { baseName } from '../../../base/fs-path.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import type { Operation, Outcome } from '../../../model/operation.ts';
import { mustOk, type Operand } from '../../framework/base-command.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { endsInDots, CreatedNames, checkTrailingSlash } from '../../files/path-operands.ts';
import { mustTake, placeIn, remoteTarget, type RemoteTarget } from '../../files/target.ts';
import { PlacingCommand } from './placing-command.ts';

interface Move extends Operand {
  readonly to: string;
}

export class Mv extends PlacingCommand {
  static override readonly names = ['mv', 'rename', 'move'];
  static readonly help = {
    category: 'Change',
    description: 'Rename files, or move them within, to or from the cluster',
    details: `Use local:PATH or file:///PATH for a local path. mv then uploads like put, or downloads like get, and removes each source file only after verifying its copy.`,
    examples: [
      ['move files into a directory', 'mv *.log /old/'],
      ['rename without overwriting', 'mv -n a b'],
      ['move a local directory into the cluster', 'mv local:project /archive'],
      ['move a directory out of the cluster', 'mv /archive/project local:.'],
    ],
  } as const;

  async execute(): Promise<number> {
    const carried = await this.carry(['--recursive', '--remove-source']);
    if (carried !== undefined) return carried;
    const given = this.words.sources.map(({ typed }) => typed);
    const sources = await this.remoteOperands(given);
    if (sources.length === 0) return this.statusFor(given.length);
    const remote = await this.remote();
    const target = await this.oneRemote(this.words.target.typed);
    const mode = this.noTargetDirectory ? 'never-into' : sources.length > 1 || this.targetDirectory !== undefined ? 'must-be-directory' : 'auto';
    const place = await this.#place(target, mode);
    if (place === undefined) return this.statusFor(1);
    const wanted: Move[] = [];
    const fresh = new CreatedNames();
    const sourceOf = new Map<string, string>();
    await this.each(sources, 'cannot move', async ({ path, typed }) => {
      const to = placeIn(place, baseName(path));
      // -n replaces nothing, whatever it is.
      if (this.noClobber && (endsInDots(typed) || path === to) && await this.#exists(to)) return;
      if (endsInDots(typed)) throw new OffshoreError('busy', {}, { message: "The path must not end in '.' or '..'" });
      await checkTrailingSlash(remote, { path, typed }, { follow: 'never', missing: 'allow' }, this.signal);
      // The root is refused whatever the target is.
      if (place.kind === 'at' && path !== '/') await this.#mustFit(remote, { path, typed }, place);
      if (path === to) throw new UsageProblem(`${quoteName(typed)} and ${quoteName(target.typed)} are the same file`);
      if (this.interactive && !this.force && !this.noClobber && await this.#exists(to) && !await this.confirm(`replace ${quoteName(to)}?`)) return;
      const earlier = sourceOf.get(to);
      if (earlier !== undefined && !await this.#exists(earlier)) fresh.release(to);
      if (place.kind === 'into') fresh.add(to, typed);
      sourceOf.set(to, path);
      wanted.push({ path, typed, to });
    });
    // All in one go: thousands of names that a pattern found must not wait for each other.
    const operations = wanted.map(({ path, to }): Operation => ({ kind: 'rename', from: path, to, replace: this.noClobber ? 'never' : 'allowed' }));
    const outcomes = this.dryRun ? [] : await remote.run(operations, { signal: this.signal, operationId: this.run.operationId });
    for (const [at, move] of wanted.entries()) {
      await this.attemptOneOfMany({ verb: 'move', what: `cannot move ${quoteName(move.typed)}`, path: move.path }, () => this.#report(move, outcomes[at]));
    }
    await this.tellShared();
    return this.statusFor(given.length);
  }

  /** `mv file new/` has no directory to go to, and two names of one file stay two. */
  async #mustFit(remote: RemoteFiles, { path, typed }: Operand, place: Extract<RemoteTarget, { kind: 'at' }>): Promise<void> {
    const there = await statIfThere(remote, place.path, 'never', this.signal).catch((error: unknown) => {
      // Below a file: the source may not be there either, and that is told first.
      if (isOffshoreError(error, 'not-a-directory')) return undefined;
      throw error;
    });
    if (place.only === undefined && (there === undefined || there.links < 2)) return;
    const source = await remote.stat(path, 'never', this.signal);
    mustTake(place, source.kind);
    if (source.kind !== 'directory' && source.ino === there?.ino) throw new UsageProblem(`${quoteName(typed)} and ${quoteName(place.path)} are the same file`);
  }

  async #report({ path, to }: Move, outcome: Outcome | undefined): Promise<void> {
    // GNU: a target that -n protects is no error.
    if (this.noClobber && outcome?.ok === false && outcome.code === 'exists') return;
    if (!this.dryRun) mustOk(outcome);
    if (this.json) await this.jsonLine({ type: 'rename', from: path, to, dryRun: this.dryRun });
    else if (this.verbose > 0 || this.dryRun) await this.line(`renamed ${quoteName(path)} -> ${quoteName(to)}`);
  }

  async #place(target: { readonly typed: string; readonly path: string }, mode: 'auto' | 'never-into' | 'must-be-directory'): Promise<Awaited<ReturnType<typeof remoteTarget>> | undefined> {
    try {
      return await remoteTarget(await this.remote(), { ...target, mode }, this.signal);
    } catch (error) {
      await this.failWith(`target ${quoteName(target.typed)}`, target.path, error);
      return undefined;
    }
  }

  async #exists(path: string): Promise<boolean> {
    try {
      await (await this.remote()).stat(path, 'never', this.signal);
      return true;
    } catch (error) {
      if (isOffshoreError(error, 'not-found')) return false;
      throw error;
    }
  }
}
