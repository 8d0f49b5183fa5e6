// The audit record text of an access change, as `log --admin` shows it. The text is stored, so changing the wording
// requires a new format level.

import { unreachable } from '../../../../base/assert.ts';
import { limits } from '../../../../base/limits.ts';
import { userWithIdentity } from '../accounts/lookup.ts';
import type { Rows } from '../records/tables.ts';
import type { AccessChange } from './change.ts';
import { lastPathOf } from './directory-identity.ts';
import { keyTable, nodesFact } from './records.ts';

/**
 * Call before applying the change. Returns undefined for changes that are not audited: single links, and the cluster's
 * own bookkeeping.
 */
export function auditText(rows: Rows, change: AccessChange): string | undefined {
  switch (change.kind) {
    case 'begin':
      return `took secret ${change.authority.number}; the cluster is ${change.access}`;
    case 'set-access':
      return change.access === 'closed' ? 'secure on' : 'secure off';
    case 'set-chunks':
      return `config set chunks ${change.chunks}`;
    case 'note-saved':
      return `secret check: number ${change.number}`;
    case 'rotate':
      return `secret rotate${change.why === 'stolen' ? ' --stolen' : ''}: number ${change.authority.number}`;
    case 'rename-machine':
      return `machine rename ${change.from} ${change.to}`;
    case 'close-restored':
      return `restored from a backup, with ${change.keys === 'root' ? "root's first key only" : 'all its keys'}`;
    case 'add-user':
      return ['user add', change.name, ...change.groups.map((group) => `--group ${group}`)].join(' ');
    case 'change-user':
      return change.state === undefined
        ? `user groups ${change.name} ${change.groups?.join(',') ?? ''}`
        : `user ${change.state} ${change.name}`;
    case 'add-key':
      return `key add ${change.key.id} (${change.name}) for ${change.user}`;
    case 'remove-key':
      return `key remove ${change.id} of ${rows.get(keyTable, change.id)?.user ?? 'no user'}`;
    case 'invite':
      return `invite ${change.invitation.role} ${change.invitation.name}`;
    case 'withdraw':
      return `invite remove ${change.name}`;
    case 'log-in':
      return `login: key ${change.key.id} (${change.name})`;
    case 'join':
      return `${change.node.role} ${change.node.name} joined at ${change.node.url}`;
    case 'remove-node':
      return `node remove ${change.name}`;
    case 'mark-tracker': {
      const name = rows.get(nodesFact, 'only')?.find(({ incarnation }) => incarnation === change.incarnation)?.name;
      return change.state === 'removed' && name !== undefined ? `ended the key of tracker ${name}` : undefined;
    }
    case 'end-links':
      return 'share --revoke-all';
    case 'deed':
      return change.what;
    case 'set-grant':
      return change.level === undefined
        ? `grant remove ${change.path} ${change.name}`
        : `grant ${change.level} ${change.path} ${change.name}`;
    case 'set-profile':
      return [
        `user set ${change.name}`,
        ...(change.displayName === undefined ? [] : [`--display-name ${change.displayName}`]),
        ...(change.quotaBytes === undefined ? [] : [`--quota ${change.quotaBytes || 'none'}`]),
        ...(change.purge === undefined ? [] : [`--purge ${change.purge}`]),
      ].join(' ');
    case 'set-identity':
      if (change.identity === undefined) return `disconnected ${change.name} from the identity provider`;
      return userWithIdentity(rows, change.identity) === change.name
        ? undefined
        : `connected ${change.name} to ${change.identity.issuer}`;
    case 'report-folders':
      return undefined;
    case 'set-role':
      return `user set ${change.name} --role ${change.role}`;
    case 'set-second-factor':
      if (change.why === 'code') return undefined;
      return change.why === 'recovery-code'
        ? `used a recovery code of ${change.name}`
        : `turned ${change.why} the second factor of ${change.name}`;
    case 'remove-user':
      return `user remove ${change.name}`;
    case 'set-secret':
      return /^(?:link |domain\b)/.test(change.name)
        ? undefined
        : `${change.sealed === undefined ? 'removed' : 'set'} ${change.name}`;
    case 'purge':
      return `trash purge ${
        lastPathOf(rows, change.ino)
          ?.slice(0, limits.auditTextMax)
          .replace(/\p{Cs}$/u, '') ?? change.ino
      }`;
    case 'count-users':
    case 'count-files':
    case 'add-link':
    case 'remove-link':
    case 'forget-links':
    case 'move-links':
    case 'add-former-editors':
    case 'note-use':
    case 'keep-s3-key':
    case 'keep-s3-secret':
    case 'reserve-ids':
      return undefined;
    default:
      return unreachable(change);
  }
}
