// Finds the key for a command's trackers. It tries the environment, the user's stored keys, the keys of the user who
// ran sudo, and root's first key of the local cluster. A command without a key uses HTTP and loads no TLS code.

import { homedir } from 'node:os';
import { within } from '../../async/deadline.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type Credential, keyString } from '../../model/access-strings.ts';
import { readPrivate } from '../../platform/private-files.ts';
import { parseJson } from '../../protocol/problem.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Send } from '../../protocol/send.ts';
import { noGateway, parseGatewayUrl } from '../../protocol/tunnel.ts';
import { ownPath } from '../../shell/core/own-folders.ts';
import { keyVariables } from '../../shell/options/variable-names.ts';
import { readGateway } from '../access/known-gateway.ts';
import { SavedKeys } from '../access/saved-keys.ts';

type Env = Readonly<Record<string, string | undefined>>;

export interface FoundKey {
  readonly credential: Credential;
  /** The file in which to record a later authority; absent unless the key is stored for this user. */
  readonly path?: string;
  /** Where the trackers are now, if they have left the addresses that the command was given. */
  readonly movedTo?: readonly string[] | undefined;
  /** The gateway to use instead of the one that is saved with the key, or `none`. */
  readonly gateway?: string | undefined;
}

export function userKeyStore(env: Env): SavedKeys {
  return new SavedKeys(ownPath(env, 'config', 'clusters') ?? `${homeOrPlaceholder()}/.config/offshore/clusters`);
}

export async function findKey(
  trackers: readonly string[],
  env: Env,
  deps: { readonly send: Send; readonly clock: Clock },
): Promise<FoundKey | undefined> {
  const gateway = gatewayFromEnvironment(env);
  const key = await findCredential(trackers, env, deps);
  return key && { ...key, gateway: gateway ?? key.gateway };
}

export function gatewayFromEnvironment(env: Env): string | undefined {
  const text = env['OFFSHORE_GATEWAY'] ?? '';
  if (text === '') return undefined;
  if (isGateway(text)) return parseGatewayUrl(text) ?? noGateway;
  const message = 'OFFSHORE_GATEWAY must be a URL such as https://files.example.org, or none';
  throw new OffshoreError('bad-option', {}, { message });
}

export function isGateway(text: string): boolean {
  return text === noGateway || parseGatewayUrl(text) !== undefined;
}

async function findCredential(
  trackers: readonly string[],
  env: Env,
  deps: { readonly send: Send; readonly clock: Clock },
): Promise<FoundKey | undefined> {
  const fromEnvironment = keyFromEnvironment(env);
  if (fromEnvironment !== undefined) return { credential: fromEnvironment };
  const store = userKeyStore(env);
  const stored = store.forTrackers(trackers);
  if (stored !== undefined) return { ...stored, movedTo: store.movedFrom(stored.path, trackers) };
  const borrowed = sudoKeys(env)?.forTrackers(trackers);
  if (borrowed !== undefined) return { credential: borrowed.credential, gateway: readGateway(borrowed.path)?.url };
  const fallback = await localFirstKey(trackers, env);
  if (fallback !== undefined) return { credential: fallback };
  const all = store.all();
  // The cluster may be known under another name.
  const authority = all.length === 0 ? undefined : await fetchAuthority(trackers, deps);
  const found =
    all.find(({ credential }) => credential.authority.key === authority) ??
    (authority === undefined ? undefined : await (await import('./machine-logins.ts')).findEndorsedKey(all, trackers));
  if (found !== undefined) readPrivate(found.path, 'owner-only');
  return found;
}

/** The key from OFFSHORE_KEY or OFFSHORE_KEY_FILE. Error messages never include their contents. */
export function keyFromEnvironment(env: Env): Credential | undefined {
  const file = env['OFFSHORE_KEY_FILE'] ?? '';
  const [name, text] =
    (env['OFFSHORE_KEY'] ?? '') !== ''
      ? ['OFFSHORE_KEY', env['OFFSHORE_KEY']]
      : file === ''
        ? []
        : ['OFFSHORE_KEY_FILE', readPrivate(file, 'unless-read-only')];
  if (name === undefined) return undefined;
  const credential = keyString.parse(text ?? '');
  if (credential !== undefined) return credential;
  throw new OffshoreError(
    'bad-option',
    { hint: 'A key begins with OFSK1. To create one: `key add`.' },
    {
      message:
        text === undefined
          ? 'OFFSHORE_KEY_FILE points to a file that does not exist'
          : `${name} does not contain a valid key`,
    },
  );
}

/** Warns when a command uses a different key than the environment suggests. */
export function keyWarnings(env: Env): readonly string[] {
  const set = keyVariables.filter((name) => env[name] !== undefined);
  const nonEmpty = set.filter((name) => env[name] !== '');
  if (nonEmpty.length > 1) return ['OFFSHORE_KEY_FILE is ignored, because OFFSHORE_KEY is set'];
  return nonEmpty.length > 0
    ? []
    : set.map((name) => `${name} is empty, so the key stored on this machine is used, if any`);
}

/** Some mounts require root, and sudo changes the home directory. */
function sudoKeys(env: Env): SavedKeys | undefined {
  const user = process.getuid?.() === 0 ? env['SUDO_USER'] : undefined;
  const home =
    user === undefined
      ? undefined
      : readPrivate('/etc/passwd')
          ?.split('\n')
          .map((line) => line.split(':'))
          .find(([name]) => name === user)?.[5];
  return home === undefined ? undefined : new SavedKeys(`${home}/.config/offshore/clusters`);
}

async function localFirstKey(trackers: readonly string[], env: Env): Promise<Credential | undefined> {
  const dir = env['OFFSHORE_DISKS'] ?? '.disks';
  try {
    if (readPrivate(`${dir}/cluster.json`) === undefined) return undefined;
    return (await import('../local-cluster/node-keys.ts')).firstKeyOfLocal(dir, trackers);
  } catch {
    // The cluster belongs to another user, so its secret is not readable.
    return undefined;
  }
}

/** The response is not authenticated; TLS verifies the authority afterwards. */
async function fetchAuthority(
  trackers: readonly string[],
  { send, clock }: { readonly send: Send; readonly clock: Clock },
): Promise<unknown> {
  const done = new AbortController();
  const fetchFrom = async (to: string, signal: AbortSignal): Promise<unknown> =>
    (
      parseJson(await send({ to, method: 'GET', path: pathTo('authority'), headers: {}, body: [] }, signal)) as
        | { authority?: { key?: unknown } }
        | undefined
    )?.authority?.key;
  return within(done.signal, limits.connectTimeoutMs, clock, (signal) =>
    Promise.any(trackers.map((url) => fetchFrom(url, signal))),
  )
    .catch(() => undefined)
    .finally(() => done.abort());
}

function homeOrPlaceholder(): string {
  try {
    return homedir();
  } catch {
    return '/nonexistent';
  }
}
