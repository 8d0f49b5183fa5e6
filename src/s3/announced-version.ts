// The version id of a slow write, whose response headers are sent before the object is published. Once an id has been
// announced, the object gets that id or the write fails.

import type { KeyChange } from './core/changes.ts';
import { S3Error } from './core/errors.ts';
import type { KeyState } from './core/key-state.ts';
import { isFolderMarker } from './core/keys.ts';
import { newVersionName, versionIdOf } from './core/versions.ts';

export class AnnouncedVersion {
  readonly #authorized: { readonly state: KeyState };
  /**
   * The inputs of the version's name. Until the id is announced, they come from the last plan, which may be committing.
   */
  #seed: { readonly index: number; readonly random: string };
  #id: string | undefined;

  /** `random`: at least 8 hex digits. */
  constructor(authorized: { readonly state: KeyState }, random: string) {
    this.#authorized = authorized;
    this.#seed = { index: authorized.state.place.index, random };
  }

  /** The header for an early response; none unless versioning is enabled. */
  announce(): Readonly<Record<string, string>> {
    const { settings, key } = this.#authorized.state;
    if (settings.versioning?.status !== 'Enabled' || isFolderMarker(key)) return {};
    this.#id = versionIdOf(newVersionName(this.#seed.index, this.#seed.random, 'Enabled'));
    return { 'x-amz-version-id': this.#id };
  }

  /** Throws when another request completed the same upload under another id. The client's retry then gets that id. */
  confirm(id: string | undefined): void {
    if (this.#id !== undefined && this.#id !== id) throw new S3Error('OperationAborted');
  }

  /** Plans the write. Throws when the announced id would no longer sort as the newest version. */
  plan(state: KeyState, random: string, write: (state: KeyState, random: string) => KeyChange): KeyChange {
    if (this.#id === undefined) {
      this.#seed = { index: state.place.index, random };
      return write(state, random);
    }
    const newest = state.current ?? state.older[0];
    // The first 12 digits of a name decrease as the log grows.
    const isSuperseded = newest !== undefined && newest.name.slice(0, 12) <= this.#id.slice(0, 12);
    if (isSuperseded || state.settings.versioning?.status !== 'Enabled') throw new S3Error('OperationAborted');
    return write({ ...state, place: { ...state.place, index: this.#seed.index } }, this.#seed.random);
  }
}
