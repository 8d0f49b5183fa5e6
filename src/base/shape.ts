// Binary encodings that are declared once for both directions, so that encoder and decoder cannot drift apart. Fields
// are stored in declaration order, and kinds by their position: append, never reorder (docs/formats.md, "Shapes").

import { ByteReader, ByteWriter, DecodeError } from './codec.ts';

export interface Shape<Value> {
  readonly write: (writer: ByteWriter, value: Value) => unknown;
  /** Throws DecodeError. */
  readonly read: (reader: ByteReader) => Value;
}

type Fields<Model> = { readonly [Key in keyof Model]-?: Shape<Model[Key]> };

/** A non-negative integer. */
export function count<Value extends number = number>(): Shape<Value> {
  return { write: (writer, value) => writer.varint(value), read: (reader) => reader.varint() as Value };
}

export const text: Shape<string> = { write: (writer, value) => writer.text(value), read: (reader) => reader.text() };

export const blob: Shape<Uint8Array> = {
  write: (writer, value) => writer.bytes(value),
  read: (reader) => reader.bytes(),
};

/** A hex string of exactly this many bytes. */
export function hexOf(bytes: number): Shape<string> {
  return { write: (writer, value) => writer.hex(value), read: (reader) => reader.hex(bytes) };
}

export function oneOf<const Word extends string>(words: readonly Word[]): Shape<Word> {
  return {
    write: (writer, value) => writer.u8(words.indexOf(value)),
    read: (reader) => {
      const word = words[reader.u8()];
      if (word === undefined) throw new DecodeError('unknown variant');
      return word;
    },
  };
}

export function listOf<Item>(item: Shape<Item>): Shape<readonly Item[]> {
  return {
    write: (writer, items) => {
      writer.varint(items.length);
      for (const each of items) item.write(writer, each);
    },
    read: (reader) => reader.list(1, () => item.read(reader)),
  };
}

export function maybe<Value>(shape: Shape<Value>): Shape<Value | undefined> {
  return {
    write: (writer, value) => (value === undefined ? writer.u8(0) : shape.write(writer.u8(1), value)),
    read: (reader) => (reader.flag() ? shape.read(reader) : undefined),
  };
}

export function struct<Model extends object>(fields: Fields<Model>): Shape<Model> {
  const entries = Object.entries(fields) as [keyof Model, Shape<unknown>][];
  return {
    write: (writer, value) => {
      for (const [name, shape] of entries) shape.write(writer, value[name]);
    },
    read: (reader) => {
      const value: Partial<Record<keyof Model, unknown>> = {};
      for (const [name, shape] of entries) {
        const field = shape.read(reader);
        if (field !== undefined) value[name] = field;
      }
      return value as Model;
    },
  };
}

/**
 * A whole row that gained optional fields at a later format level. They are stored only if one of them is set, so that older rows keep their bytes.
 * Nothing may follow it.
 */
export function extendedStruct<Model extends object, Added extends keyof Model>(
  fields: Fields<Omit<Model, Added>>,
  added: Fields<Pick<Model, Added>>,
): Shape<Model> {
  const [head, tail] = [struct<Omit<Model, Added>>(fields), struct<Pick<Model, Added>>(added)];
  const names = Object.keys(added) as Added[];
  return {
    write: (writer, value) => {
      head.write(writer, value);
      if (names.some((name) => value[name] !== undefined)) tail.write(writer, value);
    },
    read: (reader) => {
      const value = head.read(reader);
      return (reader.remaining === 0 ? value : Object.assign(value, tail.read(reader))) as Model;
    },
  };
}

/** A union discriminated by `kind`. */
export function kinds<Model extends { readonly kind: string }>(
  members: {
    readonly [Kind in Model['kind']]: Fields<Omit<Extract<Model, { readonly kind: Kind }>, 'kind'>>;
  },
): Shape<Model> {
  const tag = oneOf(Object.keys(members));
  const shapes = new Map(Object.entries<object>(members).map(([kind, fields]) => [kind, struct<object>(fields)]));
  return {
    write: (writer, value) => {
      tag.write(writer, value.kind);
      shapes.get(value.kind)?.write(writer, value);
    },
    read: (reader) => {
      const kind = tag.read(reader);
      return { kind, ...shapes.get(kind)?.read(reader) } as Model;
    },
  };
}

export function encodeShape<Value>(shape: Shape<Value>, value: Value): Uint8Array {
  const writer = new ByteWriter();
  shape.write(writer, value);
  return writer.finish();
}

/** Throws DecodeError. */
export function decodeShape<Value>(shape: Shape<Value>, bytes: Uint8Array): Value {
  const reader = new ByteReader(bytes);
  const value = shape.read(reader);
  reader.end();
  return value;
}
