// What the Job and the init containers can learn before they have a key: the owner's secret, and whether the cluster exists.

import { ignoreOffshoreError, OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import type { Authority } from '../model/access.ts';
import { httpSend } from '../platform/http-send.ts';
import { nodeClock } from '../platform/node-clock.ts';
import { readPrivate } from '../platform/private-files.ts';
import type { AuthorityAnswer } from '../protocol/access-api.ts';
import { headerNames } from '../protocol/headers.ts';
import { parseJson } from '../protocol/problem.ts';
import { pathTo } from '../protocol/routes.ts';
import { ClusterSecret } from '../security/cluster-secret.ts';

/** An entry beside the invitations. It shows that the cluster exists even while all of its trackers are down. */
export const createdEntry = 'created';

export const foundingOptions = {
  trackers: { value: 'URL,…', about: 'base URLs of the trackers' },
  secret: { value: 'FILE', about: 'the cluster secret, read only if it is needed' },
};

export function mustReadSecret(file: string, number: number): ClusterSecret {
  const text = readPrivate(file);
  const secret = ClusterSecret.parse(number, text ?? '');
  if (secret !== undefined) return secret;
  const hint =
    'The Secret named by cluster.secretName must have the output of `offshore secret make` in its entry "secret".';
  throw new OffshoreError(
    'bad-option',
    { hint },
    { message: `The cluster secret is ${text === undefined ? 'missing' : 'invalid'}` },
  );
}

/** The unauthenticated responses of the trackers that already belong to a cluster. */
export async function probeTrackers(
  trackers: readonly string[],
): Promise<readonly { readonly authority?: Authority }[]> {
  const send = httpSend({}, { clock: nodeClock });
  const message = { method: 'GET', path: pathTo('authority'), headers: {}, body: [] } as const;
  const responses = await Promise.all(
    trackers.map((to) =>
      send({ ...message, to }, AbortSignal.timeout(limits.setupRequestMs)).catch(ignoreOffshoreError),
    ),
  ).finally(() => send.close());
  return responses.flatMap((each) =>
    each?.headers[headerNames.cluster] === undefined ? [] : [{ ...(parseJson(each) as AuthorityAnswer) }],
  );
}
