// A local user's saved keys, one file per cluster in `$XDG_CONFIG_HOME/offshore/clusters`. A tracker address appears in
// only one file, so the addresses given to a command determine which key it uses.

import { limits } from '../../base/limits.ts';
import { isLoopbackUrl } from '../../model/access.ts';
import { type Credential, keyString } from '../../model/access-strings.ts';
import { listPrivate, readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';

export interface SavedKey {
  readonly path: string;
  readonly credential: Credential;
}

export class SavedKeys {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  all(): readonly SavedKey[] {
    return listPrivate(this.#directory)
      .filter((name) => /^[0-9a-f]{16}$/.test(name))
      .flatMap((name) => {
        const path = `${this.#directory}/${name}`;
        const credential = keyString.parse(readPrivate(path) ?? '');
        return credential === undefined ? [] : [{ path, credential }];
      });
  }

  /** Throws for a key that other users may read. */
  forTrackers(trackers: readonly string[]): SavedKey | undefined {
    const found = this.all().find(({ credential }) => credential.trackers.some((url) => trackers.includes(url)));
    if (found !== undefined) readPrivate(found.path, 'owner-only');
    return found;
  }

  /** Where the trackers were found last, if they were no longer at these addresses. */
  movedFrom(path: string, trackers: readonly string[]): readonly string[] | undefined {
    const [from = [], to = []] = (readPrivate(`${path}.moved`) ?? '').split('\n').map((line) => line.split(' '));
    return trackers.every((url) => from.includes(url)) && to.every((url) => URL.canParse(url)) && to.length > 0
      ? to
      : undefined;
  }

  /** Later commands that name the old addresses use the new ones at once. */
  saveMove(path: string, { from, to }: { readonly from: readonly string[]; readonly to: readonly string[] }): void {
    const stored = keyString.parse(readPrivate(path) ?? '');
    if (stored === undefined) return;
    const earlier = readPrivate(`${path}.moved`)?.split('\n')[0]?.split(' ') ?? [];
    const former = [...new Set([...earlier, ...from])].slice(-limits.trackersKnownMax);
    writePrivate(`${path}.moved`, `${former.join(' ')}\n${to.join(' ')}\n`);
    const trackers = [...new Set([...to, ...stored.trackers])].slice(0, limits.trackersKnownMax / 4);
    writePrivate(path, `${keyString.format({ ...stored, trackers })}\n`);
    this.removeAddresses(to, path);
  }

  /** Saves a key, and returns the path of its file. */
  save(credential: Credential): string {
    const existing = this.all().find((each) => each.credential.authority.key === credential.authority.key);
    const path = existing?.path ?? `${this.#directory}/${credential.authority.key.slice(2, 18)}`;
    writePrivate(path, `${keyString.format(credential)}\n`);
    removePrivate(`${path}.moved`);
    this.removeAddresses(credential.trackers, path);
    return path;
  }

  /**
   * Removes addresses that belong to another cluster from the saved keys. A local cluster's key is deleted with its
   * last address, because `cluster up` recreates it.
   */
  removeAddresses(trackers: readonly string[], except?: string): void {
    for (const { path, credential } of this.all()) {
      const remaining = credential.trackers.filter((url) => !trackers.includes(url));
      if (path === except || remaining.length === credential.trackers.length) continue;
      if (remaining.length === 0 && credential.trackers.every(isLoopbackUrl)) removePrivate(path);
      else writePrivate(path, `${keyString.format({ ...credential, trackers: remaining })}\n`);
    }
  }
}
