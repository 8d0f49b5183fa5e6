// What a client without a key learns of an open cluster: it is no user, and every route of users and keys refuses it.

import { OffshoreError } from '../../src/base/errors.ts';
import type { AccessAdmin } from '../../src/client/admin/access-admin.ts';

function refuse(): never {
  throw new OffshoreError('permission-denied');
}

export const keylessAccess: AccessAdmin = {
  me: async () => undefined,
  users: async () => ({ users: [], groups: [] }),
  changeUser: refuse,
  keys: refuse,
  addKey: refuse,
  removeKey: refuse,
  invite: refuse,
  inviteSelf: refuse,
  makeConsoleFolders: refuse,
  invitations: refuse,
  withdraw: refuse,
  nodes: refuse,
  removeNode: refuse,
  links: refuse,
  removeLink: refuse,
  deeds: refuse,
  survey: refuse,
  setAccess: refuse,
  secret: refuse,
  checkSecret: refuse,
  rotate: refuse,
};
