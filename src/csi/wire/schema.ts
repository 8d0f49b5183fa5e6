// Declares protobuf messages so that one table gives both their TypeScript types and protobufjs's codec.

import protobuf from 'protobufjs/light.js';

export interface Schema<Value> {
  readonly type: string;
  readonly rule?: 'repeated';
  /** Never set; it only carries the type. */
  readonly value?: Value;
}

type Fields = Readonly<Record<string, readonly [number, Schema<unknown>]>>;
export type ValueOf<S> = S extends Schema<infer Value> ? Value : never;
export type MessageOf<S> = NonNullable<ValueOf<S>>;

const root = new protobuf.Root();

export const text: Schema<string> = { type: 'string' };
export const flag: Schema<boolean> = { type: 'bool' };
/** Also for enums and 32-bit integers, which have the same encoding. */
export const integer: Schema<number> = { type: 'int64' };

/** An absent message is decoded as null, and any other absent field as its zero value. */
export function message<F extends Fields>(
  fields: F,
): Schema<{ readonly [Name in keyof F]: ValueOf<F[Name][1]> } | null> {
  const declared = new protobuf.Type(`Message${root.nestedArray.length}`);
  for (const [name, [id, { type, rule }]] of Object.entries(fields))
    declared.add(new protobuf.Field(name, id, type, rule));
  root.add(declared);
  return { type: declared.name };
}

export function repeated<Value>({ type }: Schema<Value>): Schema<readonly NonNullable<Value>[]> {
  return { type, rule: 'repeated' };
}

export function encode({ type }: Schema<unknown>, value: object): Buffer {
  return Buffer.from(root.lookupType(type).encode(value).finish());
}

export function decode({ type }: Schema<unknown>, bytes: Uint8Array): object {
  const declared = root.lookupType(type);
  return declared.toObject(declared.decode(bytes), { longs: Number, defaults: true });
}
