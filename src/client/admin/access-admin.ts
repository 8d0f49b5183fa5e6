// Port for managing a cluster's users, keys, invitations, nodes, links and secret, and its implementation.

import type { Access, NodeRole } from '../../model/access.ts';
import {
  type AccessAnswer,
  type AddKeyAnswer,
  type AddKeyRequest,
  accessAnswer,
  addKeyAnswer,
  type AuthorityAnswer,
  authorityAnswer,
  type DeedsAnswer,
  deedsAnswer,
  type InvitationsAnswer,
  type InviteAnswer,
  type InviteRequest,
  invitationsAnswer,
  inviteAnswer,
  type KeyInfo,
  keysAnswer,
  type LinkInfo,
  linksAnswer,
  type MeAnswer,
  meAnswer,
  type NodesAnswer,
  nodesAnswer,
  type RemoveKeyAnswer,
  removeKeyAnswer,
  type RotateRequest,
  type SecretAnswer,
  secretAnswer,
  type UserChangeAnswer,
  userChangeAnswer,
  type UserChangeRequest,
  type UsersAnswer,
  usersAnswer,
} from '../../protocol/access-api.ts';
import type { EncryptRequest } from '../../protocol/encryption-api.ts';
import { empty } from '../../protocol/schema/values.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { explainOldLeader } from './account-admin.ts';

export interface AccessAdmin {
  /** Undefined for a client without a key. */
  me(signal: AbortSignal): Promise<MeAnswer['user']>;
  /** Empty for a client without a key. */
  users(signal: AbortSignal): Promise<UsersAnswer>;
  changeUser(request: UserChangeRequest, signal: AbortSignal): Promise<UserChangeAnswer>;
  /** Lists the caller's own keys if `user` is undefined. */
  keys(user: string | undefined, signal: AbortSignal): Promise<readonly KeyInfo[]>;
  addKey(request: AddKeyRequest, signal: AbortSignal): Promise<AddKeyAnswer>;
  removeKey(id: string, signal: AbortSignal): Promise<RemoveKeyAnswer>;
  invite(request: InviteRequest, signal: AbortSignal): Promise<InviteAnswer>;
  /** Invites another device of the caller. */
  inviteSelf(signal: AbortSignal): Promise<InviteAnswer>;
  /** Creates the console's directories in `/.offshore`, which only the leader may do. */
  makeConsoleFolders(signal: AbortSignal): Promise<void>;
  invitations(signal: AbortSignal): Promise<InvitationsAnswer['invitations']>;
  withdraw(name: string, signal: AbortSignal): Promise<void>;
  nodes(signal: AbortSignal): Promise<NodesAnswer['nodes']>;
  removeNode(node: { readonly name: string; readonly role?: NodeRole }, signal: AbortSignal): Promise<void>;
  links(signal: AbortSignal): AsyncIterable<LinkInfo>;
  removeLink(id: string, signal: AbortSignal): Promise<void>;
  /** Newest first. */
  deeds(signal: AbortSignal): AsyncIterable<DeedsAnswer['deeds'][number]>;
  survey(signal: AbortSignal): Promise<AccessAnswer>;
  setAccess(access: Access, signal: AbortSignal): Promise<void>;
  secret(signal: AbortSignal): Promise<SecretAnswer>;
  authority(signal: AbortSignal): Promise<AuthorityAnswer>;
  /** `key`: the key of the certificate authority derived from the owner's copy of the secret. */
  checkSecret(key: string, signal: AbortSignal): Promise<void>;
  rotate(request: RotateRequest, signal: AbortSignal): Promise<SecretAnswer>;
  encrypt(request: EncryptRequest, signal: AbortSignal): Promise<void>;
}

export class ClusterAccess implements AccessAdmin {
  readonly #hasKey: boolean;
  readonly #trackers: TrackerClient;

  constructor({ hasKey }: { readonly hasKey: boolean }, deps: { readonly trackers: TrackerClient }) {
    this.#hasKey = hasKey;
    this.#trackers = deps.trackers;
  }

  async me(signal: AbortSignal): Promise<MeAnswer['user']> {
    return this.#hasKey ? (await this.#trackers.read('me', {}, meAnswer, signal)).user : undefined;
  }

  async users(signal: AbortSignal): Promise<UsersAnswer> {
    return this.#hasKey ? this.#trackers.read('users', {}, usersAnswer, signal) : { users: [], groups: [] };
  }

