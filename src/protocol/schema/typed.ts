// What ties the schemas of messages to types. A message that only travels has the type that its schema says; a type of `model/` that travels is
// written there, and the compiler refuses a schema that lacks one of its fields or adds one.

import * as v from 'valibot';

export type Schema = v.GenericSchema;

/** The type of a message. Nobody changes one that was sent or received. */
export type TypeOf<Of extends Schema> = Frozen<v.InferOutput<Of>>;

type Frozen<Value> = unknown extends Value
  ? Value
  : Value extends string | number | boolean
    ? Value
    : Value extends readonly (infer Item)[]
      ? readonly Frozen<Item>[]
      : { readonly [Key in keyof Value]: Frozen<Value[Key]> };

/** One schema a field; `exactOptional` for those that may be absent, and for no others. */
type FieldsOf<Model> = {
  readonly [Key in keyof Model]-?: Record<never, never> extends Pick<Model, Key>
    ? v.ExactOptionalSchema<v.GenericSchema<unknown, Exclude<Model[Key], undefined>>, undefined>
    : v.GenericSchema<unknown, Model[Key]> & { readonly wrapped?: never };
};

/** The schema of an object of `model/`. */
export function objectOf<Model extends object>(fields: FieldsOf<Model>): v.GenericSchema<Model> {
  return v.object(fields as unknown as v.ObjectEntries) as unknown as v.GenericSchema<Model>;
}

/** For each kind its other fields. */
export type KindsOf<Model extends { readonly kind: string }> = {
  readonly [Kind in Model['kind']]: FieldsOf<Omit<Extract<Model, { readonly kind: Kind }>, 'kind'>>;
};

/** The schema of a union of `model/` whose members are told apart by `kind`. */
export function kindsOf<Model extends { readonly kind: string }>(kinds: KindsOf<Model>): v.GenericSchema<Model> {
  const options = Object.entries<object>(kinds).map(([kind, fields]) => v.object({ kind: v.literal(kind), ...fields }));
  const any = v.variant('kind', options);
  // A variant would try one option after the other, and word an error message for each.
  const byKind = new Map<unknown, Schema>(Object.keys(kinds).map((kind, at) => [kind, options[at] as Schema]));
  const choose = (input: unknown): Schema => byKind.get((input as Partial<Model> | null | undefined)?.kind) ?? any;
  return v.lazy(choose) as unknown as v.GenericSchema<Model>;
}

/** The same schema for values that mean more than it can tell: the number of a seeder, the name of a node. */
export function meaning<Value>(schema: v.GenericSchema): v.GenericSchema<Value> {
  return schema as unknown as v.GenericSchema<Value>;
}
