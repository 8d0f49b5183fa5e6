// cp: copies inside the cluster by sharing chunks; no byte travels. A tree comes to light whole, as it was at one moment; only into one that is there
// already it goes file by file. To and from this machine it is put and get.

import { OffshoreError } from '../../../base/errors.ts';
import { baseName, joinPath } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import type { Operation } from '../../../model/operation.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { mustOk, Option, type Operand } from '../../framework/base-command.ts';
import { isWithin, parentOf } from '../../core/remote-path.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import { walkRemote } from '../../files/remote-walk.ts';
import { remoteRealPath } from '../../files/remote-real-path.ts';
import { CreatedNames, checkTrailingSlash, requiresDirectory } from '../../files/path-operands.ts';
import { mustTake, placeOf, remoteTarget, type RemoteTarget } from '../../files/target.ts';
import { MergeChecker } from './merge-checker.ts';
import { PlacingCommand } from './placing-command.ts';

export class Cp extends PlacingCommand {
  static override readonly names = ['cp', 'copy'];
  static readonly help = {
    category: 'Change',
    description: 'Copy files within, to or from the cluster',
    details: `A copy within the cluster shares its chunks with the original, so no file data is transferred or stored again.
Use local:PATH or file:///PATH for a local path. cp then uploads like put, or downloads like get.`,
    examples: [
      ['copy a directory', 'cp -r /a /b'],
      ['upload a file', 'cp local:notes.txt /notes'],
      ['download a directory', 'cp -r /photos local:.'],
    ],
  } as const;

  recursive = Option.Boolean('-r,-R,--recursive', false, { description: 'Copy directories recursively' });
  preserve = Option.Boolean('-p,--preserve', false, { description: 'Preserve mode, owner and modification time (implied for uploads and downloads)' });

  readonly #fresh = new CreatedNames();
  readonly #copied = new Set<string>();

  async execute(): Promise<number> {
    const carried = await this.carry(this.recursive ? ['--recursive'] : []);
    if (carried !== undefined) return carried;
    const given = this.words.sources.map(({ typed }) => typed);
    const sources = await this.remoteOperands(given);
    if (sources.length === 0) return this.statusFor(given.length);
    const remote = await this.remote();
    const target = await this.oneRemote(this.words.target.typed);
    const mode = this.noTargetDirectory ? 'never-into' : sources.length > 1 || this.targetDirectory !== undefined ? 'must-be-directory' : 'auto';
    const place = await remoteTarget(remote, { ...target, mode }, this.signal).catch(async (error: unknown) => {
      await this.failWith(`target ${quoteName(target.typed)}`, target.path, error);
      return undefined;
    });
    if (place === undefined) return this.statusFor(1);
    await this.each(sources, 'cannot copy', (source) => this.#copy(remote, source, place)).finally(() => this.tellShared());
    return this.statusFor(given.length);
  }

  async #copy(remote: RemoteFiles, source: Operand, place: RemoteTarget): Promise<void> {
    await checkTrailingSlash(remote, source, { follow: 'final-symlink', missing: 'reject' }, this.signal);
    const to = placeOf(place, source);
    // Without -r a link stands for what it leads to, with -r for itself, unless a directory was said (GNU).
    const node = await remote.stat(source.path, this.recursive && !requiresDirectory(source.typed) ? 'never' : 'final-symlink', this.signal);
    mustTake(place, node.kind);
    if (node.kind === 'directory') {
      if (!this.recursive) throw new OffshoreError('is-a-directory', {}, { message: 'Is a directory. Use -r to copy it recursively' });
      // The target itself may be a link that was named; in it, a link is in the way.
      const there = await statIfThere(remote, to, place.kind === 'into' && to === place.directory ? 'final-symlink' : 'never', this.signal);
      const real = { from: await remoteRealPath(remote, source.path, this.signal), to: await remoteRealPath(remote, there?.kind === 'directory' ? to : parentOf(to), this.signal) };
      if (there?.kind === 'directory' && real.from === real.to) throw new UsageProblem(`${quoteName(source.typed)} and ${quoteName(to)} are the same file`);
      if (isWithin(real.from, there === undefined ? joinPath(real.to, baseName(to)) : real.to)) throw new OffshoreError('into-itself', {}, { message: `Cannot copy a directory into itself, ${quoteName(to)}` });
      if (there === undefined) return this.#whole(remote, { ...source, path: real.from }, to);
      if (there.kind !== 'directory') throw new OffshoreError('not-a-directory', {}, { message: `Cannot overwrite ${quoteName(to)}, which is not a directory` });
      return this.#tree(remote, { ...source, path: real.from }, to);
    }
    // GNU warns of the one, and refuses the other.
    if (this.#copied.has(source.path)) return this.note(`source file ${quoteName(source.typed)} specified more than once`);
    this.#copied.add(source.path);
    if (place.kind === 'into') this.#fresh.add(to, source.typed);
    // -n replaces nothing, itself neither.
    if (source.path === to && this.noClobber) return;
    if (source.path === to) throw new UsageProblem(`${quoteName(source.typed)} and ${quoteName(to)} are the same file`);
    const existing = await statIfThere(remote, to, 'never', this.signal);
    if (existing !== undefined) {
      if (existing.kind === 'symlink' && node.kind === 'file') await this.#mustLeadOn(remote, to);
      if (this.noClobber) return;
      if (existing.kind === 'directory') throw new OffshoreError('is-a-directory', {}, { message: `Cannot overwrite directory ${quoteName(to)}` });
      if (this.interactive && !this.force && !await this.confirm(`replace ${quoteName(to)}?`)) return;
    }
    const from = this.recursive || node.kind !== 'file' ? source.path : await this.#behindLinks(remote, source.path);
    await this.#run(remote, [this.#step(from, to, node)]);
  }

  /** A copy goes through a link that is there; where that leads nowhere, it would be made wherever the link says. */
  async #mustLeadOn(remote: RemoteFiles, link: string): Promise<void> {
    if (await statIfThere(remote, link, 'final-symlink', this.signal) === undefined) throw new OffshoreError('not-found', {}, { message: `Not writing through dangling symlink ${quoteName(link)}` });
  }

