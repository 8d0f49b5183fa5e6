// diff: how two text files differ, line by line, or two trees, file by file. What is equal is known by content ids and not read.

import { OffshoreError } from '../../../base/errors.ts';
import { baseName } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { bucketsPath, hasAttribute, s3Attributes } from '../../../model/s3.ts';
import { Option } from '../../framework/base-command.ts';
import { firstDifference, openCompared, type ComparedFile } from '../../files/compared-file.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { diffLines, splitLines, toHunks } from '../../core/line-diff.ts';
import { readableText } from '../../core/looks-like-text.ts';
import { PathFilter } from '../../core/path-filter.ts';
import { isWithin, parentOf } from '../../core/remote-path.ts';
import { exitStatus, quoteName } from '../../failure.ts';
import { LocalXattrs } from '../../transfer/local-xattrs.ts';
import { hasSameS3Metadata } from '../../transfer/s3/s3-xattrs.ts';
import { isSameFile } from '../../transfer/same-file.ts';
import { pairTrees, type Pair } from '../../transfer/tree-pairs.ts';
import { LocalSide, RemoteSide, type TreeSide } from '../../transfer/tree-side.ts';
import { ComparingCommand, type NamedPath } from './comparing-command.ts';

export class Diff extends ComparingCommand {
  static override readonly names = ['diff'];
  static readonly help = {
    category: 'Inspect',
    description: 'Compare two files or directory trees',
    details: `Text files are compared line by line, as with diff -u. For binary files and directories, only the names of files that differ are printed. Use local:PATH for a local path.
When /, /s3 or a bucket is compared with its local copy, S3 metadata is compared too.
The exit status is 0 if the inputs are identical and 1 if they differ.`,
    examples: [
      ['compare two text files', 'diff /etc/old.conf /etc/new.conf'],
      ['compare a local directory with its backup', 'diff local:photos /photos'],
    ],
  } as const;

  brief = Option.Boolean('--brief', false, { description: 'Report only whether files differ (same as -q)' });
  recursive = Option.Boolean('-r,--recursive', false, { description: 'Ignored; directories are always compared recursively' });

  #comparesS3 = false;

  protected override async compare(): Promise<number> {
    const remote = await this.remote();
    const [left, right] = await this.sides();
    const sides = { source: this.#sideOf(remote, left), target: this.#sideOf(remote, right) };
    const [ours, theirs] = [await sides.source.top(this.signal), await sides.target.top(this.signal)];
    if (ours === undefined || theirs === undefined) throw new OffshoreError('not-found', {});
    if (ours.kind !== 'directory' && theirs.kind !== 'directory') return this.#files(remote, left, right);
    if (ours.kind !== theirs.kind) throw new OffshoreError(ours.kind === 'directory' ? 'not-a-directory' : 'is-a-directory', {});
    const [here, there] = left.side === 'local' ? [left, right] : [right, left];
    if (here.side !== 'local' || there.side !== 'remote' || !(isWithin(bucketsPath, there.path) || there.path === '/')) return this.#trees(sides);
    const labelled = { source: this.#sideOf(remote, left, 'labelled'), target: this.#sideOf(remote, right, 'labelled') };
    // A folder that was merely uploaded into a bucket is compared by its contents alone.
    const copy = await (here === left ? labelled.source : labelled.target).top(this.signal);
    this.#comparesS3 = ['/', bucketsPath].includes(there.path) || hasAttribute(copy ?? {}, s3Attributes.bucket);
    return this.#trees(this.#comparesS3 ? labelled : sides);
  }

  #sideOf(remote: RemoteFiles, { side, path }: NamedPath, how?: 'labelled'): TreeSide {
    if (side === 'remote') return new RemoteSide(path, remote);
    const labels = how === undefined ? {} : { labels: new LocalXattrs(this.session.deps) };
    return new LocalSide(path, { files: remote, ...labels, onBadName: (name, error) => this.failWith(`cannot compare ${quoteName(name)}`, name, error) });
  }

  async #files(remote: RemoteFiles, left: NamedPath, right: NamedPath): Promise<number> {
    const [ours, theirs] = [await openCompared(remote, left, this.signal), await openCompared(remote, right, this.signal)];
    if (ours.bytes === theirs.bytes && await firstDifference(ours, theirs) === undefined) return exitStatus.ok;
    const texts = this.brief || this.quiet || this.json ? undefined : [await textOf(ours), await textOf(theirs)];
    const [before, after] = texts ?? [];
    if (before === undefined || after === undefined) {
      await this.#tell({ kind: 'differ', left: left.typed, right: right.typed });
      return exitStatus.failed;
    }
    await this.line(`--- ${this.safe(left.typed)}\n+++ ${this.safe(right.typed)}`);
    for (const line of toHunks(diffLines(splitLines(before), splitLines(after)))) {
      await this.line(this.paint(this.safe(line), line.startsWith('+') ? 'green' : line.startsWith('-') ? 'red' : line.startsWith('@') ? 'cyan' : 'dim'));
    }
    return exitStatus.failed;
  }

  async #trees(sides: { readonly source: TreeSide; readonly target: TreeSide }): Promise<number> {
    const { signal } = this;
    let status: number = exitStatus.ok;
    const options = { filter: new PathFilter({ include: [], exclude: [] }), signal, onError: (path: string, error: unknown) => this.failWith(`cannot open directory ${quoteName(path)}`, path, error) };
    /** Directories of one side only: what is in them is not told again. */
    let alone = '';
    for await (const pair of pairTrees(sides, options)) {
      if (alone !== '' && pair.below.startsWith(`${alone}/`)) continue;
      const difference = await this.#difference(pair, sides);
      if (difference === undefined) continue;
      if (pair.target === undefined) alone = pair.below;
      status = exitStatus.failed;
      await this.#tell(difference);
    }
    return status;
  }

  async #difference({ below, source, target }: Pair, sides: { readonly source: TreeSide; readonly target: TreeSide }): Promise<Difference | undefined> {
    if (source === undefined || target === undefined) return { kind: 'only', path: (source === undefined ? sides.target : sides.source).pathOf(below) };
    const isSame = source.kind === target.kind && (source.kind !== 'symlink' || source.target === target.target)
      && (source.kind !== 'file' || await isSameFile({ below, source, target }, sides, { compare: 'content', signal: this.signal }));
    if (isSame && (!this.#comparesS3 || hasSameS3Metadata(source, target))) return undefined;
    return { kind: 'differ', left: sides.source.pathOf(below), right: sides.target.pathOf(below), ...(isSame ? { in: 's3-metadata' } : {}) };
  }

  async #tell(difference: Difference): Promise<void> {
    if (this.json) return this.jsonLine({ type: 'difference', ...difference });
    if (difference.kind === 'only') await this.line(`Only in ${this.safe(parentOf(difference.path))}: ${this.safe(baseName(difference.path))}`);
    else if (difference.in !== undefined) await this.line(`S3 metadata of ${this.safe(difference.left)} and ${this.safe(difference.right)} differs`);
    else await this.line(`Files ${this.safe(difference.left)} and ${this.safe(difference.right)} differ`);
  }
}

type Difference = { readonly kind: 'only'; readonly path: string } | { readonly kind: 'differ'; readonly left: string; readonly right: string; readonly in?: 's3-metadata' };

/** Undefined for what is not text, or too long to compare by lines. */
async function textOf(file: ComparedFile): Promise<string | undefined> {
  if (file.bytes > limits.diffBytesMax) return undefined;
  const parts: Uint8Array[] = [];
  for await (const part of file.read(0)) parts.push(part);
  return readableText(concatBytes(parts));
}
