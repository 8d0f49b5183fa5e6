// The console's requests that need no key: logging in by link, password, cluster secret or OpenID provider. Each way
// ends with a new browser key, so logging out and revoking work alike. The leader verifies all credentials.

import * as v from 'valibot';
import { within } from '../../async/deadline.ts';
import { Lanes } from '../../async/lanes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { type LoginOptions, parseParams } from '../../console/api/call.ts';
import { readWholeBody } from '../../http/request.ts';
import type { HttpExchange } from '../../http/service.ts';
import type { Invitation, KeyPair } from '../../model/access-strings.ts';
import { type Authority, rootUser } from '../../model/access.ts';
import { parseLoginCode } from '../../model/console.ts';
import { addKeyAnswer } from '../../protocol/access-api.ts';
import {
  finishOpenIdAnswer,
  finishOpenIdRequest,
  type NewLoginKey,
  passwordLoginRequest,
} from '../../protocol/account-api.ts';
import { parseJson } from '../../console/api/uploads.ts';
import { empty } from '../../protocol/schema/values.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { generateAccessKey, hashOfSecret } from '../../security/key-pair.ts';
import type { NodeIdentity } from '../access/node-identity.ts';
import type { RoleDeps } from '../role.ts';
import { clientAddressOf, type PublicRoute } from './public-route.ts';

export interface ConsoleLoginDeps extends Pick<RoleDeps, 'clock'> {
  /** Both act as the gateway itself. */
  readonly files: Pick<RemoteFiles, 'accounts'>;
  readonly trackers: TrackerClient;
  readonly identity: NodeIdentity | undefined;
}

interface LoginResult {
  readonly item?: unknown;
  readonly key?: KeyPair | undefined;
}

const passwordForm = v.pick(passwordLoginRequest, ['user', 'password', 'code']);
const openIdForm = v.pick(finishOpenIdRequest, ['flow', 'query']);

export class ConsoleLogins {
  readonly #hasCertificate: boolean;
  readonly #deps: ConsoleLoginDeps;
  readonly #addresses = new Lanes({
    permits: limits.gatewayLoginsPerAddressMax,
    waitersMax: limits.httpConnectionsMax,
  });

  constructor({ certificate }: Pick<GatewayOptions, 'certificate'>, deps: ConsoleLoginDeps) {
    this.#hasCertificate = certificate !== undefined;
    this.#deps = deps;
  }

  /** The certificates that follow this gateway's own in its chain. */
  issuers(): readonly string[] {
    return this.#deps.identity?.endorsements ?? [];
  }

  /** Handles `/api/login` and the paths below it. Over plain HTTP a key expires after a day, and root is refused. */
  async handle(exchange: HttpExchange, route: PublicRoute): Promise<LoginResult> {
    const { request, peer } = exchange;
    const { path, header, signal } = request;
    if (this.#deps.identity?.isClosed !== true) throw new OffshoreError('invitation-refused');
    const body = await readWholeBody(request, path === '/api/login' ? 256 : limits.headersBytesMax);
    const { identity } = this.#deps;
    // Each way has its own lane, so that a slow provider does not delay passwords.
    return this.#addresses.run(`${path} ${clientAddressOf(header, peer)}`, signal, () =>
      this.#logIn(exchange, { ...route, body, identity }),
    );
  }

  async #logIn(
    { request, peer }: HttpExchange,
    { security, base, body, identity }: PublicRoute & { readonly body: Uint8Array; readonly identity: NodeIdentity },
  ): Promise<LoginResult> {
    const { files, trackers, clock } = this.#deps;
    const { path, header, signal } = request;
    const key = generateAccessKey();
    const newKey: NewLoginKey = {
      key: { id: key.id, hash: hashOfSecret(key.secret) },
      name: deviceOf(header('user-agent')),
      browser: security === 'plain' ? 'day' : 'in-use',
    };
    const redeem = async (invitation: Pick<Invitation, 'name' | 'token'> | undefined): Promise<LoginResult> => {
      if (invitation === undefined) throw new OffshoreError('invitation-refused');
      if (security === 'plain' && invitation.name === rootUser.name)
        throw new OffshoreError('permission-denied', {}, { message: 'root cannot log in without HTTPS' });
      await trackers.ask('login', { ...newKey, user: invitation.name, token: invitation.token }, addKeyAnswer, signal);
      return { key };
    };
    switch (path.slice('/api/login'.length)) {
      case '':
        return redeem(parseLoginCode(Buffer.from(body).toString()));
      case '/secret':
        return redeem(rootInvitation(Buffer.from(body).toString(), identity.list.trust.authority));
      case '/password':
        await trackers.ask(
          'passwordLogin',
          { ...newKey, ...parseParams(passwordForm, parseJson(body)), address: clientAddressOf(header, peer) },
          empty,
          signal,
          limits.outboundIdleMs,
        );
        return { key };
      case '/options': {
        // The login page must also appear while the trackers are down, or too old for this route.
        const openId = await within(signal, limits.gatewaySettingsMsMax, clock, (inner) =>
          files.accounts.openId(inner),
        ).catch(() => undefined);
        const fingerprint = peer.protocol === 'tls' && !this.#hasCertificate ? identity.fingerprint : undefined;
        return { item: { provider: openId?.settings?.label, fingerprint } satisfies LoginOptions };
      }
      case '/openid-begin':
        return { item: await files.accounts.beginOpenId(`${header('origin')}${base}/openid`, signal) };
      case '/openid-finish': {
        const { outcome } = await trackers.ask(
          'finishOpenId',
          { ...newKey, ...parseParams(openIdForm, parseJson(body)) },
          finishOpenIdAnswer,
          signal,
          limits.outboundMsMax,
        );
        return { item: outcome, key: outcome === 'logged-in' ? key : undefined };
      }
      default:
        throw new OffshoreError('no-such-route');
    }
  }
}

function rootInvitation(text: string, authority: Authority): Pick<Invitation, 'name' | 'token'> {
  const secret = ClusterSecret.parse(authority.number, text);
  if (secret?.authority.key !== authority.key)
    throw new OffshoreError(
      'login-refused',
      {},
      {
        message:
          secret === undefined
            ? 'This file does not contain a cluster secret'
            : "This is not the cluster's current secret",
      },
    );
  return { name: rootUser.name, token: secret.invite({ role: 'user', name: rootUser.name }) };
}

/** The name of a browser's key in `key ls`. */
function deviceOf(userAgent = ''): string {
  const system = /iPhone|iPad|Android|Windows|Mac/.exec(userAgent)?.[0] ?? 'Linux';
  return `${/Firefox|Chrome|Safari/.exec(userAgent)?.[0] ?? 'Browser'} on ${system}`;
}
