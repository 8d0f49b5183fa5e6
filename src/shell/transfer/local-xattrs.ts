// Reads and writes extended attributes on the local disk, without following links. Node.js has no API for them, so an
// addon makes the system calls. If it cannot be loaded, files are transferred without their attributes, and the user is
// warned.

import { InlineCalls } from '../../async/inline-calls.ts';
import { fromBase64, toBase64 } from '../../base/base64.ts';
import { messageOf } from '../../base/errors.ts';
import type { ExtendedAttribute } from '../../model/extended-attribute.ts';
import type { DiskAttributes, ShellDeps } from '../shell-io.ts';
import { fromDiskName, toDiskName } from './s3/s3-xattrs.ts';

/**
 * ACLs refer to the machine's own users, and security module labels to its own policy, so neither is meaningful
 * elsewhere (rsync -X also omits ACLs).
 */
const machineSpecific = /^(?:system\.|security\.(?:selinux|SMACK64.*|apparmor|ima|evm)$)/;

/** Called with the reason when a file's attributes cannot be read. */
export type OnUnreadable = (path: string, reason: string) => void;

export class LocalXattrs {
  readonly #load: ShellDeps['diskAttributes'];
  readonly #onUnreadable: OnUnreadable;
  readonly #inline: InlineCalls;
  #addon: Promise<DiskAttributes | undefined> | undefined;

  constructor(deps: Pick<ShellDeps, 'diskAttributes' | 'clock'>, onUnreadable: OnUnreadable = () => undefined) {
    this.#load = deps.diskAttributes;
    this.#onUnreadable = onUnreadable;
    this.#inline = new InlineCalls(deps.clock);
  }

  /** Returns the attributes of each path, in order. The list is empty where they cannot be read. */
  async read(paths: readonly string[]): Promise<readonly (readonly ExtendedAttribute[])[]> {
    const addon = await this.#loaded();
    if (addon === undefined) return paths.map(() => []);
    return Promise.all(paths.map((path) => this.#readAll(addon, path)));
  }

  /** Returns undefined on success, or the reason for the failure. */
  async write(path: string, { name, value }: ExtendedAttribute): Promise<string | undefined> {
    const addon = await this.#loaded();
    if (addon === undefined) return 'this build does not support extended attributes';
    try {
      await addon.setAttribute(path, toDiskName(name), fromBase64(value) ?? new Uint8Array(0));
      return undefined;
    } catch (error) {
      return reasonOf(error);
    }
  }

  async #readAll(addon: DiskAttributes, path: string): Promise<ExtendedAttribute[]> {
    const attributes: ExtendedAttribute[] = [];
    for (const name of await this.#namesAt(addon, path)) {
      if (machineSpecific.test(name) || (process.geteuid?.() !== 0 && !name.startsWith('user.'))) continue;
      const value = await addon.getAttribute(path, name).catch(() => null);
      if (value !== null) attributes.push({ name: fromDiskName(name), value: toBase64(value) });
    }
    return attributes;
  }

  /** Returns no names if the file has disappeared, or if the file system has no extended attributes. */
  async #namesAt(addon: DiskAttributes, path: string): Promise<readonly string[]> {
    try {
      return await this.#inline.run(
        () => addon.listAttributesSync(path),
        () => addon.listAttributes(path),
      );
    } catch (error) {
      // System errors carry an errno. Any other error comes from the addon, which rejects names that are not UTF-8, as
      // the cluster does.
      if (!/ \(os error \d+\)$/.test(messageOf(error)))
        this.#onUnreadable(path, 'an attribute name is not valid UTF-8');
      return [];
    }
  }

  #loaded(): Promise<DiskAttributes | undefined> {
    this.#addon ??= this.#load().catch(() => undefined);
    return this.#addon;
  }
}

/** The addon appends the errno to the system's error message. */
function reasonOf(error: unknown): string {
  const [, text = messageOf(error), number = ''] = /^(.*) \(os error (\d+)\)$/.exec(messageOf(error)) ?? [];
  return number === '95' ? 'The local file system does not support extended attributes' : text;
}
