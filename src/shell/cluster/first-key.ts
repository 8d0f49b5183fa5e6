// Root's first key is derived from the cluster secret, so rotating the secret revokes it. A shell that uses this key
// switches to a key of its own before any action that causes a rotation.

import type { ShellSession } from '../session.ts';

/** Does nothing if another key is in use, or if the key comes from the environment. */
export async function replaceFirstKey(session: ShellSession, signal: AbortSignal, name?: string): Promise<void> {
  const { access } = await session.remote();
  const isFromEnvironment = ['OFFSHORE_KEY', 'OFFSHORE_KEY_FILE'].some(
    (variable) => (session.options.env[variable] ?? '') !== '',
  );
  if (isFromEnvironment || (await access.me(signal))?.isFirstKey !== true) return;
  const { logins } = session.deps;
  const { id, secret, hash } = await logins.generateKey();
  const { authority, trackers } = await access.addKey(
    { key: { id, hash }, name: name ?? logins.machine, use: 'files', scopes: [] },
    signal,
  );
  await logins.save({ id, secret, authority, trackers: [...new Set([...(await session.trackers()), ...trackers])] });
  await session.close();
}
