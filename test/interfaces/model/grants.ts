// Models what grants allow, as specified in docs/sharing.md. A `chain` lists the nodes from the root to one node. The
// product carries a state down the path; the model instead searches the chain for a grant that applies.

import type { Node, Share, State, User } from './tree.ts';

/** `modes`: the user needs no grant. */
export const levels = { none: 0, view: 1, edit: 2, modes: 3 } as const;

export function hasPermission(user: User, node: Node, required: string): boolean {
  const bits = node.mode >> (node.uid === user.uid ? 6 : user.groups.includes(node.gid) ? 3 : 0);
  return user.uid === 0 || [...required].every((letter) => (bits & (4 >> 'rwx'.indexOf(letter))) !== 0);
}

export function shareOf({ shares }: State, node: Node): Share | undefined {
  return shares.find(({ ids }) => ids.includes(node.id));
}

export class GrantRules {
  readonly #state: State;
  readonly #user: User;

  constructor(state: State, user: User) {
    this.#state = state;
    this.#user = user;
  }

  may(chain: readonly Node[], required: string): boolean {
    const node = chain.at(-1) as Node;
    const isViewer = this.isReadOnly(chain);
    const level = node.uid === this.#user.uid && !isViewer ? levels.none : this.covering(chain);
    return [...required].every((letter) =>
      letter === 'w'
        ? !isViewer && (level === levels.edit || hasPermission(this.#user, node, letter))
        : level > levels.none || this.#modeAllows(chain, letter),
    );
  }

  /** Whether the user is a former editor here, or reaches the node only through a `view` grant. */
  isReadOnly(chain: readonly Node[]): boolean {
    return this.reach(chain) === levels.view || this.isFormerEditor(chain);
  }

  /** It ends at a new `edit` grant, and at another user's directory whose mode lets the user write. */
  isFormerEditor(chain: readonly Node[]): boolean {
    const { uid } = this.#user;
    const from = chain.findLastIndex((node) => node.uid !== uid && shareOf(this.#state, node)?.former.has(uid));
    const isOpen = (node: Node, at: number): boolean =>
      this.covering(chain.slice(0, at + 1)) === levels.edit ||
      (node.kind === 'directory' && node.uid !== uid && hasPermission(this.#asStranger(), node, 'wx'));
    return from >= 0 && uid !== 0 && !chain.some((node, at) => at >= from && isOpen(node, at));
  }

  /** The strongest grant on the node or above it that no private node interrupts. */
  covering(chain: readonly Node[]): number {
    const from = Math.max(
      0,
      chain.findLastIndex((node, at) => (node.mode & (this.isForeign(chain.slice(0, at + 1)) ? 0o004 : 0o077)) === 0),
    );
    return this.#strongestFrom(chain, from);
  }

  /** What gets the user past the last ancestor whose mode is closed. */
  reach(chain: readonly Node[]): number {
    const closed = chain.slice(0, -1).findLastIndex((_, at) => !this.#modeAllows(chain.slice(0, at + 1), 'x'));
    return closed < 0
      ? levels.modes
      : Math.max(this.covering(chain.slice(0, closed + 1)), this.#strongestFrom(chain, closed + 1));
  }

  mayEnter(chain: readonly Node[]): boolean {
    return (this.#modeAllows(chain, 'x') ? this.reach(chain) : this.covering(chain)) > levels.none;
  }

  /** Whether a node below the nearest grant was moved by a user who neither owned it nor could edit it. */
  isForeign(chain: readonly Node[]): boolean {
    const at = chain.findLastIndex(({ id }) => this.#state.movedByOthers.has(id));
    return at >= 0 && this.#strongestFrom(chain.slice(0, -1), at) === levels.none;
  }

  /** The strongest grant to the user on this very directory. */
  grantOn(node: Node): number {
    const grants = [...(shareOf(this.#state, node)?.grants ?? [])];
    return Math.max(
      levels.none,
      ...grants.map(([id, { level }]) => (this.#user.groups.includes(id) ? levels[level] : levels.none)),
    );
  }

  leadsToGrant(node: Node): boolean {
    return this.grantOn(node) > levels.none || [...node.children.values()].some((child) => this.leadsToGrant(child));
  }

  #modeAllows(chain: readonly Node[], letter: string): boolean {
    return hasPermission(this.isFormerEditor(chain) ? this.#asStranger() : this.#user, chain.at(-1) as Node, letter);
  }

  /** The user without what they own, which includes their own group. */
  #asStranger(): User {
    const { name, uid, groups } = this.#user;
    return { name, uid: -1, groups: groups.filter((gid) => gid !== uid) };
  }

  /** The owner of a directory that is or was shared counts as its editor, unless the owner is just a viewer there. */
  #strongestFrom(chain: readonly Node[], from: number): number {
    const levelAt = (node: Node, at: number): number => {
      if (at < from) return levels.none;
      const isManager =
        node.uid === this.#user.uid &&
        shareOf(this.#state, node) !== undefined &&
        this.reach([...chain.slice(0, at), { ...node, id: -1 }]) >= levels.edit &&
        !this.isFormerEditor(chain.slice(0, at));
      const isForeign = chain.slice(at + 1).some(({ id }) => this.#state.movedByOthers.has(id));
      return Math.min(isManager ? levels.edit : this.grantOn(node), isForeign ? levels.view : levels.edit);
    };
    return Math.max(levels.none, ...chain.map(levelAt));
  }
}
