// Validates a response against its schema. Valibot copies what it parses, which takes five times as long for a large
// directory. Here a schema is compiled into a predicate once, and the response is used unchanged, including fields that
// only newer nodes know.

import { unreachable } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { parseJson } from '../problem.ts';
import type { Answer } from '../send.ts';
import type { Schema, TypeOf } from './typed.ts';

type Predicate = (value: unknown) => boolean;

/** The supported subset of schemas, and of the steps that a pipe adds to them. */
type SupportedSchema = { readonly pipe?: readonly [SupportedSchema, ...Step[]] } & (
  | { readonly type: 'string' | 'number' | 'boolean' | 'unknown' }
  | { readonly type: 'literal'; readonly literal: unknown }
  | { readonly type: 'picklist'; readonly options: readonly unknown[] }
  | { readonly type: 'tuple'; readonly items: readonly SupportedSchema[] }
  | { readonly type: 'exact_optional' | 'optional'; readonly wrapped: SupportedSchema }
  | { readonly type: 'array'; readonly item: SupportedSchema }
  | { readonly type: 'object' | 'loose_object'; readonly entries: Readonly<Record<string, SupportedSchema>> }
  | { readonly type: 'lazy'; readonly getter: (input: undefined) => SupportedSchema }
  | { readonly type: 'variant'; readonly options: readonly SupportedSchema[] }
);
type Step =
  | { readonly type: 'safe_integer' | 'finite' | 'check'; readonly requirement: Predicate }
  | { readonly type: 'min_value' | 'max_value' | 'min_length' | 'max_length'; readonly requirement: number }
  | { readonly type: 'regex'; readonly requirement: RegExp };

const predicates = new WeakMap<Schema, Predicate>();

/** Parses a response body. Throws `bad-answer`, naming the node, if it does not match the schema. */
export function mustParse<Of extends Schema>(response: Answer, schema: Of, from: string): TypeOf<Of> {
  const value = parseJson(response);
  if (!matchesSchema(value, schema)) throw new OffshoreError('bad-answer', { node: from, status: response.status });
  return value;
}

export function matchesSchema<Of extends Schema>(value: unknown, schema: Of): value is TypeOf<Of> {
  let test = predicates.get(schema);
  if (test === undefined) {
    test = compile(schema as unknown as SupportedSchema);
    predicates.set(schema, test);
  }
  return test(value);
}

function compile(schema: SupportedSchema): Predicate {
  const first = compileType(schema);
  const steps = stepsOf(schema);
  const isPlainInteger = steps[0]?.type === 'safe_integer' && steps.slice(1).every(({ type }) => type === 'min_value');
  if (isPlainInteger) return compileInteger(steps);
  const [one, ...more] = steps.map(compileStep);
  if (one === undefined) return first;
  if (more.length === 0) return (value) => first(value) && one(value);
  return (value) => first(value) && one(value) && more.every((test) => test(value));
}

/** The checks that a pipe adds to the type. Its first element may itself be a pipe. */
function stepsOf({ pipe }: SupportedSchema): readonly Step[] {
  if (pipe === undefined) return [];
  const [first, ...steps] = pipe;
  return [...stepsOf(first), ...steps];
}

/** Most fields are integers, so their whole pipe is compiled into one test. */
function compileInteger(steps: readonly Step[]): Predicate {
  const minimum = Math.max(
    ...steps.map((step) => (step.type === 'min_value' ? step.requirement : Number.MIN_SAFE_INTEGER)),
  );
  return (value) => Number.isSafeInteger(value) && (value as number) >= minimum;
}

function compileStep(step: Step): Predicate {
  switch (step.type) {
    case 'safe_integer':
    case 'finite':
    case 'check':
      return step.requirement;
    case 'min_value':
      return (value) => (value as number) >= step.requirement;
    case 'max_value':
      return (value) => (value as number) <= step.requirement;
    case 'regex':
      return (value) => step.requirement.test(value as string);
    case 'max_length':
      return (value) => (value as readonly unknown[]).length <= step.requirement;
    case 'min_length':
      return (value) => (value as readonly unknown[]).length >= step.requirement;
    default:
      return unreachable(step);
  }
}

function compileType(schema: SupportedSchema): Predicate {
  switch (schema.type) {
    case 'unknown':
      return () => true;
    case 'string':
    case 'number':
    case 'boolean': {
      const { type } = schema;
      return (value) => typeof value === type;
    }
    case 'literal': {
      const { literal } = schema;
      return (value) => value === literal;
    }
    case 'picklist': {
      const { options } = schema;
      return (value) => options.includes(value);
    }
    case 'tuple': {
      const tests = schema.items.map(compile);
      return (value) => Array.isArray(value) && tests.every((test, at) => test(value[at]));
    }
    case 'optional':
    case 'exact_optional': {
      const test = compile(schema.wrapped);
      return (value) => value === undefined || test(value);
    }
    case 'array': {
      const test = compile(schema.item);
      return (value) => Array.isArray(value) && value.every(test);
    }
    case 'object':
    case 'loose_object':
      return compileFields(Object.entries(schema.entries).map(([name, field]) => [name, compile(field)]));
    case 'lazy':
      return compile(schema.getter(undefined));
    case 'variant': {
      const options = schema.options.map(compile);
      return (value) => options.some((test) => test(value));
    }
    default:
      return unreachable(schema);
  }
}

/** Visits the fields that the value has, because V8 is slow to look up an absent field by a computed name. */
function compileFields(fields: readonly (readonly [name: string, test: Predicate])[]): Predicate {
  const byName = new Map(fields.map(([name, test]) => [name, { test, isRequired: !test(undefined) }]));
  const required = [...byName.values()].filter(({ isRequired }) => isRequired).length;
  return (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
    const record = value as Readonly<Record<string, unknown>>;
    let missing = required;
    for (const name in record) {
      const field = byName.get(name);
      if (field === undefined) continue;
      if (!field.test(record[name])) return false;
      if (field.isRequired) missing -= 1;
    }
    return missing === 0;
  };
}
