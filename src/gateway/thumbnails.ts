// Finds the thumbnail of a picture, for the console and for links: the one that its owner stored, or else one that this
// gateway generates and caches in memory. It acts only on a file that the caller has opened, reads with the caller's
// client, and writes nothing.

import { Lanes } from '../async/lanes.ts';
import { Semaphore } from '../async/semaphore.ts';
import type { CancelTimer, Clock } from '../base/clock.ts';
import { isOffshoreError } from '../base/errors.ts';
import { FairCache } from '../base/fair-cache.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpRequest } from '../http/request.ts';
import { thumbnailsPath } from '../model/console.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { type Decoded, isDecodedName, isHeicName, refusedThumbnailHeader } from '../model/thumbnail.ts';

type Thumbnail = Decoded | { readonly kind: 'stored'; readonly jpeg: Uint8Array };

export type CallerThumbnails = (
  picture: { readonly file: RemoteFile; readonly path: string },
  files: RemoteFiles,
  signal: AbortSignal,
) => Promise<Thumbnail>;

/** `user`: for a link, its creator. */
interface Caller {
  readonly user: string;
  readonly credential: string;
}

export interface ThumbnailsDeps {
  readonly clock: Clock;
  /** Takes ownership of the bytes. `signal` stops the decoder. */
  readonly decode: (picture: Uint8Array, signal: AbortSignal) => Promise<Decoded>;
}

export class Thumbnails {
  readonly #deps: ThumbnailsDeps;
  readonly #cache = new FairCache<{ readonly decoded: Decoded; readonly untilMs: number }>({
    entriesMax: limits.thumbnailCacheEntriesMax,
  });
  readonly #credentials: Lanes;
  readonly #users: Lanes;
  readonly #threads: Semaphore;
  /** Of the pictures that are being read or decoded, so that requests for one picture share the work. */
  readonly #pictures = new Lanes({ permits: 1, waitersMax: limits.pictureThreadsMax });
  readonly #closing = new AbortController();
  #cancelExpiry: CancelTimer | undefined;

  constructor({ threads }: { readonly threads: number }, deps: ThumbnailsDeps) {
    const waitersMax = limits.httpConnectionsMax;
    this.#deps = deps;
    this.#credentials = new Lanes({ permits: threads - 1, waitersMax });
    this.#users = new Lanes({ permits: threads - 1, waitersMax });
    this.#threads = new Semaphore({ permits: threads, waitersMax });
  }

  forCaller(caller: Caller): CallerThumbnails {
    return async ({ file, path }, files, signal) => {
      const stored = await storedThumbnail(file.node, files, signal);
      if (stored !== undefined) return { kind: 'stored', jpeg: stored };
      return isDecodedName(path) || isHeicName(path) ? this.#generate(file, caller, signal) : { kind: 'unsupported' };
    };
  }

  close(): void {
    this.#closing.abort();
    this.#cancelExpiry?.();
  }

  async #generate(file: RemoteFile, { user, credential }: Caller, signal: AbortSignal): Promise<Decoded> {
    const { ino, contentId, bytes } = file.node;
    // Trackers do not check the content id of so many chunks, and a thumbnail may be stored under it.
    if (bytes > limits.contentCheckPagesMax * limits.pageEntriesMax * (file.chunkBytes ?? bytes))
      return { kind: 'refused' };
    // A writer can claim any content id for a small file, so the id alone would lead to other users' thumbnails.
    const key = `${ino}/${contentId}/${bytes}`;
    const decode = async (): Promise<Decoded> => {
      const picture = await readStart(file, bytes > limits.pictureBytesMax ? limits.picturePrefixBytes : bytes, signal);
      // Not the request's signal: a client that disconnects would keep a failure from being remembered.
      const decoded = await this.#deps.decode(picture, this.#closing.signal);
      this.#remember(key, decoded, user);
      return decoded;
    };
    const decodeOnce = () => this.#pictures.run(key, signal, async () => this.#cached(key) ?? decode());
    return (
      this.#cached(key) ??
      this.#credentials.run(`${user}\n${credential}`, signal, () =>
        this.#users.run(user, signal, () => this.#threads.run(signal, decodeOnce)),
      )
    );
  }

  #cached(key: string): Decoded | undefined {
    const entry = this.#cache.get(key);
    return entry !== undefined && entry.untilMs > this.#deps.clock.monotonicMs() ? entry.decoded : undefined;
  }

  #remember(key: string, decoded: Decoded, user: string): void {
    const { clock } = this.#deps;
    if (this.#closing.signal.aborted) return;
    const untilMs = decoded.kind === 'stopped' ? clock.monotonicMs() + limits.thumbnailRetryMs : Infinity;
    this.#cache.set(key, { decoded, untilMs }, user);
    // An idle gateway gets its memory back, and keeps nothing of deleted pictures.
    this.#cancelExpiry ??= clock.schedule(limits.thumbnailCacheMs, () => {
      this.#cancelExpiry = undefined;
      this.#cache.removeAll();
    });
  }
}

export function thumbnailReply(
  { query, header }: Pick<HttpRequest, 'query' | 'header'>,
  { node }: RemoteFile,
  thumbnail: Thumbnail,
): HttpReply {
  if (!('jpeg' in thumbnail))
    return { status: 204, headers: thumbnail.kind === 'unsupported' ? {} : { [refusedThumbnailHeader]: 'yes' } };
  // If the URL contains the content id, browsers may cache the response indefinitely. Otherwise they revalidate it.
  const isImmutable = query.get('thumbnail') === node.contentId;
  const etag = `W/"thumbnail-${node.contentId}"`;
  const headers = { etag, 'cache-control': `private, ${isImmutable ? 'max-age=31536000, immutable' : 'no-cache'}` };
  if (header('if-none-match') === etag) return { status: 304, headers };
  return {
    status: 200,
    headers: { ...headers, 'content-type': 'image/jpeg', 'content-length': String(thumbnail.jpeg.length) },
    body: [thumbnail.jpeg],
  };
}

/** The owner and content id come from the picture that the caller was able to open, never from the URL. */
async function storedThumbnail(
  { uid, contentId }: NodeInfo,
  files: RemoteFiles,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const folder = `${thumbnailsPath}/${uid}`;
  const unlessRefused = (error: unknown): undefined => {
    if (!isOffshoreError(error) || error.row.status >= 499) throw error;
  };
  const stored = await files.open(`${folder}/${contentId}`, signal, 'none').catch(unlessRefused);
  if (stored?.node.uid !== uid) return undefined;
  // Another user may have created the folder, and linked a file of the owner into it. For a caller that cannot see the
  // folder, the trackers have checked that.
  const owner = (await files.stat(folder, 'none', signal).catch(unlessRefused))?.uid ?? uid;
  return owner === uid ? readStart(stored, Math.min(stored.node.bytes, limits.thumbnailBytesMax), signal) : undefined;
}

/** Returns a buffer of its own, which can be transferred to a thread. */
async function readStart(file: RemoteFile, end: number, signal: AbortSignal): Promise<Uint8Array> {
  const bytes = new Uint8Array(end);
  let offset = 0;
  for await (const part of file.read({ start: 0, end }, { signal })) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}
