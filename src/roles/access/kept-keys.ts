// The keys that a user of this machine keeps, one file a cluster in `$XDG_CONFIG_HOME/offshore/clusters`. An address of a tracker stands in one of them only,
// so the addresses that a command is given say which key it uses.

import { isLoopbackUrl } from '../../model/access.ts';
import { type Credential, keyString } from '../../model/access-strings.ts';
import { listPrivate, readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';

export interface KeptKey {
  readonly path: string;
  readonly credential: Credential;
}

export class KeptKeys {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  all(): readonly KeptKey[] {
    return listPrivate(this.#folder)
      .filter((name) => /^[0-9a-f]{16}$/.test(name))
      .flatMap((name) => {
        const path = `${this.#folder}/${name}`;
        const credential = keyString.parse(readPrivate(path) ?? '');
        return credential === undefined ? [] : [{ path, credential }];
      });
  }

  /** Throws for a key that other users may read. */
  forTrackers(trackers: readonly string[]): KeptKey | undefined {
    const found = this.all().find(({ credential }) => credential.trackers.some((url) => trackers.includes(url)));
    if (found !== undefined) readPrivate(found.path, 'owner-only');
    return found;
  }

  /** Answers its file. */
  keep(credential: Credential): string {
    const same = this.all().find((each) => each.credential.authority.key === credential.authority.key);
    const path = same?.path ?? `${this.#folder}/${credential.authority.key.slice(2, 18)}`;
    writePrivate(path, `${keyString.format(credential)}\n`);
    this.release(credential.trackers, path);
    return path;
  }

  /** These addresses are another cluster's now. The key of a local cluster goes with its last address: `cluster up` makes it anew. */
  release(trackers: readonly string[], except?: string): void {
    for (const { path, credential } of this.all()) {
      const left = credential.trackers.filter((url) => !trackers.includes(url));
      if (path === except || left.length === credential.trackers.length) continue;
      if (left.length === 0 && credential.trackers.every(isLoopbackUrl)) removePrivate(path);
      else writePrivate(path, `${keyString.format({ ...credential, trackers: left })}\n`);
    }
  }
}
