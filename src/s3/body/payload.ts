// The decoded body of a request. If its length or a checksum does not match the request, it throws at the end of the
// body, before anything is published.

import { createHash } from 'node:crypto';
import { type Checksum, type ChecksumAlgorithm, checksumAlgorithms } from '../../model/s3.ts';
import { S3Error } from '../core/errors.ts';
import { parseNonNegativeInteger } from '../core/request.ts';
import { parseAlgorithm, checksumHeader, claimedChecksum, startDigest } from './checksums.ts';
import { type FrameSigning, decodeFrames } from './frames.ts';
import { limits } from '../../base/limits.ts';

export interface RawBody {
  readonly headers: ReadonlyMap<string, string>;
  readonly body: AsyncIterable<Uint8Array>;
  readonly signing: FrameSigning | undefined;
  /** Yields the parts of a large body while another thread computes their MD5. */
  readonly md5Threads?:
    | { digest(parts: AsyncIterable<Uint8Array>, onDigest: (hex: string) => void): AsyncIterable<Uint8Array> }
    | undefined;
}

export interface PayloadOptions {
  readonly bytesMax: number;
  readonly md5?: 'always';
  /** Computed even if the request sends none. `other`: the checksum in the headers does not refer to the body. */
  readonly checksum?: ChecksumAlgorithm | 'other' | undefined;
}

export class Payload {
  /** Absent if the request declares no length. */
  readonly bytes: number | undefined;
  /** These two are set once the body has been read. */
  md5: string | undefined;
  checksum: Checksum | undefined;
  readonly #raw: RawBody;
  readonly #options: PayloadOptions;
  readonly #isFramed: boolean;
  readonly #algorithm: ChecksumAlgorithm | undefined;

  /** Throws for headers that no body can satisfy. */
  constructor(raw: RawBody, options: PayloadOptions) {
    const { headers } = raw;
    this.#raw = raw;
    this.#options = options;
    const sha256 = headers.get('x-amz-content-sha256') ?? 'UNSIGNED-PAYLOAD';
    if (
      !/^(?:[0-9a-fA-F]{64}|UNSIGNED-PAYLOAD|STREAMING-UNSIGNED-PAYLOAD-TRAILER|STREAMING-AWS4-HMAC-SHA256-PAYLOAD(?:-TRAILER)?)$/.test(
        sha256,
      )
    )
      throw new S3Error('InvalidArgument', 'The value of x-amz-content-sha256 is invalid or not supported');
    const decoded = parseNonNegativeInteger(
      headers.get('x-amz-decoded-content-length'),
      'x-amz-decoded-content-length',
    );
    this.#isFramed =
      sha256.startsWith('STREAMING-') ||
      (decoded !== undefined && /aws-chunked/.test(headers.get('content-encoding') ?? ''));
    this.bytes = this.#isFramed ? decoded : parseNonNegativeInteger(headers.get('content-length'), 'Content-Length');
    if ((this.bytes ?? 0) > options.bytesMax) throw new S3Error('EntityTooLarge');
    if (!/^[A-Za-z0-9+/]{22}==$/.test(headers.get('content-md5') ?? `${'A'.repeat(22)}==`))
      throw new S3Error('InvalidDigest');
    const trailerName = headers.get('x-amz-trailer')?.trim().toLowerCase();
    const inTrailer = checksumAlgorithms.find((each) => checksumHeader(each) === trailerName);
    if (trailerName !== undefined && inTrailer === undefined)
      throw new S3Error('InvalidRequest', `The trailer ${trailerName} is not supported`);
    const { checksum } = options;
    const algorithms = checksum === 'other' ? [inTrailer] : [claimedChecksum(headers)?.algorithm, inTrailer, checksum];
    const [algorithm, other] = new Set(algorithms.filter((each) => each !== undefined));
    if (other !== undefined)
      throw new S3Error(
        'InvalidRequest',
        `The checksums ${algorithm} and ${other} conflict. A request can have only one, and a part must use the algorithm of its upload`,
      );
    const requested = parseAlgorithm(
      headers.get('x-amz-sdk-checksum-algorithm') ?? headers.get('x-amz-checksum-algorithm'),
    );
    this.#algorithm = algorithm ?? requested;
  }

  async *parts(): AsyncGenerator<Uint8Array, void, undefined> {
    const { headers, body, signing, md5Threads } = this.#raw;
    const algorithm = this.#algorithm;
    const declaredSha256 = headers.get('x-amz-content-sha256') ?? '';
    const sha256 = declaredSha256.length === 64 ? createHash('sha256') : undefined;
    const needsMd5 = this.#options.md5 === 'always' || headers.has('content-md5');
    const threads = needsMd5 && (this.bytes ?? 0) >= limits.md5ThreadBytesMin ? md5Threads : undefined;
    const md5 = needsMd5 && threads === undefined ? createHash('md5') : undefined;
    const checksum = algorithm && (await startDigest(algorithm));
    const trailer = new Map<string, string>();
    let bytes = 0;
    const decoded = this.#isFramed
      ? decodeFrames(body, declaredSha256.startsWith('STREAMING-AWS4') ? signing : undefined, trailer)
      : body;
    const onDigest = (hex: string): void => {
      this.md5 = hex;
    };
    for await (const part of threads?.digest(decoded, onDigest) ?? decoded) {
      bytes += part.length;
      if (bytes > this.#options.bytesMax) throw new S3Error('EntityTooLarge');
      if (bytes > (this.bytes ?? bytes)) throw new S3Error('IncompleteBody');
      for (const digest of [sha256, md5, checksum]) digest?.update(part);
      yield part;
    }
    if (bytes !== (this.bytes ?? bytes)) throw new S3Error('IncompleteBody');
    if (sha256 !== undefined && sha256.digest('hex') !== declaredSha256.toLowerCase())
      throw new S3Error('XAmzContentSHA256Mismatch');
    this.md5 ??= md5?.digest('hex');
    const declaredMd5 = headers.get('content-md5');
    if (declaredMd5 !== undefined && Buffer.from(declaredMd5, 'base64').toString('hex') !== this.md5)
      throw new S3Error('BadDigest', 'Content-MD5 does not match the body');
    const name = algorithm && checksumHeader(algorithm);
    const unexpected = [...trailer.keys()].find((each) => each !== name);
    if (unexpected !== undefined)
      throw new S3Error('InvalidRequest', `The trailer ${unexpected} is not declared in x-amz-trailer`);
    if (algorithm === undefined || name === undefined || checksum === undefined) return;
    const value = checksum.digest().toString('base64');
    const claims = [
      this.#options.checksum === 'other' ? undefined : headers.get(name),
      trailer.get(name) ?? (headers.has('x-amz-trailer') ? '' : undefined),
    ];
    if (claims.some((claim) => claim !== undefined && claim !== value))
      throw new S3Error('BadDigest', `The ${algorithm} checksum does not match the body`);
    this.checksum = { algorithm, type: 'FULL_OBJECT', value };
  }

  async readAll(): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for await (const part of this.parts()) parts.push(part);
    return Buffer.concat(parts);
  }
}
