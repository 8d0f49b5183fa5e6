// A lightweight S3 load generator for small requests. Every object is unique, and every download is verified by its
// checksum.

import { connect } from 'node:tls';
import { hash, randomFillSync } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { httpSend, type HttpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import type { Message } from '../../src/protocol/send.ts';
import { signingKeyOf, signV4 } from '../../src/security/s3-signature.ts';
import type { Dial } from '../../src/platform/tls/dial.ts';

export interface S3Endpoint {
  readonly url: string;
  readonly id: string;
  readonly secret: string;
  /** Another server of the cluster, for GET and HEAD. */
  readonly readUrl?: string;
  /** With a certificate to trust, requests use TLS. */
  readonly ca?: string;
  readonly bucket?: string;
}

export interface Load {
  readonly objects: number;
  readonly bytes: number;
  readonly clients: number;
}

export type Verb = 'PUT' | 'GET' | 'HEAD' | 'list' | 'DELETE';

const region = 'us-east-1';
const signedHeaders = 'host;x-amz-content-sha256;x-amz-date';
const prefixCount = 20;
const readyTriesMax = 30;
export const listings = 200;

export class S3Load implements Disposable {
  readonly #endpoint: S3Endpoint;
  readonly #signal: AbortSignal;
  readonly #send: HttpSend;
  readonly #bucket: string;
  readonly #signingKeys = new Map<string, string>();
  /** The number of the latest `PUT` run. */
  #generation = 0;
  readonly #checksums = new Map<string, number>();

  constructor(endpoint: S3Endpoint, signal: AbortSignal) {
    this.#endpoint = endpoint;
    this.#signal = signal;
    this.#bucket = `/${endpoint.bucket ?? 'load'}`;
    const { ca } = endpoint;
    const dial: Dial = (options) => {
      const socket = connect({ ...options, ca }).setNoDelay(true);
      return { socket, peer: new Promise((resolve) => socket.once('secureConnect', () => resolve(undefined))) };
    };
    this.#send = httpSend(
      {},
      { clock: nodeClock, secured: ca === undefined ? undefined : { dial, admit: () => ({}) } },
    );
  }

  /** Creates the bucket. A store that has just started may fail its first writes. */
  async untilReady(): Promise<void> {
    await this.#request('PUT', this.#bucket);
    for (let tries = 1; ; tries += 1) {
      try {
        return void (await this.run('PUT', { objects: 16, bytes: 4096, clients: 1 }));
      } catch (error) {
        if (tries === readyTriesMax) throw error;
        await sleep(1000, undefined, { signal: this.#signal });
      }
    }
  }

  /**
   * Returns the latency of each request in milliseconds. Verbs other than `PUT` use the objects of the latest `PUT`
   * run, or of the run that came `runsBack` before it.
   */
  async run(verb: Verb, { objects, bytes, clients }: Load, runsBack = 0): Promise<readonly number[]> {
    if (verb === 'PUT') this.#generation += 1;
    const set = this.#generation - (verb === 'PUT' ? 0 : runsBack);
    const latencies: number[] = [];
    let next = 0;
    const client = async (): Promise<void> => {
      const body = randomFillSync(Buffer.alloc(verb === 'PUT' ? bytes : 0));
      while (next < (verb === 'list' ? listings : objects)) {
        const startMs = performance.now();
        next += 1;
        await this.#step(verb, { set, number: next - 1 }, body);
        latencies.push(performance.now() - startMs);
      }
    };
    await Promise.all(Array.from({ length: clients }, client));
    return latencies;
  }

  [Symbol.dispose](): void {
    this.#send.close();
  }

  async #step(
    verb: Verb,
    { set, number }: { readonly set: number; readonly number: number },
    body: Buffer,
  ): Promise<unknown> {
    const prefix = `set-${set}/${number % prefixCount}/`;
    if (verb === 'list')
      return this.#request('GET', `${this.#bucket}?list-type=2&max-keys=100&prefix=${encodeURIComponent(prefix)}`);
    const path = `${this.#bucket}/${prefix}${number}`;
    if (verb === 'PUT') {
      for (let at = 0; at < body.length; at += 2 ** 20) body.writeDoubleLE(Math.random(), at);
      this.#checksums.set(path, crc32(body));
      return this.#request(verb, path, [body]);
    }
    const parts = await this.#request(verb, path);
    if (verb === 'GET' && parts.reduce((sum, part) => crc32(part, sum), 0) !== this.#checksums.get(path))
      throw new Error(`${path} does not match its checksum`);
    return parts;
  }

  async #request(method: Message['method'], path: string, body: Message['body'] = []): Promise<readonly Uint8Array[]> {
    const { id, secret, readUrl } = this.#endpoint;
    const url = (method === 'GET' || method === 'HEAD' ? readUrl : undefined) ?? this.#endpoint.url;
    const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
    const date = time.slice(0, 8);
    const key = this.#signingKeys.get(date) ?? signingKeyOf(secret, { date, region });
    this.#signingKeys.set(date, key);
    const [resource, query = ''] = path.split('?');
    const signed = `host:${url.slice('http://'.length)}\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:${time}\n`;
    const canonical = [method, resource, query, signed, signedHeaders, 'UNSIGNED-PAYLOAD'].join('\n');
    const scope = `${date}/${region}/s3/aws4_request`;
    const signature = signV4(key, `AWS4-HMAC-SHA256\n${time}\n${scope}\n${hash('sha256', canonical)}`);
    const headers = {
      'x-amz-date': time,
      'x-amz-content-sha256': 'UNSIGNED-PAYLOAD',
      authorization: `AWS4-HMAC-SHA256 Credential=${id}/${scope}, SignedHeaders=${signedHeaders}, Signature=${signature}`,
    };
    const response = await this.#send({ to: url, method, path, headers, body }, this.#signal);
    if (response.status >= 300)
      throw new Error(`${method} ${path}: ${response.status} ${Buffer.concat(response.body)}`);
    return response.body;
  }
}
