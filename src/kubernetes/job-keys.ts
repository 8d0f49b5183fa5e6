// Keeps a working key for the Job, the controller and the mounters in a Secret. They are ordinary keys, because root's
// first key is revoked whenever the cluster secret is rotated.

import { sleep } from '../async/sleep.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import { makeParent, volumesPath } from '../csi/volumes.ts';
import { type OpenClient, openClient } from '../library/open-client.ts';
import { type Authority, rights } from '../model/access.ts';
import { keyString } from '../model/access-strings.ts';
import { nodeClock } from '../platform/node-clock.ts';
import { generateAccessKey, hashOfSecret } from '../security/key-pair.ts';
import { readSecret, writeSecretEntry } from './api-secret.ts';
import type { CommandContext } from './command.ts';
import { mustReadSecret, probeTrackers } from './founding.ts';

interface KeyOptions {
  /** The name of the Secret. */
  readonly keys: string;
  /** The file with the cluster secret. */
  readonly secret: string;
  readonly trackers: readonly string[];
}

const scopesByEntry = { job: [], controller: [], node: [{ path: volumesPath, rights }] };

/** Returns a client that acts as root. */
export async function ensureKeys(options: KeyOptions, context: CommandContext): Promise<OpenClient> {
  const { signal, log } = context;
  const stored = await readSecret(options.keys);
  const client = await connectAsRoot(stored['job'], options, context);
  const { access, history } = client.files;
  await history.runWhole([makeParent('volume')], { signal });
  const valid = (await access.keys(undefined, signal)).map(({ id }) => id);
  for (const [entry, scopes] of Object.entries(scopesByEntry)) {
    if (valid.includes(keyString.parse(stored[entry] ?? '')?.id ?? '')) continue;
    const [{ id, secret }, name] = [generateAccessKey(), `kubernetes-${entry}`];
    const { authority, trackers } = await access.addKey(
      { key: { id, hash: hashOfSecret(secret) }, name, use: 'files', scopes },
      signal,
    );
    await writeSecretEntry(options.keys, entry, keyString.format({ id, secret, authority, trackers }));
    log(`Created the key ${name}`);
  }
  return client;
}

async function connectAsRoot(
  key: string | undefined,
  options: KeyOptions,
  context: CommandContext,
): Promise<OpenClient> {
  const [{ trackers }, { signal, log }] = [options, context];
  const current = await waitForCluster(trackers, context);
  try {
    if (key !== undefined) return await openClient({ trackers, key }, signal);
  } catch (error) {
    if (!isOffshoreError(error) || !['key-refused', 'wrong-cluster', 'bad-option'].includes(error.code)) throw error;
    log(`Cannot use the Job's key, so the cluster secret is needed: ${error.message}`);
  }
  const secret = mustReadSecret(options.secret, current.number);
  const { authority } = secret;
  if (authority.key !== current.key) {
    const hint = 'Store the output of `offshore secret show` in the Secret named by cluster.secretName.';
    throw new OffshoreError(
      'key-refused',
      { hint },
      { message: "The secret does not match the cluster's current secret" },
    );
  }
  return openClient({ key: keyString.format({ ...secret.firstKey(), authority, trackers }) }, signal);
}

async function waitForCluster(trackers: readonly string[], { signal, log }: CommandContext): Promise<Authority> {
  log(`Waiting for the trackers at ${trackers.join(', ')}`);
  for (;;) {
    const authorities = (await probeTrackers(trackers)).flatMap(({ authority }) => authority ?? []);
    const [newest] = authorities.sort((left, right) => right.number - left.number);
    if (newest !== undefined) return newest;
    await sleep(limits.setupPollMs, nodeClock, signal);
  }
}
