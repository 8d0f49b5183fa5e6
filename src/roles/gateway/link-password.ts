// Asks for the password of a link, and exchanges it at the trackers for the link's real token. A browser keeps that token
// in a cookie until it closes. A program sends the password with every request, by basic authentication.

import type { Lanes } from '../../async/lanes.ts';
import { hintOf, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { refuseShared } from '../../gateway/answer-shared.ts';
import { passwordPage } from '../../gateway/core/page.ts';
import { formPage } from '../../gateway/shared-forms.ts';
import { prefersPages } from '../../gateway/shared-request.ts';
import type { HttpReply } from '../../http/reply.ts';
import { readWholeBody } from '../../http/request.ts';
import type { HttpExchange } from '../../http/service.ts';
import { unlockLinkAnswer } from '../../protocol/account-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { parseLinkToken } from '../../security/link-token.ts';
import { clientAddressOf } from './public-route.ts';

/** Returns the real token, or the response to send instead. */
export async function unlockLink(
  { request, peer }: HttpExchange,
  token: string,
  { trackers, lanes }: { readonly trackers: TrackerClient; readonly lanes: Lanes },
): Promise<string | HttpReply> {
  const { header, method, signal } = request;
  const id = parseLinkToken(token)?.id;
  const cookieName = `offshore-link-${id}`;
  const unlock = async (password: string): Promise<string> => {
    const attempt = {
      token,
      password: password.slice(0, limits.passwordLengthMax),
      address: clientAddressOf(header, peer),
    };
    return (
      await lanes.run(attempt.address, signal, () => trackers.ask('unlockLink', attempt, unlockLinkAnswer, signal))
    ).token;
  };
  if (method === 'POST' && header('content-type') === 'application/x-www-form-urlencoded') {
    const form = new URLSearchParams(
      Buffer.from(await readWholeBody(request, limits.unauthenticatedBodyBytesMax)).toString(),
    );
    try {
      const cookie = `${cookieName}=${await unlock(form.get('password') ?? '')}; Path=/; HttpOnly; SameSite=Lax${peer.protocol === 'tls' ? '; Secure' : ''}`;
      return { status: 303, headers: { location: `?${request.query}`, 'set-cookie': cookie, 'content-length': '0' } };
    } catch (error) {
      if (isOffshoreError(error, 'login-refused')) return formPage(403, passwordPage('The password is incorrect.'));
      if (isOffshoreError(error, 'throttled')) return formPage(429, passwordPage(`${error.message}. ${hintOf(error)}`));
      throw error;
    }
  }
  const stored = new RegExp(`(?:^|; *)${cookieName}=([\\w-]+)`).exec(header('cookie') ?? '')?.[1];
  if (stored !== undefined && parseLinkToken(stored)?.id === id) return stored;
  const basic = /^Basic +(\S+)$/i.exec(header('authorization') ?? '')?.[1];
  if (basic !== undefined)
    return unlock(
      Buffer.from(basic, 'base64')
        .toString()
        .replace(/^[^:]*:/, ''),
    );
  if (prefersPages(request)) return formPage(403, passwordPage(undefined));
  const refusal = refuseShared(request, new OffshoreError('password-required'));
  return {
    ...refusal,
    status: 401,
    headers: { ...refusal.headers, 'www-authenticate': 'Basic realm="link", charset="UTF-8"' },
  };
}
