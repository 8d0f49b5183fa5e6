// The access API of an open cluster as seen by a client without a key: there are no users, and every administrative
// call is denied.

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
