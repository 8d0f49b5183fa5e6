// The S3 key and the buckets that `serve` creates from its environment, so that one service in a compose file replaces
// MinIO. Every start applies them again.

import { createHmac } from 'node:crypto';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { AccessAdmin } from '../../client/admin/access-admin.ts';
import { isBucketName, newBucketOperations } from '../../model/s3.ts';
import { readPrivate } from '../../platform/private-files.ts';
import { importedKey, type ImportedKey } from '../../protocol/access-api.ts';
import { mustBeValid } from '../../protocol/schema/typed.ts';
import { keyIdOf } from '../../security/key-pair.ts';
import { readTrackerSecret } from '../access/tracker-secret.ts';
import { withRootClient } from './cluster-connection.ts';
import type { Machine } from './prepare-machine.ts';
import { serveError } from './serve-options.ts';

export interface S3Provision {
  readonly key: ImportedKey | undefined;
  readonly buckets: readonly string[];
}

const keyName = 'from OFFSHORE_S3_ACCESS_KEY';

/** Undefined if none of the variables is set. Throws `bad-option`. */
export function readS3Provision(env: Readonly<Record<string, string | undefined>>): S3Provision | undefined {
  const {
    OFFSHORE_S3_ACCESS_KEY: accessKey,
    OFFSHORE_S3_SECRET_KEY: direct,
    OFFSHORE_S3_SECRET_KEY_FILE: file,
    OFFSHORE_S3_BUCKETS: list = '',
  } = env;
  if (direct && file) throw serveError('OFFSHORE_S3_SECRET_KEY and OFFSHORE_S3_SECRET_KEY_FILE cannot both be set');
  const secretKey = file ? readPrivate(file)?.trim() : direct;
  if (file && !secretKey) throw serveError(`OFFSHORE_S3_SECRET_KEY_FILE names ${file}, which is missing or empty`);
  if (!accessKey !== !secretKey)
    throw serveError('OFFSHORE_S3_ACCESS_KEY and OFFSHORE_S3_SECRET_KEY must be set together');
  const buckets = list.split(/[\s,;]+/).filter(Boolean);
  const invalid = buckets.find((name) => !isBucketName(name));
  if (invalid !== undefined)
    throw serveError(
      `OFFSHORE_S3_BUCKETS: ${JSON.stringify(invalid)} must consist of 3 to 63 lowercase letters, digits, dots and hyphens`,
    );
  const key = accessKey && secretKey ? mustBeValid(importedKey, { accessKey, secretKey }) : undefined;
  return key === undefined && buckets.length === 0 ? undefined : { key, buckets };
}

export async function provisionS3(machine: Machine, { key, buckets }: S3Provision): Promise<void> {
  const secret = await readTrackerSecret(`${machine.home}/tracker`);
  if (secret === undefined)
    throw serveError('The OFFSHORE_S3_ variables are ignored, because this machine has no tracker');
  const { signal } = new AbortController();
  await withRootClient(machine, async (files) => {
    if (key !== undefined) await replaceKey(files.access, { ...key, salt: secret.stateKey() }, signal);
    for (const name of buckets) {
      const [outcome] = await files.run([{ kind: 'together', operations: newBucketOperations(name) }], { signal });
      if (outcome?.ok === false && outcome.code !== 'exists') throw new OffshoreError(outcome.code, outcome.details);
    }
  });
}

/** Adding a key with the same hash changes nothing, so the hash tells whether the secret key has changed. */
async function replaceKey(
  access: AccessAdmin,
  { accessKey, secretKey, salt }: ImportedKey & { readonly salt: Uint8Array },
  signal: AbortSignal,
): Promise<void> {
  const key = { id: keyIdOf(accessKey), hash: createHmac('sha256', salt).update(secretKey).digest('hex') };
  const earlier = (await access.keys(undefined, signal)).filter(({ name }) => name === keyName);
  for (const { id } of earlier) if (id !== key.id) await access.removeKey(id, signal);
  const add = () => access.addKey({ key, name: keyName, use: 'files', scopes: [], importedSecret: secretKey }, signal);
  await add().catch(async (error: unknown) => {
    if (!isOffshoreError(error, 'exists')) throw error;
    if (!earlier.some(({ id }) => id === key.id))
      throw serveError(`OFFSHORE_S3_ACCESS_KEY is ignored, because \`key add\` has already imported ${accessKey}`);
    await access.removeKey(key.id, signal);
    await add();
  });
}
