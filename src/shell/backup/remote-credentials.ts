// Gets the key for another S3 server: from the variables that the AWS tools use, or else by asking for it.

import { concatBytes, totalBytes } from '../../base/bytes.ts';
import { certificatesOf, noCertificateReason } from '../../base/certificate-file.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { decodeTextFile } from '../../base/text-file.ts';
import type { RemoteCredentials } from '../../model/backup.ts';
import { remoteCredentials } from '../../protocol/backup-target-api.ts';
import { mustBeValid } from '../../protocol/schema/typed.ts';
import { readLocal } from '../files/local-files.ts';
import { resolveLocal } from '../files/local-paths.ts';
import type { ShellSession } from '../session.ts';
import type { Input } from '../streams/input.ts';

export type Variables = Pick<ShellSession, 'lookup' | 'localCwd'>;

export async function askCredentials(
  session: Variables,
  { url, input }: { readonly url: string; readonly input: Input },
  signal: AbortSignal,
): Promise<RemoteCredentials> {
  const variable = (name: string): string | undefined => session.lookup(name)?.trim() || undefined;
  const ask = async (name: string, what: string, echo: 'on' | 'off'): Promise<string> => {
    const text =
      variable(name) ??
      (await input.nextLine({ prompt: `${what} for ${url}: `, echo, signal }))
        ?.trim()
        .replace(new RegExp(`^(?:export )?${name}=`), '');
    if (text) return text;
    const hint = 'Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or pass them as two lines on standard input.';
    throw new OffshoreError('bad-option', { hint }, { message: `The ${what.toLowerCase()} for ${url} is missing` });
  };
  const [caFile, sessionToken] = ['AWS_CA_BUNDLE', 'AWS_SESSION_TOKEN'].map(variable);
  const region = variable('AWS_REGION') ?? variable('AWS_DEFAULT_REGION');
  const ca = caFile && certificatesOf(await readNamedBytes(session, 'AWS_CA_BUNDLE', signal)).join('');
  if (ca === '' && /^https:/i.test(url))
    throw new OffshoreError(
      'bad-option',
      {},
      { message: `AWS_CA_BUNDLE names ${caFile}, which ${noCertificateReason}` },
    );
  return mustBeValid(remoteCredentials, {
    accessKey: await ask('AWS_ACCESS_KEY_ID', 'Access key', 'on'),
    secretKey: await ask('AWS_SECRET_ACCESS_KEY', 'Secret key', 'off'),
    ...(sessionToken && { sessionToken }),
    ...(region && { region }),
    ...(ca && { ca }),
  });
}

/** The text of the file that a variable names. */
export async function readNamedFile(session: Variables, variable: string, signal: AbortSignal): Promise<string> {
  return decodeTextFile(await readNamedBytes(session, variable, signal)) ?? '';
}

async function readNamedBytes(session: Variables, variable: string, signal: AbortSignal): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  try {
    for await (const part of readLocal(
      resolveLocal(session.localCwd, session.lookup(variable) ?? '', session.lookup('HOME')),
      signal,
    )) {
      parts.push(Uint8Array.from(part));
      if (totalBytes(parts) > limits.shellLineBytesMax) break;
    }
  } catch (cause) {
    if (!isOffshoreError(cause)) throw cause;
    throw new OffshoreError(
      cause.code,
      {},
      { cause, message: `The file that ${variable} names cannot be read: ${cause.message}` },
    );
  }
  return concatBytes(parts);
}
