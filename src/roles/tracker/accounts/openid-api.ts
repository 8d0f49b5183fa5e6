// Routes for logging in through an OpenID provider. The leader talks to the provider itself, so a gateway never learns
// the client secret and cannot vouch for a user.

import type { Context, Hono } from 'hono';
import { Lanes } from '../../../async/lanes.ts';
import { Mutex } from '../../../async/mutex.ts';
import { Semaphore } from '../../../async/semaphore.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { countText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { hasExpired, type LeaderTime, timeAfter } from '../../../model/access.ts';
import type { OpenIdFlow } from '../../../platform/outbound/openid-client.ts';
import {
  beginOpenIdRequest,
  finishOpenIdRequest,
  openIdConfiguration,
  type OpenIdSettings,
} from '../../../protocol/account-api.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { mustHaveFullKey, nowOf, proposeAccessChange, readRows } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { AccountApiDeps } from './account-api.ts';
import { formerIssuers, settleFormerIssuer } from './former-issuers.ts';
import { hasNeededClaims, provisionUser } from './provision-user.ts';

/** `connects`: the key of the user who is connecting the provider's account to their own. */
type PendingLogin = OpenIdFlow & { readonly ends: LeaderTime; readonly connects: string | undefined };

type OpenIdClient = typeof import('../../../platform/outbound/openid-client.ts');

const flowName = 'openid flow';

export function mountOpenIdApi(app: Hono, deps: AccountApiDeps): void {
  const logins = new OpenIdLogins(deps);
  mount(app, 'openId', async (c, signal) => {
    const settings = await logins.settings(signal);
    const former = settings && (await readRows(deps, signal, (view) => formerIssuers(view, settings.issuer)));
    return answerJson(c, {
      settings: settings && { ...settings, clientSecret: undefined },
      ...(former?.[0] && { formerIssuers: former }),
    });
  });
  mount(app, 'setOpenId', (c, signal) => logins.configure(c, signal));
  mount(app, 'beginOpenId', (c, signal) => logins.begin(c, signal));
  mount(app, 'finishOpenId', (c, signal) => logins.finish(c, signal));
}

class OpenIdLogins {
  readonly #deps: AccountApiDeps;
  readonly #requests = new Semaphore({ permits: limits.openIdRequestsMax, waitersMax: limits.openIdRequestsMax });
  /** Gateways limit logins by address. A user who connects an account comes by another route. */
  readonly #connecting = new Lanes({ permits: 1, waitersMax: limits.openIdRequestsMax });
  readonly #provisioning = new Mutex({ waitersMax: limits.changeWaitersMax });
  /** A provider must refuse a code that was used, but not all do. */
  readonly #usedStates = new LruCache<string, true>(limits.openIdLoginsMax);

  constructor(deps: AccountApiDeps) {
    this.#deps = deps;
  }

