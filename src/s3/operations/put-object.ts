// PutObject, and form uploads from a browser (POST).

import { limits } from '../../base/limits.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { type FormPart, readForm } from '../../http/form-parts.ts';
import type { HttpReply } from '../../http/reply.ts';
import { checksumHeaders } from '../body/checksums.ts';
import { type Call, xmlReply } from '../call.ts';
import { isConditional } from '../core/conditions.ts';
import { checkDocument } from '../core/documents.ts';
import { S3Error } from '../core/errors.ts';
import { checkFormPolicy, type SizeRange } from '../core/form-policy.ts';
import { labelsIn, objectTagsMax, tagsIn } from '../core/labels.ts';
import { lockOfNew } from '../core/lock-rules.ts';
import { encode, objectUrl } from '../core/request.ts';
import { asBytes, type Claim, readCredential } from '../core/signed-text.ts';
import { checkHeaders } from '../core/unsupported-headers.ts';
import { readXml } from '../read-xml.ts';
import type { ObjectLabels } from '../../model/s3.ts';
import { enterToCreate } from './new-object.ts';
import { payloadOf, putPlain, type Received } from './plain-put.ts';
import { checkWrite, sourceOf, store } from './store.ts';

export async function putObject(call: Call): Promise<HttpReply> {
  const { headers } = call.request;
  if (!headers.has('content-length') && !headers.has('transfer-encoding')) throw new S3Error('MissingContentLength');
  const labels = labelsIn(headers);
  const plain = await putPlain(call, labels);
  try {
    return { status: 200, headers: plain?.headers ?? (await put(call, labels, plain)) };
  } catch (error) {
    await plain?.abandon?.();
    throw error;
  }
}

export async function postObject(call: Call): Promise<HttpReply> {
  const { request } = call;
  const { fields: given, file } = await readFields(call);
  const fileName = file.fileName?.replace(/^.*[/\\]/, '') ?? '';
  if (fileName.length > limits.s3KeyBytesMax) throw new S3Error('KeyTooLongError');
  const fields = new Map([...given].map(([name, value]) => [name, value.replace(/\$\{filename\}/g, () => fileName)]));
  const key = fields.get('key') ?? '';
  if (key === '') throw new S3Error('InvalidArgument', "Bucket POST must contain a field named 'key'");
  const claim = claimIn(fields);
  const ticket = claim && (await call.signatures.check(claim, call.signal));
  const range =
    claim === undefined ? undefined : checkFormPolicy(new Map([...fields, ['bucket', request.bucket]]), request.nowMs);
  // Policies test the Referer and User-Agent that the browser sent, which a field must not replace.
  const headers = new Map([
    ...[...request.headers].filter(([name]) => name === 'referer' || name === 'user-agent'),
    ...[...fields]
      .filter(
        ([name]) =>
          !/^(?:content-length|referer|user-agent|x-amz-(?:content-sha256|copy-source|decoded-.*|trailer))$|^if-/.test(
            name,
          ),
      )
      .map(([name, value]) => [name === 'acl' ? 'x-amz-acl' : name, asBytes(value)] as const),
  ]);
  checkHeaders({ method: request.method, headers });
  const tagging = fields.get('tagging');
  const tags =
    tagging === undefined
      ? {}
      : { tags: tagsIn(checkDocument(readXml(Buffer.from(tagging), 'Tagging')), objectTagsMax) };
  const sent = { headers, body: within(file.content, range), signing: undefined };
  const stored = await put(
    { ...call, ticket, sent, request: { ...request, key, headers } },
    { ...labelsIn(headers), ...tags },
  );
  const redirect = fields.get('success_action_redirect') ?? fields.get('redirect') ?? '';
  const found = `bucket=${encode(request.bucket)}&key=${encode(key)}&etag=${encode(stored['etag'] ?? '')}`;
  if (/^https?:\/\/[!-~]+$/.test(redirect))
    return {
      status: 303,
      headers: { ...stored, location: `${redirect}${redirect.includes('?') ? '&' : '?'}${found}` },
    };
  const location = objectUrl(call.http.origin, { ...request, key });
  const status = fields.get('success_action_status');
  if (status !== '201') return { status: status === '200' ? 200 : 204, headers: { ...stored, location } };
  return {
    ...xmlReply(
      [
        'PostResponse',
        [
          ['Location', location],
          ['Bucket', request.bucket],
          ['Key', key],
          ['ETag', stored['etag']],
        ],
      ],
      { ...stored, location },
    ),
    status: 201,
  };
}

