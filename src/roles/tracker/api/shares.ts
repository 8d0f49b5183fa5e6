// Routes about links to files. In an open cluster the leader signs a link, and ends all of them by taking a new key. In a closed one a link is a row,
// which can be listed and ended by itself. The leader's clocks decide, never those of a caller (docs/decisions/0088).

import type { Context, Hono } from 'hono';
import { mustExist } from '../../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { timeAfter, type LeaderTime } from '../../../model/access.ts';
import { isUnrestrictedRoot } from '../../../model/permission.ts';
import type { Share } from '../../../model/share.ts';
import { type LinksAnswer, linksQuery, removeLinkRequest } from '../../../protocol/access-api.ts';
import type { Send } from '../../../protocol/send.ts';
import { type MakeShareAnswer, makeShareRequest, type OpenShareAnswer, openShareRequest } from '../../../protocol/share-api.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import { generateLinkToken, parseLinkToken } from '../../../security/link-token.ts';
import { linkPage } from '../../../storage/meta/access/lists.ts';
import { mustActor } from '../../../storage/meta/core/access/actor.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { type BoundLink, boundScope, targetOf } from '../../../storage/meta/core/access/link-target.ts';
import { mustTarget } from '../../../storage/meta/core/access/links.ts';
import { profileTable } from '../../../storage/meta/core/accounts/records.ts';
import { foundedFact } from '../../../storage/meta/core/records/records-facts.ts';
import type { ShareKey } from '../../../storage/meta/core/shares.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { answerJson, frameOf, mount, readJson, readQuery } from '../../http/exchange.ts';
import { nowOf, proposeAccessChange, proposeAccessChanges, readRows } from '../access/route-helpers.ts';
import type { TrackerGate } from '../access/tracker-gate.ts';
import type { AccountApiDeps } from '../accounts/account-api.ts';
import { linkLockOf, type LinkSecrets } from '../accounts/link-secrets.ts';
import { GatewayFinder } from '../machines/gateway-finder.ts';
import { mustLead } from '../must-lead.ts';
import { type Binding, isSignedToken, readToken, toToken } from '../share-token.ts';
import { metaMachine, readState } from '../tracker-raft.ts';

export interface ShareApiDeps extends AccountApiDeps {
  readonly gate: Pick<TrackerGate, 'isClosed' | 'fact' | 'mustLink'>;
  readonly send: Send;
}

export function mountShareApi(app: Hono, deps: ShareApiDeps): void {
  const gateways = new GatewayFinder(deps);
  mount(app, 'gatewayUrl', async (c, signal) => answerJson(c, { url: await gateways.url(signal) }));
  mount(app, 'makeShare', (c, signal) => make(c, { ...deps, gateways }, signal));
  mount(app, 'openShare', (c, signal) => open(c, deps, signal));
  mount(app, 'links', (c, signal) => list(c, deps, signal));
  mount(app, 'removeLink', async (c, signal) => {
    await proposeAccessChange(c, deps, { kind: 'remove-link', ...(await readJson(c, removeLinkRequest, limits.jsonBodyBytesMax, signal)) }, signal);
    return answerJson(c, {});
  });
  mount(app, 'revokeShares', async (c, signal) => {
    mustLead(deps.raft);
    const key = await readKey(deps, signal);
    // Without a key there is no signed link.
    if (key !== undefined) await renewKey(key.number, deps, signal);
    if (deps.gate.fact() !== undefined) await proposeAccessChange(c, deps, { kind: 'end-links' }, signal);
    return answerJson(c, {});
  });
}

async function make(c: Context, deps: ShareApiDeps & { readonly gateways: GatewayFinder }, signal: AbortSignal): Promise<Response> {
  const { share, lastsMs, password } = await readJson(c, makeShareRequest, limits.jsonBodyBytesMax, signal);
  mustLead(deps.raft);
  if (password !== undefined && (!deps.gate.isClosed() || metaMachine(deps.raft).level() < 5)) throw new OffshoreError('version-unsupported', { hint: 'Passwords on links require a closed cluster of format level 5.' });
  const ends = timeAfter(nowOf(deps), lastsMs);
  const link = deps.gate.isClosed() ? await addRow(c, { share, ends, password }, deps, signal) : { token: toToken(share, ends, await mustHaveKey(deps, signal), await bindingOf(share, deps, signal)) };
  const gateway = await deps.gateways.url(signal);
  return answerJson(c, { ...link, endsMs: ends.wallMs, ...(gateway === undefined ? {} : { gateway }) } satisfies MakeShareAnswer);
}

/** Below format level 5 a restored directory cannot be recognized, so a target would end the link at a restore. */
function bindingOf(share: Share, deps: ShareApiDeps, signal: AbortSignal): Promise<Binding> {
  return readRows(deps, signal, (view) => {
    const target = (view.get(foundedFact, 'only')?.level ?? 0) < 5 ? undefined : targetOf(view, share);
    return { made: view.index, ...(target === undefined ? {} : { target }) };
  });
}

