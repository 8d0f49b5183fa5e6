// PutObject, and form uploads from a browser (POST).

import { limits } from '../../base/limits.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { type FormPart, readForm } from '../../http/form-parts.ts';
import type { HttpReply } from '../../http/reply.ts';
import { checksumHeaders } from '../body/checksums.ts';
import { type S3Call, xmlReply } from '../call.ts';
import { isConditional } from '../core/conditions.ts';
import { checkDocument } from '../core/documents.ts';
import { S3Error } from '../core/errors.ts';
import { checkFormPolicy, type SizeRange } from '../core/form-policy.ts';
import { parseObjectMetadata, objectTagsMax, parseTagging } from '../core/object-metadata.ts';
import { lockForNewObject } from '../core/lock-rules.ts';
import { encode, objectUrl } from '../core/request.ts';
import { toByteString, type RequestSignature, readCredential } from '../core/string-to-sign.ts';
import { checkHeaders } from '../core/unsupported-headers.ts';
import { readXml } from '../read-xml.ts';
import type { ObjectMetadata, ObjectRecord } from '../../model/s3.ts';
import { checkSseHeader, sseHeader } from '../server-side-encryption.ts';
import { authorizeCreate } from './new-object.ts';
import { payloadOf, putPlain, type ReceivedBody } from './plain-put.ts';
import { checkWrite, sourceOf, store } from './store.ts';

export async function putObject(call: S3Call): Promise<HttpReply> {
  const { headers } = call.request;
  if (!headers.has('content-length') && !headers.has('transfer-encoding')) throw new S3Error('MissingContentLength');
  const metadata = parseObjectMetadata(headers);
  const plain = await putPlain(call, metadata);
  try {
    return { status: 200, headers: plain?.headers ?? (await put(call, metadata, plain)) };
  } catch (error) {
    await plain?.abandon?.();
    throw error;
  }
}

export async function postObject(call: S3Call): Promise<HttpReply> {
  const { request } = call;
  const { fields: rawFields, file } = await readFields(call);
  const fileName = file.fileName?.replace(/^.*[/\\]/, '') ?? '';
  if (fileName.length > limits.s3KeyBytesMax) throw new S3Error('KeyTooLongError');
  const fields = new Map(
    [...rawFields].map(([name, value]) => [name, value.replace(/\$\{filename\}/g, () => fileName)]),
  );
  const key = fields.get('key') ?? '';
  if (key === '') throw new S3Error('InvalidArgument', "Bucket POST must contain a field named 'key'");
  const formSignature = parseFormSignature(fields);
  const ticket =
    formSignature && (await call.signatures.verify(formSignature, fields.get('x-amz-security-token'), call.signal));
  const range =
    formSignature === undefined
      ? undefined
      : checkFormPolicy(new Map([...fields, ['bucket', request.bucket]]), request.nowMs);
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
      .map(([name, value]) => [name === 'acl' ? 'x-amz-acl' : name, toByteString(value)] as const),
  ]);
  checkHeaders({ method: request.method, headers });
  const tagging = fields.get('tagging');
  const tags =
    tagging === undefined
      ? {}
      : { tags: parseTagging(checkDocument(readXml(Buffer.from(tagging), 'Tagging')), objectTagsMax) };
  const rawBody = { headers, body: enforceSizeRange(file.content, range), signing: undefined };
  const formCall = { ...call, ticket, rawBody, request: { ...request, key, headers } };
  if (headers.has(sseHeader)) await checkSseHeader(formCall);
  const stored = await put(formCall, { ...parseObjectMetadata(headers), ...tags, origin: 'Post' });
  const redirect = fields.get('success_action_redirect') ?? fields.get('redirect') ?? '';
  const redirectQuery = `bucket=${encode(request.bucket)}&key=${encode(key)}&etag=${encode(stored['etag'] ?? '')}`;
  if (/^https?:\/\/[!-~]+$/.test(redirect))
    return {
      status: 303,
      headers: { ...stored, location: `${redirect}${redirect.includes('?') ? '&' : '?'}${redirectQuery}` },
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

async function put(
  call: S3Call,
  metadata: ObjectMetadata & Pick<ObjectRecord, 'origin'>,
  received?: ReceivedBody,
): Promise<NonNullable<HttpReply['headers']>> {
  const { headers, nowMs } = call.request;
  const authorized = await authorizeCreate(call, metadata);
  // An SDK that lost the answer asks again, and must not fail against its own object.
  const invocation = isConditional(headers) ? headers.get('amz-sdk-invocation-id')?.slice(0, 64) : undefined;
  const writer = invocation && `${authorized.user.uid} ${invocation}`;
  checkWrite(call, authorized, { ...metadata, writer });
  const lock = lockForNewObject(headers, authorized.state, nowMs);
  const payload = received?.payload ?? payloadOf(call, authorized.settings);
  const record = () => ({ ...metadata, writer, etag: payload.md5, checksum: payload.checksum });
  const { current } = authorized.state;
  if (current === undefined || (current.node.uid === authorized.user.uid && current.node.links === 1))
    call.directoryCache.add(call, authorized);
  const content = received?.storageClass === authorized.storageClass ? received.content : undefined;
  const stored = await store(call, authorized, {
    source: received?.source ?? (await sourceOf(payload)),
    content,
    record,
    lock,
  });
  return { ...stored.headers, ...checksumHeaders(stored.record.checksum) };
}

/** Returns the fields by lower-case name. Fields after the file are ignored. */
async function readFields({
  rawBody,
}: S3Call): Promise<{ readonly fields: ReadonlyMap<string, string>; readonly file: FormPart }> {
  const fields = new Map<string, string>();
  let bytes = 0;
  const count = (addedBytes: number): void => {
    bytes += addedBytes;
    if (bytes > limits.s3FormFieldsBytesMax) throw new S3Error('MaxMessageLengthExceeded');
  };
  try {
    const parts = readForm(rawBody.headers.get('content-type'), rawBody.body);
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

function parseFormSignature(fields: ReadonlyMap<string, string>): RequestSignature | undefined {
  const [policy, credential, id] = [fields.get('policy'), fields.get('x-amz-credential'), fields.get('awsaccesskeyid')];
  const signature = fields.get(credential === undefined ? 'signature' : 'x-amz-signature');
  if ((policy ?? credential ?? id ?? signature) === undefined) return undefined;
  if (policy === undefined || signature === undefined || (credential ?? id) === undefined)
    throw new S3Error('InvalidArgument', 'A signed form must have a key id, a policy and a signature');
  return {
    ...(credential === undefined ? { id: id ?? '' } : readCredential(credential)),
    signature,
    stringsToSign: [toByteString(policy)],
  };
}

async function* enforceSizeRange(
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
