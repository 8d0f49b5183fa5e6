// The tokens and passwords of links, from format level 5 on. A link with a password has two tokens. The one in its URL
// opens nothing, and is exchanged for the real one together with the password, so no other route needs to check it.

import type { Hono } from 'hono';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { isUnrestrictedRoot } from '../../../model/permission.ts';
import { removeLinkRequest } from '../../../protocol/access-api.ts';
import { unlockLinkRequest } from '../../../protocol/account-api.ts';
import { parseLinkToken } from '../../../security/link-token.ts';
import { isSameSecret } from '../../../security/s3-signature.ts';
import { liveLink } from '../../../storage/meta/core/access/actor.ts';
import { linkTable } from '../../../storage/meta/core/access/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import { mustActorOf, nowOf, readRows } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import type { AccountApiDeps } from './account-api.ts';

export interface LinkSecrets {
  /** The token in the link's URL. */
  readonly token: string;
  readonly lock?: { readonly hash: string; readonly token: string };
}

export function mountLinkSecretsApi(app: Hono, deps: AccountApiDeps): void {
  mount(app, 'unlockLink', async (c, signal) => {
    const { token, ...attempt } = await readJson(c, unlockLinkRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const id = parseLinkToken(token)?.id ?? '';
    const { lock, user = '' } = await readRows(deps, signal, (view) => {
      const found = linkLockOf(view, token, deps);
      return { lock: found, user: found && view.get(linkTable, id)?.user };
    });
    if (lock === undefined) throw new OffshoreError('link-refused');
    await deps.passwords.verify({ ...attempt, user, account: `link ${id}`, hash: lock.hash }, signal);
    return answerJson(c, { token: lock.token });
  });
  mount(app, 'linkToken', async (c, signal) => {
    const { id } = await readJson(c, removeLinkRequest, limits.jsonBodyBytesMax, signal);
    const actor = mustActorOf(c);
    const token = await readRows(deps, signal, (view) => {
      const link = liveLink(view, id, nowOf(deps));
      if (link === undefined || actor.scopes.length > 0 || (link.user !== actor.name && !isUnrestrictedRoot(actor)))
        throw new OffshoreError('no-such-link', { link: id });
      return deps.vault.read<LinkSecrets>(view, `link ${id}`)?.token;
    });
    return answerJson(c, { token });
  });
}

/** Undefined unless the token is from the URL of a valid link with a password. */
export function linkLockOf(rows: Rows, token: string, deps: AccountApiDeps): LinkSecrets['lock'] {
  const id = parseLinkToken(token)?.id;
  const isLive = id !== undefined && liveLink(rows, id, nowOf(deps)) !== undefined;
  const secrets = isLive ? deps.vault.read<LinkSecrets>(rows, `link ${id}`) : undefined;
  return secrets !== undefined && isSameSecret(secrets.token, token) ? secrets.lock : undefined;
}
