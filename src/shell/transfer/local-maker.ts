// Directories, links, other names of files, attributes and removals on the local disk, for trees that come here. Every name is reached through its own
// directory (local-tree.ts), so that no link in the tree leads anything elsewhere.

import * as fs from 'node:fs/promises';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { Rng } from '../../base/rng.ts';
import { errnoOf, guarded, makeLocalDirectory, removeLocal, renameLocal } from '../files/local-files.ts';
import type { Labelled, Linked, Maker, OnFailure, OnLost, Planned } from './carrier.ts';
import type { LocalXattrs } from './local-xattrs.ts';
import { applyAttributesAt, attributesMatch } from './local-attributes.ts';
import { LocalTree } from './local-tree.ts';
import { mustNotBeAlias } from './name-collisions.ts';
import { partialPath } from './partial-file.ts';
import { placeLink } from './place-link.ts';
import { mustBeReplaceable } from './place-local.ts';
import { s3Xattrs } from './s3/s3-xattrs.ts';
import { missingXattrs } from './missing-xattrs.ts';

export interface LocalMakerDeps {
  readonly rng: Rng;
  readonly labels?: Pick<LocalXattrs, 'write'>;
}

export class LocalMaker implements Maker {
  readonly #tree: LocalTree;
  readonly #deps: LocalMakerDeps;

  /** `topLink`: whether the top may be a link to the directory that is meant. Close it at the end. */
  constructor(options: { readonly top: string; readonly topLink: 'follow' | 'refuse' }, deps: LocalMakerDeps) {
    this.#tree = new LocalTree({ root: options.top, rootLink: options.topLink });
    this.#deps = deps;
  }

  pathOf(below: string): string {
    return this.#tree.pathOf(below);
  }

  /** Works on this name of the tree, by a path that no link can bend. */
  at<T>(below: string, work: (path: string) => Promise<T>): Promise<T> {
    return this.#tree.withPath(below, work);
  }

  close(): Promise<void> {
    return this.#tree.close();
  }

  make(planned: readonly Planned[], onFailure: OnFailure): Promise<void> {
    return this.#each(planned, onFailure, async ({ below, node, target }, path) => {
      if (below !== '' && target === undefined) await mustNotBeAlias(path);
      if (node.kind !== 'symlink') return void (await makeLocalDirectory(path));
      await placeLink(path, node.target ?? '', this.#deps.rng);
      await applyAttributesAt(path, node, 'symlink');
    });
  }

  isDressed({ node, target }: Planned): boolean {
    return target !== undefined && attributesMatch(target, node, node.kind === 'symlink' ? 'symlink' : 'other');
  }

  dress(planned: readonly Planned[], onFailure: OnFailure): Promise<void> {
    return this.#each(planned, onFailure, ({ below, node }, path) =>
      applyAttributesAt(itself(path, { below, node }), node, node.kind === 'symlink' ? 'symlink' : 'other'),
    );
  }

  /** Names without a namespace of the system are the cluster's alone. */
  lacking({ node, target }: Planned): Labelled['labels'] {
    const namespaces = process.geteuid?.() === 0 ? /^(?:user|trusted|security)\./ : /^user\./;
    return [...missingXattrs(node, target).filter(({ name }) => namespaces.test(name)), ...missingXattrs(node, target, s3Xattrs(node))];
  }

  async label(labelled: readonly Labelled[], onLost: OnLost): Promise<void> {
    const { labels: disk } = this.#deps;
    for (const { below, node, labels } of labelled) {
      await this.at(below, async (name) => {
        const path = itself(name, { below, node });
        for (const each of labels) {
          let lost = disk === undefined ? 'this transfer does not preserve them' : await disk.write(path, each);
          if (lost === 'Permission denied' && disk !== undefined) {
            // It is its owner's to write, though its mode forbids it.
            await applyAttributesAt(path, { ...node, mode: node.mode | 0o200 }, 'other');
            lost = await disk.write(path, each);
            await applyAttributesAt(path, node, 'other');
          }
          if (lost !== undefined) return onLost({ below, node }, lost);
        }
      });
    }
  }

  link(linked: readonly Linked[], onFailure: OnFailure): Promise<void> {
    return this.#each(linked, onFailure, ({ twin, node, target }, path) =>
      this.at(twin, (from) =>
        guarded(this.pathOf(twin), async () => {
          // Elsewhere, link(2) follows a symbolic link, which may lead out of the tree.
          if (node.kind === 'symlink' && process.platform !== 'linux') throw new OffshoreError('not-a-file', {});
          if (target === undefined) await mustNotBeAlias(path);
          try {
            await fs.link(from, path);
          } catch (error) {
            if (errnoOf(error) !== 'EEXIST') throw error;
            mustBeReplaceable(path);
            const beside = partialPath(path, this.#deps.rng);
            await fs.link(from, beside);
            // Two names of one file already: rename leaves both then.
            await renameLocal(beside, path).finally(() => fs.rm(beside, { force: true }));
          }
        }),
      ),
    );
  }

  remove(surplus: readonly Pick<Planned, 'below' | 'node'>[], directories: 'whole' | 'if-empty', onFailure: OnFailure): Promise<void> {
    return this.#each(surplus, onFailure, async ({ node }, path) => {
      try {
        await removeLocal(path, node.kind !== 'directory' ? 'file' : directories === 'whole' ? 'tree' : 'empty-directory');
      } catch (error) {
        if (!isOffshoreError(error, 'not-found') && !isOffshoreError(error, 'not-empty')) throw error;
      }
    });
  }

  async #each<T extends Pick<Planned, 'below' | 'node'>>(all: readonly T[], onFailure: OnFailure, work: (each: T, path: string) => Promise<void>): Promise<void> {
    for (const each of all) {
      try {
        await this.at(each.below, (path) => work(each, path));
      } catch (error) {
        if (!isOffshoreError(error)) throw error;
        // A file where a directory is to be.
        await onFailure(each, isOffshoreError(error, 'exists') && 'errno' in error.details ? new OffshoreError('not-a-directory', {}) : error);
      }
    }
  }
}

/** A link that was named as the top stands for its directory. */
function itself(path: string, { below, node }: Pick<Planned, 'below' | 'node'>): string {
  return below === '' && node.kind === 'directory' ? joinPath(path, '.') : path;
}
