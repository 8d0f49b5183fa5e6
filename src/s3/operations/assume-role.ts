// STS AssumeRole, as MinIO has it: the caller's key gets a temporary key for the same user. There are no roles.

import { createHash } from 'node:crypto';
import { limits, second } from '../../base/limits.ts';
import type { HttpReply } from '../../http/reply.ts';
import { accessKeyPattern } from '../../model/access-strings.ts';
import { PolicyError } from '../../model/bucket-policy/syntax.ts';
import { keyIdOf } from '../../security/key-pair.ts';
import { hashSignedText } from '../../security/s3-signature.ts';
import { Payload } from '../body/payload.ts';
import { type S3Call, xmlReply } from '../call.ts';
import { S3Error, stsNamespace } from '../core/errors.ts';
import { parseNonNegativeInteger, parseParameters } from '../core/request.ts';
import { parseSessionPolicy } from '../core/session-policy.ts';
import { parseSignature, withQueryHeaders } from '../core/string-to-sign.ts';
import { formatIsoTime } from '../core/xml.ts';
import { formatToken, isOwnToken, parseToken } from '../sessions.ts';

/** The first two take effect. The others only label a session; one that would restrict it is refused. */
const acceptedParameters =
  /^(?:DurationSeconds|Policy|Action|Version|RoleArn|RoleSessionName|ExternalId|SourceIdentity|(?:Tags|TransitiveTagKeys)(?:\..*)?|X-Amz-.*)$/;

/** It authenticates the request itself, because the signature covers a body whose hash is in no header. */
export async function assumeRole(call: S3Call): Promise<HttpReply> {
  const { request, cluster, signal, id } = call;
  const body = await new Payload(call.rawBody, { bytesMax: limits.stsBodyBytesMax }).readAll();
  const parameters = new Map([...request.parameters, ...parseParameters(body.toString('latin1'))]);
  if (parameters.get('Action') !== 'AssumeRole')
    throw new S3Error('NotImplemented', 'Of the STS and IAM actions, only AssumeRole is supported');
  const unsupported = [...parameters.keys()].find((name) => !acceptedParameters.test(name));
  if (unsupported !== undefined) throw new S3Error('NotImplemented', `The parameter ${unsupported} is not supported`);
  if (isOwnToken(withQueryHeaders(request).headers.get('x-amz-security-token')))
    throw new S3Error('AccessDenied', 'A temporary key cannot create another. Use its parent key');
  const bodyHash = createHash('sha256').update(body).digest('hex');
  const headers = new Map([...request.headers, ['x-amz-content-sha256', bodyHash]]);
  const signed = headers.has('authorization') ? parseSignature({ ...request, headers }, hashSignedText) : undefined;
  if (signed?.day?.service !== 'sts')
    throw new S3Error('AccessDenied', 'AssumeRole requires an Authorization header of version 4, for the service sts');
  if (!accessKeyPattern.test(signed.id)) throw new S3Error('InvalidAccessKeyId');

  const expiresMs = second * Math.floor((request.nowMs + durationMsOf(parameters.get('DurationSeconds'))) / second);
  const token = parseToken(formatToken(keyIdOf(signed.id), expiresMs, id, compactPolicy(parameters.get('Policy'))));
  const { day, signature, stringsToSign } = signed;
  const issue = { digest: token.digest, expiresMs };
  const text = stringsToSign[0] ?? '';
  const ticket = await cluster.ticket(
    { id: token.parent, day, text, signature: signature.slice(0, 128), issue },
    signal,
  );
  if (ticket?.issued === undefined) throw new S3Error('SignatureDoesNotMatch');
  const credentials = [
    ['AccessKeyId', token.accessKey],
    ['SecretAccessKey', ticket.issued.secret],
    ['SessionToken', token.text],
    ['Expiration', formatIsoTime(ticket.issued.expiresMs)],
  ] as const;
  const user = [
    ['Arn', `arn:aws:iam:::user/${ticket.user.name}`],
    ['AssumedRoleId', token.accessKey],
  ] as const;
  const result = [
    ['Credentials', credentials],
    ['AssumedRoleUser', user],
  ] as const;
  return xmlReply([
    `AssumeRoleResponse xmlns="${stsNamespace}"`,
    [
      ['AssumeRoleResult', result],
      ['ResponseMetadata', [['RequestId', id]]],
    ],
  ]);
}

function durationMsOf(text: string | undefined): number {
  const ms = second * (parseNonNegativeInteger(text, 'DurationSeconds') ?? limits.stsSessionMsDefault / second);
  if (ms > 0 && ms <= limits.stsSessionMsMax) return ms;
  throw new S3Error('InvalidArgument', `DurationSeconds must be between 1 and ${limits.stsSessionMsMax / second}`);
}

/** Every request of the session carries the policy. */
function compactPolicy(text: string | undefined): string {
  if (text === undefined) return '';
  try {
    const document: unknown = JSON.parse(text);
    parseSessionPolicy(document);
    const compact = JSON.stringify(document);
    if (Buffer.byteLength(compact) <= limits.stsPolicyBytesMax) return compact;
    throw new PolicyError(`A session policy cannot be longer than ${limits.stsPolicyBytesMax} bytes, without spaces`);
  } catch (error) {
    const isInvalid = error instanceof SyntaxError || error instanceof RangeError;
    if (!isInvalid && !(error instanceof PolicyError)) throw error;
    throw new S3Error('MalformedPolicyDocument', isInvalid ? 'The policy is not valid JSON' : error.message);
  }
}