interface NewLink {
  readonly share: Share;
  readonly ends: LeaderTime;
  readonly password: string | undefined;
}

async function addRow(c: Context, { password, ...link }: NewLink, deps: ShareApiDeps, signal: AbortSignal): Promise<Pick<MakeShareAnswer, 'token' | 'id' | 'hasPassword'>> {
  const { actor, by } = frameOf(c).caller;
  // Apply checks this too, but only from format level 5 on.
  if (actor !== undefined) await readRows(deps, signal, (view) => mustTarget(view, actor, link.share));
  const token = generateLinkToken();
  const { id, secret } = mustExist(parseLinkToken(token), 'a token that was drawn can be read');
  const lock = password === undefined ? undefined : { token, hash: await deps.passwords.hash({ user: actor?.name ?? '', password }, signal) };
  const secrets: LinkSecrets = lock === undefined ? { token } : { token: generateLinkToken(id), lock };
  const changes: AccessChange[] = [{ kind: 'add-link', id, hash: hashOfSecret(secret), ...link }];
  if (metaMachine(deps.raft).level() >= 5) changes.push(await deps.secretManager.secretChange(`link ${id}`, secrets, signal));
  await proposeAccessChanges(deps.proposer, { by, changes }, signal);
  return { token: secrets.token, id, ...(lock && { hasPassword: true }) };
}

async function open(c: Context, deps: ShareApiDeps, signal: AbortSignal): Promise<Response> {
  const { token } = await readJson(c, openShareRequest, limits.jsonBodyBytesMax, signal);
  mustLead(deps.raft);
  const row = parseLinkToken(token);
  if (row !== undefined) {
    const share = await readRows(deps, signal, (view) => {
      if (linkLockOf(view, token, deps) !== undefined) throw new OffshoreError('password-required');
      const link = deps.gate.mustLink(view, row, nowOf(deps));
      mustActor(view, { kind: 'link', id: row.id }, nowOf(deps));
      mustBeBound(view, link);
      return { ...link.share, user: link.user, displayName: view.get(profileTable, link.user)?.displayName ?? link.user };
    });
    return answerJson(c, { share } satisfies OpenShareAnswer);
  }
  if (deps.gate.isClosed() && isSignedToken(token)) throw new OffshoreError('link-over');
  const key = await readKey(deps, signal);
  const { binding, ...share } = readToken(token, nowOf(deps), deps.gate.isClosed() ? undefined : key);
  if (binding !== undefined) await readRows(deps, signal, (view) => mustBeBound(view, { share, ...binding }));
  return answerJson(c, { share } satisfies OpenShareAnswer);
}

/** The link is not over: it works again when its directory comes back. */
function mustBeBound(rows: Rows, link: BoundLink): void {
  if (boundScope(rows, link) === undefined) throw new OffshoreError('not-found');
}

/** A key with scopes sees only the links that it made. */
async function list(c: Context, deps: ShareApiDeps, signal: AbortSignal): Promise<Response> {
  const { after } = readQuery(c, linksQuery);
  const { actor, by } = frameOf(c).caller;
  const { links, ...next } = await readRows(deps, signal, (view) => linkPage(view, after, nowOf(deps)));
  const seen = links.filter(({ state, row }) => state === 'live' && (actor === undefined || isUnrestrictedRoot(actor) || (row.user === actor.name && (actor.scopes.length === 0 || row.key === by?.id))));
  const shown = seen.map(({ id, row: { user, share: { kind, path }, madeMs, ends, usedMs } }) => ({ id, user, kind, path, madeMs, endsMs: ends.wallMs, ...(usedMs === undefined ? {} : { usedMs }) }));
  const hasPassword = (id: string): boolean => deps.vault.read<LinkSecrets>(metaMachine(deps.raft).rows, `link ${id}`)?.lock !== undefined;
  return answerJson(c, { links: shown.map((link) => (hasPassword(link.id) ? { ...link, hasPassword: true } : link)), ...next } satisfies LinksAnswer);
}

async function mustHaveKey(deps: ShareApiDeps, signal: AbortSignal): Promise<ShareKey> {
  const key = await readKey(deps, signal);
  if (key !== undefined) return key;
  await renewKey(0, deps, signal);
  const drawn = await readKey(deps, signal);
  // The cluster was closed meanwhile.
  if (drawn === undefined) throw new OffshoreError('starting');
  return drawn;
}

/** Another request may have been first: its key is as good. */
async function renewKey(replaces: number, deps: ShareApiDeps, signal: AbortSignal): Promise<void> {
  try {
    await deps.proposer.one({ kind: 'renew-share-key', replaces, secret: deps.drawSecret() }, signal);
  } catch (error) {
    if (!isOffshoreError(error, 'precondition-failed')) throw error;
  }
}

async function readKey({ raft }: ShareApiDeps, signal: AbortSignal): Promise<ShareKey | undefined> {
  return (await readState(raft, signal, (queries) => queries.shareKey())).value;
}
