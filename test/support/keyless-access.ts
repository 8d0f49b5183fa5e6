// The access API of an open cluster as seen by a client without a key: there are no users, and every administrative
// call is denied.

import { OffshoreError } from '../../src/base/errors.ts';
import type { AccessAdmin } from '../../src/client/admin/access-admin.ts';
import type { AccountAdmin } from '../../src/client/admin/account-admin.ts';

function deny(): never {
  throw new OffshoreError('permission-denied');
}

export const keylessAccess: AccessAdmin = {
  me: async () => undefined,
  users: async () => ({ users: [], groups: [] }),
  changeUser: deny,
  keys: deny,
  addKey: deny,
  removeKey: deny,
  invite: deny,
  inviteSelf: deny,
  makeConsoleFolders: deny,
  invitations: deny,
  withdraw: deny,
  nodes: deny,
  removeNode: deny,
  links: deny,
  removeLink: deny,
  deeds: deny,
  survey: deny,
  setAccess: deny,
  secret: deny,
  authority: deny,
  checkSecret: deny,
  rotate: deny,
  encrypt: deny,
};

export const keylessAccounts = new Proxy({} as AccountAdmin, { get: () => deny });
