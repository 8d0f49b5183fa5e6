// What outlasts a user: the home and the bucket policies that refer to the name, the account at the OpenID provider,
// the files in other users' shared folders, and other users' links into the home. The leader decides all of this, so
// most of it holds at format level 5 too.

import { OffshoreError } from '../../../base/errors.ts';
import { countText, listText } from '../../../base/human-format.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { homesPath, type Requester } from '../../../model/access.ts';
import { storedStatements } from '../../../model/bucket-policy/statements.ts';
import { recordField } from '../../../model/bucket-settings.ts';
import { s3Attributes } from '../../../model/s3.ts';
import type { UserChangeAnswer } from '../../../protocol/access-api.ts';
import { rowsOf } from '../../../storage/meta/claims/rows-of.ts';
import { liveLink } from '../../../storage/meta/core/access/actor.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { boundScope, lookUpShare } from '../../../storage/meta/core/access/link-target.ts';
import { linkTable, userTable } from '../../../storage/meta/core/access/records.ts';
import { type ExternalIdentity, profileTable, type VaultName } from '../../../storage/meta/core/accounts/records.ts';
import { lookUp } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { readHex, readU64, readUtf8, u64 } from '../../../storage/meta/core/records/key.ts';
import { foundedFact } from '../../../storage/meta/core/records/records-facts.ts';
import { direntTable, inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import { grantTable } from '../../../storage/meta/core/sharing/records.ts';
import { below } from '../../../storage/meta/past-view.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { type AccessRouteDeps, nowOf, readRows } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';

/** Throws if a new user of this name would get something that was meant for a removed one. */
export async function mustInheritNothing(view: PinnedView, name: string): Promise<void> {
  if (view.get(profileTable, name)?.removedAt === undefined || view.get(userTable, name) !== undefined) return;
  const home = `${homesPath}/${name}`;
  const remedies = lookUp(view, { path: home, follow: 'never' })?.kind === 'entry' ? [`move ${home} elsewhere`] : [];
  const buckets = bucketsIno(view);
  for await (const { body, row } of buckets === undefined ? [] : rowsOf(view, direntTable, below(u64(buckets)))) {
    const policy = recordField(view.get(inodeTable, row.ino) ?? {}, s3Attributes.bucket, 'policy');
    if (typeof policy !== 'string') continue;
    if (/aws:username/i.test(policy) || storedStatements(policy).some(({ users }) => users.includes(name)))
      remedies.push(`change the policy of the bucket ${readUtf8(body, 8)}`);
  }
  if (remedies.length === 0) return;
  const hint = `Choose another name, or first ${listText(remedies)}. If this is the same person: user add ${name} --returning`;
  throw new OffshoreError(
    'exists',
    { user: name, hint },
    { message: `The name ${name} still belongs to a removed user` },
  );
}

/** The name of an empty entry in the vault. It is not encrypted, so it outlasts `secret rotate --stolen`. */
export function formerAccountName({ issuer, subject }: ExternalIdentity): VaultName {
  return `former account ${subject} at ${issuer}`;
}

/** Call before a user loses their account at the provider, which would otherwise log in as a new user. */
export async function rememberAccount(
  { user, by }: { readonly user: string; readonly by: Requester | undefined },
  deps: AccessRouteDeps,
  signal: AbortSignal,
): Promise<void> {
  const identity = await readRows(deps, signal, (view) => view.get(profileTable, user)?.identity);
  if (identity !== undefined)
    await propose(by, { kind: 'set-secret', name: formerAccountName(identity), sealed: '' }, deps, signal);
}

/**
 * Call before a removal. Owning what the user added to shared folders must open those neither to the heir, nor to the
 * user after a return. The mark has no effect on a folder's owner and editors.
 */
export async function closeSharedFolders(
  { name, heir = name }: { readonly name: string; readonly heir?: string },
  deps: AccessRouteDeps,
  signal: AbortSignal,
): Promise<void> {
  const { inos, uids } = await readRows(deps, signal, async (view) => {
    const [user, edited] = [view.get(userTable, name), [] as Ino[]];
    if (user === undefined || levelOf(view) < 6) return { inos: [], uids: [] };
    const ids = [user.uid, ...user.groups];
    for await (const { body, row } of rowsOf(view, grantTable))
      if (row.former?.includes(user.uid) || row.grants.some(({ id, level }) => level === 'edit' && ids.includes(id)))
        edited.push(readU64(body, 0) as Ino);
    return { inos: edited, uids: [user.uid, view.get(userTable, heir)?.uid ?? user.uid] };
  });
  while (inos.length > 0)
    await propose(
      undefined,
      { kind: 'add-former-editors', inos: inos.splice(0, limits.grantsPerDirectoryMax), uids },
      deps,
      signal,
    );
}

/** Points the links into a user's home to `movedTo`, and reports other users' links that still lead nowhere. */
export async function followHome(
  { name, movedTo }: { readonly name: string; readonly movedTo?: string },
  deps: AccessRouteDeps,
  signal: AbortSignal,
): Promise<UserChangeAnswer> {
  mustLead(deps.raft);
  const from = `${homesPath}/${name}`;
  const brokenLinks = () =>
    readRows(deps, signal, async (view) => {
      const links: { readonly id: string; readonly user: string }[] = [];
      for await (const { body, row } of rowsOf(view, linkTable)) {
        if (row.user === name || !`${(row.target ?? row.share).path}/`.startsWith(`${from}/`)) continue;
        const id = readHex(body, 0, body.length);
        const isMissing = row.share.kind === 'read' && lookUpShare(view, row.share)?.kind !== 'entry';
        if (liveLink(view, id, nowOf(deps)) && (isMissing || boundScope(view, row) === undefined))
          links.push({ id, user: row.user });
      }
      return links;
    });
  if (movedTo !== undefined && (await readRows(deps, signal, levelOf)) >= 6) {
    const ids = (await brokenLinks()).map(({ id }) => id);
    while (ids.length > 0)
      await propose(
        undefined,
        { kind: 'move-links', ids: ids.splice(0, limits.listPageDefault), from, to: movedTo },
        deps,
        signal,
      );
  }
  const broken = await brokenLinks();
  const users = [...new Set(broken.map(({ user }) => user))].sort();
  if (users.length === 0) return {};
  return {
    warning: `${countText(broken.length, 'link')} into ${from}, created by ${listText(users)}, stopped working. To list them: share --list`,
  };
}

function levelOf(rows: Rows): number {
  return rows.get(foundedFact, 'only')?.level ?? 0;
}

async function propose(
  by: Requester | undefined,
  change: AccessChange,
  { proposer }: AccessRouteDeps,
  signal: AbortSignal,
): Promise<void> {
  await proposer.one({ kind: 'access', change, ...(by && { by }) }, signal, 'frees');
}
