// Reads and patches one Secret through the Kubernetes API, with the pod's service account.

import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';
import { messageOf, OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import { readPrivate } from '../platform/private-files.ts';

type Entries = Readonly<Record<string, string>>;

const account = '/var/run/secrets/kubernetes.io/serviceaccount';

export async function readSecret(name: string): Promise<Entries> {
  const entries = Object.entries(await call(name));
  return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}

/** Undefined removes the entry. */
export async function writeSecretEntry(name: string, key: string, value: string | undefined): Promise<void> {
  await call(name, { data: { [key]: value === undefined ? null : Buffer.from(value).toString('base64') } });
}

async function call(name: string, patch?: object): Promise<Entries> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
  const [token, ca, namespace] = ['token', 'ca.crt', 'namespace'].map((file) => readPrivate(`${account}/${file}`));
  if (host === undefined || token === undefined)
    throw new OffshoreError('bad-option', {}, { message: 'This command must run in a pod that has a service account' });
  const options = {
    host,
    port,
    ca,
    method: patch === undefined ? 'GET' : 'PATCH',
    path: `/api/v1/namespaces/${namespace}/secrets/${encodeURIComponent(name)}`,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/merge-patch+json' },
    signal: AbortSignal.timeout(limits.setupRequestMs),
  };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(options, resolve).on('error', reject).end(JSON.stringify(patch)),
    );
    const { data = {}, message } = (await json(response)) as { readonly data?: Entries; readonly message?: string };
    if (response.statusCode !== 200) throw new Error(message);
    return data;
  } catch (cause) {
    throw new OffshoreError(
      'remote-unavailable',
      {},
      { cause, message: `Cannot access the Secret ${name}: ${messageOf(cause)}` },
    );
  }
}
