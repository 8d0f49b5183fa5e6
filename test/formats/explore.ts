// Finds the forms that a decoder accepts, without a list of them: it answers the decoder's reads, and varies one answer
// at a time. A new tag, variant or optional field is therefore found as soon as a decoder knows it.

import { ByteReader, ByteWriter } from '../../src/base/codec.ts';
import { configNames } from '../../src/storage/meta/core/settings.ts';

export interface Form<Value> {
  readonly bytes: Uint8Array;
  readonly value: Value;
}

/** The position of each answer among the candidates for its read. Later reads get their first candidate. */
type Answers = readonly number[];

interface Attempt<Value> {
  readonly answers: Answers;
  readonly candidates: readonly number[];
  readonly form?: Form<Value>;
}

const bytes = Array.from({ length: 256 }, (_, byte) => byte);
/** Tags are consecutive, so after this many rejections only single flags are tried. */
const rejectionsMax = 4;

/** Calls `visit` with each form, and varies the form further if `visit` returns `new`. */
export function explore<Value>(decode: (bytes: Uint8Array) => Value, visit: (form: Form<Value>) => 'new' | 'known') {
  const queue: { readonly attempt: Attempt<Value>; readonly from: number }[] = [];
  const isAccepted = (answers: Answers): boolean => {
    const attempt = complete(decode, answers);
    if (attempt.form !== undefined && visit(attempt.form) === 'new') queue.push({ attempt, from: answers.length });
    return attempt.form !== undefined;
  };
  isAccepted([]);
  for (const { attempt, from } of queue)
    for (let at = from; at < attempt.answers.length; at += 1) {
      const candidates = attempt.candidates[at] ?? 0;
      for (let answer = 0, rejections = 0; answer < candidates; answer += 1) {
        const isTried = candidates < bytes.length || rejections < rejectionsMax || Number.isInteger(Math.log2(answer));
        if (isTried && answer !== attempt.answers[at])
          rejections = isAccepted([...attempt.answers.slice(0, at), answer]) ? 0 : rejections + 1;
      }
    }
}

/** What distinguishes a value from others: its fields and fixed words, each with the kinds that contain it. */
export function featuresOf(value: unknown, path = ''): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => featuresOf(item, `${path}[]`));
  if (value instanceof Uint8Array || typeof value === 'number') return [path];
  if (typeof value !== 'object' || value === null)
    return [typeof value === 'string' && /^(?:text\d+|[\da-f]*)$/.test(value) ? path : `${path}=${value}`];
  const here = 'kind' in value ? `${path}(${value.kind})` : path;
  const fields = Object.entries(value).filter(([name, field]) => name !== 'kind' && field !== undefined);
  return [here, ...fields.flatMap(([name, field]) => featuresOf(field, `${here}.${name}`))];
}

/** Follows `start` with the first answers that the decoder accepts. */
function complete<Value>(decode: (bytes: Uint8Array) => Value, start: Answers): Attempt<Value> {
  const first = answerReads(decode, start);
  if (first.form !== undefined) return first;
  // A decoder rejects a value when it has read it, or a few fields later.
  for (let at = first.answers.length - 1; at >= Math.max(start.length, first.answers.length - 3); at -= 1)
    for (let answer = 1; answer < Math.min(4, first.candidates[at] ?? 0); answer += 1) {
      const answers = [...first.answers.slice(0, at), answer];
      const next = answerReads(decode, answers);
      if (next.form !== undefined) return next;
      if (next.answers.length > first.answers.length) return complete(decode, answers);
    }
  return first;
}

function answerReads<Value>(decode: (bytes: Uint8Array) => Value, start: Answers): Attempt<Value> {
  const [answers, candidates, writer]: [number[], number[], ByteWriter] = [[], [], new ByteWriter()];
  const pick = <Item>(items: readonly Item[], write: (item: Item) => unknown): Item => {
    const answer = start[answers.length] ?? 0;
    answers.push(answer);
    candidates.push(items.length);
    write(items[answer] as Item);
    return items[answer] as Item;
  };
  // Each field gets another value, so that a reordering shows.
  const serial = (): number => answers.length + 2;
  const hex = (length: number): string => (serial() % 256).toString(16).padStart(2, '0').repeat(length);
  const raw = (length: number) => pick([new Uint8Array(length).fill(serial())], (item) => writer.raw(item));
  const reads: Partial<ByteReader> = {
    u8: () => pick(bytes, (item) => writer.u8(item)),
    u16: () => pick([3], (item) => writer.u16(item)),
    u32: () => pick([serial()], (item) => writer.u32(item)),
    u64: () => pick([serial()], (item) => writer.u64(item)),
    varint: () => pick([serial(), 0, 1], (item) => writer.varint(item)),
    count: () => pick([1], (item) => writer.varint(item)),
    hex: (length) => pick([hex(length)], (item) => writer.hex(item)),
    text: () => pick([`text${serial()}`, hex(32), hex(16), configNames[0] ?? '', ''], (item) => writer.text(item)),
    raw,
    end: () => undefined,
    get remaining() {
      return pick([0, 1000], () => undefined);
    },
  };
  const [real, traceLimit] = [Object.getOwnPropertyDescriptors(ByteReader.prototype), Error.stackTraceLimit];
  Error.stackTraceLimit = 0;
  try {
    try {
      Object.defineProperties(ByteReader.prototype, Object.getOwnPropertyDescriptors(reads));
      decode(new Uint8Array(0));
    } finally {
      Object.defineProperties(ByteReader.prototype, real);
    }
    const written = writer.finish();
    return { answers, candidates, form: { bytes: written, value: decode(written) } };
  } catch {
    return { answers, candidates };
  } finally {
    Error.stackTraceLimit = traceLimit;
  }
}