  /** The path of the file that a chain of links ends at: the tracker copies a link as a link. */
  async #behindLinks(remote: RemoteFiles, path: string): Promise<string> {
    let at = path;
    for (let hops = 0; hops <= limits.symlinkHopsMax; hops += 1) {
      const node = await remote.stat(at, 'never', this.signal);
      if (node.kind !== 'symlink') return at;
      at = this.#joined(at, node.target ?? '');
    }
    throw new OffshoreError('too-many-links', { path });
  }

  #joined(link: string, target: string): string {
    return this.remotePath(target.startsWith('/') ? target : `${link}/../${target}`);
  }

  async #whole(remote: RemoteFiles, source: Operand, to: string): Promise<void> {
    await remote.stat(parentOf(to), 'final-symlink', this.signal);
    const copied = this.dryRun ? {} : await remote.history.copy({ path: source.path, when: { kind: 'now' } }, to, {
      signal: this.signal, times: this.preserve ? 'kept' : 'now', replace: 'never', operationId: this.run.operationId,
    });
    if (this.json) await this.jsonLine({ type: 'copy', from: source.path, to, dryRun: this.dryRun, ...copied });
    else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(source.path)} -> ${quoteName(to)}`);
  }

  async #tree(remote: RemoteFiles, source: Operand, to: string): Promise<void> {
    let batch: Step[] = [];
    const directories: Operation[] = [];
    const merging = new MergeChecker(remote, this.signal);
    const walk = walkRemote(remote, source.path, { signal: this.signal, onError: (path, error) => this.failWith(`cannot open directory ${quoteName(path)}`, path, error) });
    for await (const { path, below, node } of walk) {
      const target = below === '' ? to : joinPath(to, below);
      const way = below === '' ? 'exists' : await merging.checkTarget(target, node.kind);
      if (way === 'parent-conflict') continue;
      if (way instanceof OffshoreError) {
        await this.failWith(`cannot copy ${quoteName(path)} to ${quoteName(target)}`, path, way);
        continue;
      }
      if (node.kind === 'directory') {
        if (way === 'free') batch.push({ from: path, to: target, operation: { kind: 'make-directory', path: target, mode: node.mode, parents: 'must-exist' } });
        if (this.preserve) directories.push(keep(target, node));
      } else if (way === 'free' || !this.interactive || this.force || this.noClobber || await this.confirm(`replace ${quoteName(target)}?`)) {
        batch.push(this.#step(path, target, node));
      }
      if (batch.length >= limits.entryCommandsMax) {
        await this.#run(remote, batch);
        batch = [];
      }
    }
    await this.#run(remote, batch);
    // Last: making something in a directory changes its time.
    if (!this.dryRun) for (const outcome of await remote.run(directories.reverse(), { signal: this.signal, operationId: this.run.operationId })) mustOk(outcome);
  }

  #step(from: string, to: string, node: NodeInfo): Step {
    const operation: Operation = { kind: 'copy', from, to, replace: this.noClobber ? 'never' : 'allowed' };
    return { from, to, operation, ...(this.preserve ? { kept: keep(to, node) } : {}) };
  }

  /** Runs the steps in one go, and then what their copies keep. */
  async #run(remote: RemoteFiles, steps: readonly Step[]): Promise<void> {
    const options = { signal: this.signal, operationId: this.run.operationId };
    const outcomes = this.dryRun ? [] : await remote.run(steps.map(({ operation }) => operation), options);
    // Only where something was copied: what is there instead keeps its own.
    const keeping = steps.flatMap((step, at) => (step.kept !== undefined && outcomes[at]?.ok === true ? [{ step, change: step.kept }] : []));
    const changed = keeping.length === 0 ? [] : await remote.run(keeping.map(({ change }) => change), options);
    const kept = new Map(keeping.map(({ step }, at) => [step, changed[at]]));
    for (const [at, step] of steps.entries()) {
      const { from, to, operation } = step;
      await this.attemptOneOfMany({ verb: 'copy', what: `cannot copy ${quoteName(from)} to ${quoteName(to)}`, path: from }, async () => {
        const outcome = outcomes[at];
        // Another program made it meanwhile.
        if (outcome?.ok === false && outcome.code === 'exists' && operation.kind === 'make-directory' && (await remote.stat(to, 'never', this.signal)).kind === 'directory') return;
        if (outcome?.ok === false && outcome.code === 'exists' && this.noClobber) return;
        if (!this.dryRun) mustOk(outcome);
        if (kept.has(step)) mustOk(kept.get(step));
        if (this.json) await this.jsonLine({ type: 'copy', from, to, dryRun: this.dryRun });
        else if (this.verbose > 0 || this.dryRun) await this.line(`${quoteName(from)} -> ${quoteName(to)}`);
      });
    }
  }
}

interface Step {
  readonly from: string;
  readonly to: string;
  readonly operation: Operation;
  /** Gives the copy what it keeps of the original. */
  readonly kept?: Operation;
}

/** A file is copied through a link that is there, and what it keeps goes the same way; only the copy of a link is a link. */
function keep(path: string, { kind, mode, uid, gid, mtimeMs }: NodeInfo): Operation {
  return { kind: 'set-attributes', path, change: { mode, uid, gid, mtimeMs }, follow: kind === 'symlink' ? 'never' : 'final-symlink' };
}
