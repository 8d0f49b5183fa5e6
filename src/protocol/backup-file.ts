// Backup 1: the state of the trackers at one index as a file (docs/formats.md). Frames are chained by SHA-256, so that the last digest
// stands for all of them in order; it also names the backup. Whoever reads one gets every byte checked, or `backup-damaged`.

import { toHex } from '../base/bytes.ts';
import { ByteReader, ByteWriter, DecodeError } from '../base/codec.ts';
import { OffshoreError } from '../base/errors.ts';
import type { ClusterAge, ClusterId, LogIndex, NodeId, Term, WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { openRecord, sealRecord } from '../base/sealed-record.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { Sha256 } from '../model/chunk.ts';

export interface BackupHeader {
  readonly cluster: ClusterId;
  /** Founding map of the cluster, which its id is a hash of. */
  readonly founding: Uint8Array;
  readonly nextId: NodeId;
  readonly index: LogIndex;
  readonly term: Term;
  /** The encoded Raft configuration, as the state's progress says it. */
  readonly config: Uint8Array;
  readonly clusterAge: ClusterAge;
  readonly wallMs: WallMillis;
}

const magic = encodeUtf8('offshore/backup/1\n');
const headerKey = encodeUtf8('backup-header');
const digestBytes = 32;

export function encodeBackupHeader(header: BackupHeader): Uint8Array {
  return sealRecord(headerKey, 1, (writer) => {
    writer.text(header.cluster).bytes(header.founding).varint(header.nextId).varint(header.index).varint(header.term).bytes(header.config);
    writer.varint(header.clusterAge).varint(header.wallMs);
  });
}

export function decodeBackupHeader(bytes: Uint8Array): BackupHeader {
  return openRecord(headerKey, 1, bytes, (reader) => ({
    cluster: reader.text() as ClusterId, founding: reader.bytes(), nextId: reader.varint() as NodeId, index: reader.varint() as LogIndex,
    term: reader.varint() as Term, config: reader.bytes(), clusterAge: reader.varint() as ClusterAge, wallMs: reader.varint() as WallMillis,
  }));
}

/** Bytes of a backup, part by part, in the order of the calls: `begin`, `frame` for the header and each page, `end`. */
export class BackupWriter {
  readonly #sha256: Sha256;
  #digest: Uint8Array;

  constructor(deps: { readonly sha256: Sha256 }) {
    this.#sha256 = deps.sha256;
    this.#digest = deps.sha256([magic]);
  }

  begin(): Uint8Array {
    return magic;
  }

  frame(bytes: Uint8Array): readonly Uint8Array[] {
    this.#digest = this.#sha256([this.#digest, bytes]);
    return [new ByteWriter(4).u32(bytes.length).finish(), bytes];
  }

  end(): readonly Uint8Array[] {
    return [new ByteWriter(4).u32(0).finish(), this.#digest];
  }
}

export type BackupPart =
  | { readonly kind: 'header'; readonly header: BackupHeader }
  | { readonly kind: 'page'; readonly bytes: Uint8Array }
  /** All of it was right. */
  | { readonly kind: 'end'; readonly digest: string };

/** Throws `backup-damaged` as soon as something is wrong; only after `end` is it known that nothing was. */
export async function* readBackup(chunks: AsyncIterable<Uint8Array>, sha256: Sha256): AsyncGenerator<BackupPart, void, undefined> {
  await using input = new ExactInput(chunks);
  if (toHex(await input.take(magic.length)) !== toHex(magic)) throw damaged('it is not an OFFSHORE backup');
  let digest = sha256([magic]);
  for (let at = 0; ; at += 1) {
    const length = new ByteReader(await input.take(4)).u32();
    if (length === 0) break;
    if (length > limits.answerBytesMax) throw damaged(`part ${at} has an invalid length`);
    const bytes = await input.take(length);
    digest = sha256([digest, bytes]);
    yield at === 0 ? { kind: 'header', header: mustDecode(bytes) } : { kind: 'page', bytes };
  }
  if (toHex(await input.take(digestBytes)) !== toHex(digest)) throw damaged('its checksum does not match its content');
  await input.mustEnd();
  yield { kind: 'end', digest: toHex(digest) };
}

function mustDecode(bytes: Uint8Array): BackupHeader {
  try {
    return decodeBackupHeader(bytes);
  } catch (error) {
    if (error instanceof DecodeError) throw damaged(error.message);
    throw error;
  }
}

function damaged(reason: string): OffshoreError {
  return new OffshoreError('backup-damaged', { reason }, { message: `The backup cannot be used: ${reason}` });
}

/** Exactly as many bytes as asked for, from pieces of any size. */
class ExactInput {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  async take(length: number): Promise<Uint8Array> {
    const taken = new Uint8Array(length);
    for (let at = 0; at < length;) {
      if (this.#rest.length === 0 && !(await this.#next())) throw damaged('it is truncated');
      const part = this.#rest.subarray(0, length - at);
      taken.set(part, at);
      at += part.length;
      this.#rest = this.#rest.subarray(part.length);
    }
    return taken;
  }

  /** Closes the source, such as a file that was not read to its end. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chunks.return?.();
  }

  async mustEnd(): Promise<void> {
    if (this.#rest.length > 0 || (await this.#next())) throw damaged('it has unexpected trailing data');
  }

  async #next(): Promise<boolean> {
    do {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      this.#rest = next.value;
    } while (this.#rest.length === 0);
    return true;
  }
}
