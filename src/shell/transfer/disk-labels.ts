// Extended attributes of files on the local disk, a link's own. Node.js has no call for them: an addon makes those of the system. Where it cannot be
// loaded, files travel without them, and that is said.

import { InlineCalls } from '../../async/inline-calls.ts';
import { fromBase64, toBase64 } from '../../base/base64.ts';
import { messageOf } from '../../base/errors.ts';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import type { DiskAttributes, ShellDeps } from '../shell-io.ts';
import { fromDiskName, toDiskName } from './s3/s3-labels.ts';

/**
 * Access lists belong to the machine's own users, and the labels of its security modules to its rules: neither means anything elsewhere (rsync -X leaves
 * out the former).
 */
const machinesOwn = /^(?:system\.|security\.(?:selinux|SMACK64.*|apparmor|ima|evm)$)/;

/** Is told of a file whose attributes cannot be read, and why. */
export type Unreadable = (path: string, reason: string) => void;

export class DiskLabels {
  readonly #load: ShellDeps['diskAttributes'];
  readonly #unreadable: Unreadable;
  readonly #inline: InlineCalls;
  #calls: Promise<DiskAttributes | undefined> | undefined;

  constructor(deps: Pick<ShellDeps, 'diskAttributes' | 'clock'>, unreadable: Unreadable = () => undefined) {
    this.#load = deps.diskAttributes;
    this.#unreadable = unreadable;
    this.#inline = new InlineCalls(deps.clock);
  }

  /** Of each path in turn; none where they cannot be read. */
  async read(paths: readonly string[]): Promise<readonly (readonly ExtendedAttribute[])[]> {
    const calls = await this.#loaded();
    if (calls === undefined) return paths.map(() => []);
    return Promise.all(paths.map((path) => this.#readAll(calls, path)));
  }

  /** Undefined when it worked, else why not. */
  async write(path: string, { name, value }: ExtendedAttribute): Promise<string | undefined> {
    const calls = await this.#loaded();
    if (calls === undefined) return 'this program was built without the addon for them';
    try {
      await calls.setAttribute(path, toDiskName(name), fromBase64(value) ?? new Uint8Array(0));
      return undefined;
    } catch (error) {
      return reasonOf(error);
    }
  }

  async #readAll(calls: DiskAttributes, path: string): Promise<ExtendedAttribute[]> {
    const found: ExtendedAttribute[] = [];
    for (const name of await this.#namesAt(calls, path)) {
      if (machinesOwn.test(name) || (process.geteuid?.() !== 0 && !name.startsWith('user.'))) continue;
      const value = await calls.getAttribute(path, name).catch(() => null);
      if (value !== null) found.push({ name: fromDiskName(name), value: toBase64(value) });
    }
    return found;
  }

  /** A file that went, or a disk without them, has none. */
  async #namesAt(calls: DiskAttributes, path: string): Promise<readonly string[]> {
    try {
      return await this.#inline.run(
        () => calls.listAttributesSync(path),
        () => calls.listAttributes(path),
      );
    } catch (error) {
      // What the system refuses has a number; this is the addon, which takes no name that is not UTF-8. Nor does the cluster.
      if (!/ \(os error \d+\)$/.test(messageOf(error))) this.#unreadable(path, 'a name among them is not UTF-8');
      return [];
    }
  }

  #loaded(): Promise<DiskAttributes | undefined> {
    this.#calls ??= this.#load().catch(() => undefined);
    return this.#calls;
  }
}

/** The addon ends what the system says with its number. */
function reasonOf(error: unknown): string {
  const [, text = messageOf(error), number = ''] = /^(.*) \(os error (\d+)\)$/.exec(messageOf(error)) ?? [];
  return number === '95' ? 'This disk has no extended attributes' : text;
}
