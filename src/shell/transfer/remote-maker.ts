// Directories, links, attributes and removals in the cluster, for trees that go there: as many operations at once as one entry of the log takes.

import { OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { WallMillis } from '../../base/ids.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { homesPath } from '../../model/access.ts';
import type { AttributeChange, Operation } from '../../model/operation.ts';
import { mustOk } from '../framework/base-command.ts';
import { resolveRemote } from '../core/remote-path.ts';
import { isAbort, toFailure } from '../failure.ts';
import type { Labelled, Linked, Maker, OnFailure, OnLost, Planned } from './carrier.ts';
import { restoredS3Xattrs } from './s3/s3-xattrs.ts';
import { missingXattrs } from './missing-xattrs.ts';
import type { TreeNode } from './tree-side.ts';

export interface RemoteMakerOptions {
  readonly top: string;
  /** Whether directories above the top are made. */
  readonly parents: 'must-exist' | 'make';
  readonly operationId: string;
  readonly signal: AbortSignal;
}

type Named = Pick<Planned, 'below' | 'node'>;

export class RemoteMaker implements Maker {
  readonly #options: RemoteMakerOptions;
  readonly #files: RemoteFiles;

  constructor(options: RemoteMakerOptions, deps: { readonly files: RemoteFiles }) {
    this.#options = options;
    this.#files = deps.files;
  }

  /** Throws for a local name that the cluster cannot have. */
  pathOf(below: string): string {
    return below === '' ? this.#options.top : resolveRemote('/', joinPath(this.#options.top, below));
  }

  async make(planned: readonly Planned[], onFailure: OnFailure): Promise<void> {
    const links = new Set(planned.filter(({ node }) => node.kind === 'symlink'));
    const onLinkFailure: OnFailure = async (each, error) => {
      links.delete(each as Planned);
      await onFailure(each, error);
    };
    await this.#each(planned, onLinkFailure, ({ below, node }): Operation => {
      const path = this.pathOf(below);
      if (node.kind === 'symlink') return { kind: 'symlink', path, target: node.target ?? '' };
      // Until its own mode is set, at the end, its owner may write into it.
      return { kind: 'make-directory', path, mode: (node.mode & 0o7777) | 0o700, parents: below === '' ? this.#options.parents : 'must-exist', ...(node.permissions === 'none' ? { inherit: 'group' } : {}) };
    });
    // Only now: where no link could be made, something else has the name.
    await this.dress([...links], onFailure);
  }

  /** What root copies into a home belongs to the home's owner, and must not be given back to root. */
  #attributesOf(below: string, node: TreeNode): AttributeChange {
    const { uid, gid, ...others } = attributesOf(node);
    if (uid !== 0 || !this.pathOf(below).startsWith(`${homesPath}/`)) return attributesOf(node);
    return { ...others, ...(gid && { gid }) };
  }

  isDressed({ below, node, target }: Planned): boolean {
    return target !== undefined && Object.entries(this.#attributesOf(below, node)).every(([name, value]) => target[name as keyof AttributeChange] === value);
  }

  dress(planned: readonly Planned[], onFailure: OnFailure): Promise<void> {
    return this.#each(planned, onFailure, ({ below, node }) => ({ kind: 'set-attributes', path: this.pathOf(below), change: this.#attributesOf(below, node), follow: followOf(below, node) }));
  }

  lacking({ node, target }: Planned): Labelled['labels'] {
    // Within the cluster files are copied with their S3 metadata, and a copy of a bucket does not take over its settings.
    const isFromDisk = node.version === undefined;
    return [...missingXattrs(node, target), ...(isFromDisk ? restoredS3Xattrs(node, target) : [])];
  }

  async label(labelled: readonly Labelled[], onLost: OnLost): Promise<void> {
    const each = labelled.flatMap(({ below, node, labels }) => labels.map((label) => ({ below, node, label })));
    await this.#each(each, (planned, error) => onLost(planned, toFailure(error).text), ({ below, node, label }) => ({ kind: 'set-extended', path: this.pathOf(below), ...label, follow: followOf(below, node) }));
  }

  link(linked: readonly Linked[], onFailure: OnFailure): Promise<void> {
    return this.#each(linked, onFailure, ({ below, twin }) => ({ kind: 'link', from: this.pathOf(twin), to: this.pathOf(below), replace: 'allowed' }));
  }

  remove(surplus: readonly Named[], directories: 'whole' | 'if-empty', onFailure: OnFailure): Promise<void> {
    const ofDirectory = directories === 'whole' ? 'tree' : 'empty-directory';
    return this.#each(surplus, onFailure, ({ below, node }): Operation => {
      const path = this.pathOf(below);
      if (node.kind === 'directory') return { kind: 'remove', path, what: ofDirectory };
      // A version that nobody looked at stays.
      return { kind: 'remove', path, what: 'file', ...(node.version === undefined ? {} : { expect: { kind: 'version', version: node.version } }) };
    });
  }

  async #each<T extends Named>(all: readonly T[], onFailure: OnFailure, toOperation: (each: T) => Operation): Promise<void> {
    const steps: { readonly named: T; readonly operation: Operation }[] = [];
    for (const named of all) {
      try {
        steps.push({ named, operation: toOperation(named) });
      } catch (error) {
        await onFailure(named, error);
      }
    }
    if (steps.length === 0) return;
    const outcomes = await this.#files.run(steps.map(({ operation }) => operation), this.#options);
    for (const [at, { named, operation }] of steps.entries()) {
      const outcome = outcomes[at];
      try {
        if (outcome?.ok === false) await this.#settle(operation, outcome.code, () => mustOk(outcome));
        else mustOk(outcome);
      } catch (error) {
        if (isAbort(error)) throw error;
        await onFailure(named, error);
      }
    }
  }

  /** Refusals that are none: a directory that is there already, a name that is gone already, a link that can take the place of another. */
  async #settle(operation: Operation, code: string, fail: () => void): Promise<void> {
    if (operation.kind === 'link' && code === 'same-file') return;
    if (operation.kind === 'remove' && (code === 'not-found' || (code === 'not-empty' && operation.what === 'empty-directory'))) return;
    if (code !== 'exists' || (operation.kind !== 'make-directory' && operation.kind !== 'symlink')) return fail();
    // A link to a directory is none: what would come into it belongs elsewhere.
    const there = await this.#files.stat(operation.path, 'never', this.#options.signal);
    if (operation.kind === 'make-directory') {
      if (there.kind !== 'directory') fail();
      return;
    }
    if (there.kind === 'symlink' && there.target === operation.target) return;
    if (there.kind === 'directory') throw new OffshoreError('is-a-directory', {});
    for (const outcome of await this.#files.run([{ kind: 'remove', path: operation.path, what: 'file' }, operation], this.#options)) mustOk(outcome);
  }
}

/** As uploads keep them. */
export function attributesOf(node: Pick<TreeNode, 'mode' | 'uid' | 'gid' | 'mtimeMs' | 'permissions'>): AttributeChange {
  if (node.permissions === 'none') return { mtimeMs: node.mtimeMs as WallMillis };
  return { mode: node.mode & 0o7777, uid: node.uid, gid: node.gid, mtimeMs: node.mtimeMs as WallMillis };
}

/** A link that was named as the top stands for its directory. */
function followOf(below: string, node: TreeNode): 'final-symlink' | 'never' {
  return below === '' && node.kind !== 'symlink' ? 'final-symlink' : 'never';
}
