// The leader's preliminary check of an invitation token. The routes that take one need no authentication, so an invalid
// token must not cost a log entry.

import type { Context } from 'hono';
import { OffshoreError } from '../../../base/errors.ts';
import type { InviteeRole } from '../../../model/access-strings.ts';
import type { Logger } from '../../../observe/log.ts';
import type { ConnectionInfo } from '../../../platform/tls/shared-port.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import type { Admission } from '../../../storage/meta/core/access/change.ts';
import { invitationsFact } from '../../../storage/meta/core/access/records.ts';
import { knockOf } from '../../http/exchange.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import type { SecretManager } from './secret-manager.ts';

export interface AdmissionDeps {
  readonly raft: TrackerRaft;
  readonly secretManager: Pick<SecretManager, 'mustSecret'>;
  readonly log: Logger;
}

export interface Invitee {
  readonly role: InviteeRole;
  readonly name: string;
  readonly token: string;
  /** The invitee is already registered, and is retrying after a lost response. */
  readonly isRetry: boolean;
}

export function mustBeTls(c: Context): ConnectionInfo {
  const { connection } = knockOf(c);
  if (connection.protocol !== 'tls')
    throw new OffshoreError('permission-denied', { hint: 'TLS is required to use an invitation.' });
  return connection;
}

/** Throws `invitation-refused`. Applying the entry validates the admission again and consumes it. */
export function validateInvitation(
  { role, name, token, isRetry }: Invitee,
  { raft, secretManager }: AdmissionDeps,
): Admission {
  mustLead(raft);
  const secret = secretManager.mustSecret();
  const hash = hashOfSecret(token);
  const { open = [], spent = [] } = metaMachine(raft).rows.get(invitationsFact, 'only') ?? {};
  if (isRetry || open.some((each) => each.hash === hash && each.role === role && each.name === name))
    return { kind: 'invitation', hash };
  if (!spent.includes(hash) && secret.hasInvited({ role, name }, token))
    return { kind: 'made-from-secret', hash, number: secret.authority.number };
  throw new OffshoreError('invitation-refused');
}
