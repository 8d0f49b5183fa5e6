// Ties message schemas to types. A type that exists only on the wire is inferred from its schema. A type from `model/`
// is declared there, and the compiler rejects a schema that lacks one of its fields or adds one.

import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';

export type Schema = v.GenericSchema;

/** The type of a message. Messages are immutable. */
export type TypeOf<Of extends Schema> = DeepReadonly<v.InferOutput<Of>>;

type DeepReadonly<Value> = unknown extends Value
  ? Value
  : Value extends string | number | boolean
    ? Value
    : Value extends readonly [string, string]
      ? readonly [string, string]
      : Value extends readonly (infer Item)[]
        ? readonly DeepReadonly<Item>[]
        : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** One schema per field, with `exactOptional` for exactly the optional fields. */
type FieldsOf<Model> = {
  readonly [Key in keyof Model]-?: Record<never, never> extends Pick<Model, Key>
    ? v.ExactOptionalSchema<v.GenericSchema<unknown, Exclude<Model[Key], undefined>>, undefined>
    : v.GenericSchema<unknown, Model[Key]> & { readonly wrapped?: never };
};

/** The schema of an object of `model/`. */
export function objectOf<Model extends object>(fields: FieldsOf<Model>): v.GenericSchema<Model> {
  return v.object(fields as unknown as v.ObjectEntries) as unknown as v.GenericSchema<Model>;
}

/** The fields of each kind, other than `kind`. */
export type KindsOf<Model extends { readonly kind: string }> = {
  readonly [Kind in Model['kind']]: FieldsOf<Omit<Extract<Model, { readonly kind: Kind }>, 'kind'>>;
};

/** The schema of a union of `model/` that is discriminated by `kind`. */
export function kindsOf<Model extends { readonly kind: string }>(kinds: KindsOf<Model>): v.GenericSchema<Model> {
  const options = Object.entries<object>(kinds).map(([kind, fields]) => v.object({ kind: v.literal(kind), ...fields }));
  const any = v.variant('kind', options);
  // A variant would try each option in turn, and format an error message for each.
  const byKind = new Map<unknown, Schema>(Object.keys(kinds).map((kind, at) => [kind, options[at] as Schema]));
  const choose = (input: unknown): Schema => byKind.get((input as Partial<Model> | null | undefined)?.kind) ?? any;
  return v.lazy(choose) as unknown as v.GenericSchema<Model>;
}

/** Casts a schema to a more specific type than it validates, such as a seeder id or a node name. */
export function typedAs<Value>(schema: v.GenericSchema): v.GenericSchema<Value> {
  return schema as unknown as v.GenericSchema<Value>;
}

/** Validates a user's input before any request is made. Throws `bad-option`. */
export function mustBeValid<Value>(schema: v.GenericSchema<Value>, value: Value): Value {
  const [issue] = v.safeParse(schema, value, { abortEarly: true }).issues ?? [];
  if (issue === undefined) return value;
  const field = String(issue.path?.at(-1)?.key ?? 'value').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  throw new OffshoreError('bad-option', {}, { message: `The ${field === 'url' ? 'address' : field} ${issue.message}` });
}