async function put(call: Call, labels: ObjectLabels, received?: Received): Promise<NonNullable<HttpReply['headers']>> {
  const { headers, nowMs } = call.request;
  const entered = await enterToCreate(call, labels);
  // An SDK that lost the answer asks again, and must not fail against its own object.
  const invocation = isConditional(headers) ? headers.get('amz-sdk-invocation-id')?.slice(0, 64) : undefined;
  const writer = invocation && `${entered.user.uid} ${invocation}`;
  checkWrite(call, entered, { ...labels, writer });
  const lock = lockOfNew(headers, entered.state, nowMs);
  const payload = received?.payload ?? payloadOf(call, entered.settings);
  const record = () => ({ ...labels, writer, etag: payload.md5, checksum: payload.checksum });
  const { current } = entered.state;
  if (current === undefined || (current.node.uid === entered.user.uid && current.node.links === 1))
    call.folders.learn(call, entered);
  const content = received?.storageClass === entered.storageClass ? received.content : undefined;
  const stored = await store(call, entered, {
    source: received?.source ?? (await sourceOf(payload)),
    content,
    record,
    lock,
  });
  return { ...stored.headers, ...checksumHeaders(stored.record.checksum) };
}

/** Returns the fields by lower-case name. Fields after the file are ignored. */
async function readFields({
  sent,
}: Call): Promise<{ readonly fields: ReadonlyMap<string, string>; readonly file: FormPart }> {
  const fields = new Map<string, string>();
  let bytes = 0;
  const count = (more: number): void => {
    bytes += more;
    if (bytes > limits.s3FormFieldsBytesMax) throw new S3Error('MaxMessageLengthExceeded');
  };
  try {
    const parts = readForm(sent.headers.get('content-type'), sent.body);
    for (let next = await parts.next(); next.done !== true; next = await parts.next()) {
      const name = next.value.name.toLowerCase();
      if (name === '') throw new S3Error('MalformedPOSTRequest', 'Every form field must have a name');
      if (name === 'file') return { fields, file: next.value };
      const pieces: Uint8Array[] = [];
      count(name.length + 1);
      for await (const piece of next.value.content) count(pieces[pieces.push(piece) - 1]?.length ?? 0);
      const value = decodeUtf8(Buffer.concat(pieces));
      if (value === undefined) throw new S3Error('MalformedPOSTRequest', `The field ${name} must be UTF-8`);
      fields.set(name, value);
    }
  } catch (error) {
    throw isOffshoreError(error, 'bad-request') ? new S3Error('MalformedPOSTRequest') : error;
  }
  throw new S3Error('InvalidArgument', 'POST requires exactly one file upload per request');
}

function claimIn(fields: ReadonlyMap<string, string>): Claim | undefined {
  const [policy, credential, id] = [fields.get('policy'), fields.get('x-amz-credential'), fields.get('awsaccesskeyid')];
  const signature = fields.get(credential === undefined ? 'signature' : 'x-amz-signature');
  if ((policy ?? credential ?? id ?? signature) === undefined) return undefined;
  if (policy === undefined || signature === undefined || (credential ?? id) === undefined)
    throw new S3Error('InvalidArgument', 'A signed form must have a key id, a policy and a signature');
  return {
    ...(credential === undefined ? { id: id ?? '' } : readCredential(credential)),
    signature,
    texts: [asBytes(policy)],
  };
}

async function* within(
  content: AsyncIterable<Uint8Array>,
  range: SizeRange | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0;
  for await (const part of content) {
    bytes += part.length;
    if (bytes > (range?.max ?? bytes)) throw new S3Error('EntityTooLarge', 'The file is larger than the policy allows');
    yield part;
  }
  if (bytes < (range?.min ?? 0)) throw new S3Error('EntityTooSmall', 'The file is smaller than the policy allows');
}