  async changeUser(request: UserChangeRequest, signal: AbortSignal): Promise<UserChangeAnswer> {
    return (await this.#trackers.mutate('changeUser', request, userChangeAnswer, signal)).value;
  }

  async keys(user: string | undefined, signal: AbortSignal): Promise<readonly KeyInfo[]> {
    return (await this.#trackers.read('keys', { user }, keysAnswer, signal)).keys;
  }

  addKey(request: AddKeyRequest, signal: AbortSignal): Promise<AddKeyAnswer> {
    // An older leader would ignore `importedSecret`. It refuses an `s3Secret` that does not match.
    const guard = request.importedSecret !== undefined && { s3Secret: '-'.repeat(40) };
    return this.#trackers.ask('addKey', { ...request, ...guard }, addKeyAnswer, signal);
  }

  async removeKey(id: string, signal: AbortSignal): Promise<RemoveKeyAnswer> {
    return (await this.#trackers.mutate('removeKey', { id }, removeKeyAnswer, signal)).value;
  }

  invite(request: InviteRequest, signal: AbortSignal): Promise<InviteAnswer> {
    return this.#trackers.ask('invite', request, inviteAnswer, signal);
  }

  inviteSelf(signal: AbortSignal): Promise<InviteAnswer> {
    return this.#trackers.ask('inviteSelf', {}, inviteAnswer, signal);
  }

  async makeConsoleFolders(signal: AbortSignal): Promise<void> {
    await this.#trackers.ask('consoleFolders', {}, empty, signal);
  }

  async invitations(signal: AbortSignal): Promise<InvitationsAnswer['invitations']> {
    return (await this.#trackers.read('invitations', {}, invitationsAnswer, signal)).invitations;
  }

  async withdraw(name: string, signal: AbortSignal): Promise<void> {
    await this.#trackers.ask('withdraw', { name }, empty, signal);
  }

  async nodes(signal: AbortSignal): Promise<NodesAnswer['nodes']> {
    return (await this.#trackers.read('nodes', {}, nodesAnswer, signal)).nodes;
  }

  async removeNode(node: { readonly name: string; readonly role?: NodeRole }, signal: AbortSignal): Promise<void> {
    await this.#trackers.mutate('removeNode', node, empty, signal);
  }

  async *links(signal: AbortSignal): AsyncGenerator<LinkInfo, void, undefined> {
    let after: string | undefined;
    do {
      const page = await this.#trackers.read('links', { after }, linksAnswer, signal);
      yield* page.links;
      after = page.next;
    } while (after !== undefined);
  }

  async removeLink(id: string, signal: AbortSignal): Promise<void> {
    await this.#trackers.mutate('removeLink', { id }, empty, signal);
  }

  async *deeds(signal: AbortSignal): AsyncGenerator<DeedsAnswer['deeds'][number], void, undefined> {
    let before: number | undefined;
    do {
      const { deeds } = await this.#trackers.read('deeds', { before }, deedsAnswer, signal);
      yield* deeds;
      before = deeds.at(-1)?.number;
    } while (before !== undefined);
  }

  survey(signal: AbortSignal): Promise<AccessAnswer> {
    return this.#trackers.read('access', {}, accessAnswer, signal, 'lead');
  }

  async setAccess(access: Access, signal: AbortSignal): Promise<void> {
    await this.#trackers.ask('setAccess', { access }, empty, signal);
  }

  secret(signal: AbortSignal): Promise<SecretAnswer> {
    return this.#trackers.ask('secret', {}, secretAnswer, signal);
  }

  authority(signal: AbortSignal): Promise<AuthorityAnswer> {
    return this.#trackers.read('authority', {}, authorityAnswer, signal, 'lead');
  }

  async checkSecret(key: string, signal: AbortSignal): Promise<void> {
    await this.#trackers.ask('checkSecret', { key }, empty, signal);
  }

  async rotate(request: RotateRequest, signal: AbortSignal): Promise<SecretAnswer> {
    return (await this.#trackers.mutate('rotateSecret', request, secretAnswer, signal)).value;
  }

  async encrypt(request: EncryptRequest, signal: AbortSignal): Promise<void> {
    await this.#trackers.ask('encrypt', request, empty, signal).catch(explainOldLeader);
  }
}