  settings(signal: AbortSignal): Promise<OpenIdSettings | undefined> {
    return readRows(this.#deps, signal, (view) => this.#deps.vault.read<OpenIdSettings>(view, 'openid'));
  }

  async configure(c: Context, signal: AbortSignal): Promise<Response> {
    const { settings: typed, settle } = await readJson(c, openIdConfiguration, limits.jsonBodyBytesMax, signal);
    mustLead(this.#deps.raft);
    const old = await this.settings(signal);
    const provider = typed && (await this.#withProvider(signal, (client) => client.discover(typed, signal)));
    const settings = typed && provider && { ...typed, issuer: provider.issuer };
    const isSameIssuer = old?.issuer === typed?.issuer || old?.issuer === settings?.issuer;
    const isSameClient = isSameIssuer && settings?.clientId === old?.clientId;
    const complete = settings && { clientSecret: isSameClient ? old?.clientSecret : undefined, ...settings };
    await proposeAccessChange(
      c,
      this.#deps,
      await this.#deps.secretManager.secretChange('openid', complete, signal),
      signal,
    );
    if (complete === undefined) return answerJson(c, {});
    const current = complete.issuer;
    if (settle !== undefined)
      await settleFormerIssuer(settle, { current, by: frameOf(c).caller.by }, this.#deps, signal);
    const warnings = (await readRows(this.#deps, signal, (view) => formerIssuers(view, current))).map(
      ({ issuer, users }) =>
        `${countText(users.length, 'user')} connected to ${issuer} cannot log in here until you carry them over or disconnect them.`,
    );
    if (old?.clientSecret !== undefined && complete.clientSecret === undefined)
      warnings.push('The client secret was not kept, because the issuer or client has changed. Enter it again.');
    return answerJson(c, warnings.length === 0 ? {} : { warning: warnings.join(' ') });
  }

  async begin(c: Context, signal: AbortSignal): Promise<Response> {
    const { redirectUri } = await readJson(c, beginOpenIdRequest, limits.jsonBodyBytesMax, signal);
    const { drawSecret, secretManager } = this.#deps;
    const settings = await this.#mustSettings(signal);
    const connects = frameOf(c).caller.by?.id;
    const user = connects === undefined ? undefined : mustHaveFullKey(c, this.#deps).name;
    const ends = timeAfter(nowOf(this.#deps), limits.openIdLoginMs);
    const flow: PendingLogin = {
      redirectUri,
      state: drawSecret(),
      nonce: drawSecret(),
      verifier: drawSecret(),
      ends,
      connects,
    };
    const request = () => this.#withProvider(signal, (client) => client.authorizationUrl(settings, flow, signal));
    const url = await (user === undefined ? request() : this.#connecting.run(user, signal, request));
    return answerJson(c, { url, flow: await secretManager.seal(flowName, JSON.stringify(flow), signal) });
  }

  async finish(c: Context, signal: AbortSignal): Promise<Response> {
    const deps = this.#deps;
    const { flow: sealed, query, ...key } = await readJson(c, finishOpenIdRequest, limits.jsonBodyBytesMax, signal);
    const settings = await this.#mustSettings(signal);
    const json = deps.vault.unseal(metaMachine(deps.raft).rows, flowName, sealed);
    const flow = json === undefined ? undefined : (JSON.parse(json) as PendingLogin);
    if (flow === undefined || hasExpired(flow.ends, nowOf(deps)) || this.#usedStates.get(flow.state))
      throw new OffshoreError('openid-failed', {
        hint: 'This login is invalid, already used or expired. Start again.',
      });
    this.#usedStates.set(flow.state, true);
    const claims = await this.#withProvider(signal, (client) =>
      client.redeemCode(settings, { ...flow, query, isComplete: (some) => hasNeededClaims(some, settings) }, signal),
    ).catch((error: unknown) => {
      // Otherwise a stranger's failed logins would evict the states of completed ones.
      this.#usedStates.delete(flow.state);
      throw error;
    });
    const { user, identity } = await this.#provisioning.run(signal, () =>
      provisionUser({ claims, settings, connects: flow.connects }, deps, signal),
    );
    if (flow.connects !== undefined) return answerJson(c, { outcome: 'connected' });
    await proposeAccessChange(
      c,
      deps,
      { kind: 'log-in', admission: { kind: 'identity', identity }, user, ...key },
      signal,
    );
    deps.log.info('access.login', { user, key: key.key.id, address: identity.issuer });
    return answerJson(c, { outcome: 'logged-in' });
  }

  async #mustSettings(signal: AbortSignal): Promise<OpenIdSettings> {
    mustLead(this.#deps.raft);
    const settings = await this.settings(signal);
    if (settings === undefined) throw new OffshoreError('openid-failed', { hint: 'Root has not set up a provider.' });
    return settings;
  }

  #withProvider<Result>(signal: AbortSignal, request: (client: OpenIdClient) => Promise<Result>): Promise<Result> {
    return this.#requests.run(signal, async () => {
      const client = await import('../../../platform/outbound/openid-client.ts');
      const { describeFailure } = await import('../../../platform/outbound/openid-errors.ts');
      return request(client).catch((cause: unknown) => {
        throw new OffshoreError('openid-failed', { hint: `Reason: ${describeFailure(cause)}.` }, { cause });
      });
    });
  }
}
