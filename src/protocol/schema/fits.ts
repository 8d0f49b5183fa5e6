// Validates a response against its schema. Valibot copies what it parses, which takes five times as long for a large
// directory. Here a schema is compiled into a predicate once, and the response is used unchanged, including fields that
// only newer nodes know.

import { assert, unreachable } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { parseJson } from '../problem.ts';
import type { Answer } from '../send.ts';
import type { Schema, TypeOf } from './typed.ts';

type Test = (value: unknown) => boolean;

/** The supported subset of schemas, and of the steps that a pipe adds to them. */
type Known = { readonly pipe?: readonly [Known, ...Step[]] } & (
  | { readonly type: 'string' | 'number' | 'boolean' | 'unknown' }
  | { readonly type: 'literal'; readonly literal: unknown }
  | { readonly type: 'picklist'; readonly options: readonly unknown[] }
  | { readonly type: 'exact_optional'; readonly wrapped: Known }
  | { readonly type: 'array'; readonly item: Known }
  | { readonly type: 'object' | 'loose_object'; readonly entries: Readonly<Record<string, Known>> }
  | { readonly type: 'lazy'; readonly getter: (input: undefined) => Known }
  | { readonly type: 'variant'; readonly options: readonly Known[] }
);
type Step =
  | { readonly type: 'safe_integer' | 'finite' | 'check'; readonly requirement: Test }
  | { readonly type: 'min_value' | 'min_length'; readonly requirement: number };

const tests = new WeakMap<Schema, Test>();

/** Parses a response body. Throws `bad-answer`, naming the node, if it does not match the schema. */
export function mustParse<Of extends Schema>(answer: Answer, schema: Of, from: string): TypeOf<Of> {
  const value = parseJson(answer);
  if (!fits(value, schema)) throw new OffshoreError('bad-answer', { node: from, status: answer.status });
  return value;
}

export function fits<Of extends Schema>(value: unknown, schema: Of): value is TypeOf<Of> {
  let test = tests.get(schema);
  if (test === undefined) {
    test = toTest(schema as unknown as Known);
    tests.set(schema, test);
  }
  return test(value);
}

function toTest(schema: Known): Test {
  const first = toFirstTest(schema);
  const steps = stepsOf(schema);
  if (schema.type === 'number' && steps.some(({ type }) => type === 'safe_integer')) return toWholeTest(steps);
  const [one, ...more] = steps.map(toStepTest);
  if (one === undefined) return first;
  if (more.length === 0) return (value) => first(value) && one(value);
  return (value) => first(value) && one(value) && more.every((test) => test(value));
}

/** The checks that a pipe adds to the type. Its first element may itself be a pipe. */
function stepsOf({ pipe }: Known): readonly Step[] {
  if (pipe === undefined) return [];
  const [first, ...steps] = pipe;
  return [...stepsOf(first), ...steps];
}

/** Most fields are integers, so their whole pipe is compiled into one test. */
function toWholeTest(steps: readonly Step[]): Test {
  const least = Math.max(
    ...steps.map((step) => (step.type === 'min_value' ? step.requirement : Number.MIN_SAFE_INTEGER)),
  );
  assert(
    steps.every(({ type }) => type === 'safe_integer' || type === 'min_value'),
    'integers in response schemas may only have a minimum',
  );
  return (value) => Number.isSafeInteger(value) && (value as number) >= least;
}

function toStepTest(step: Step): Test {
  switch (step.type) {
    case 'safe_integer':
    case 'finite':
    case 'check':
      return step.requirement;
    case 'min_value':
      return (value) => (value as number) >= step.requirement;
    case 'min_length':
      return (value) => (value as readonly unknown[]).length >= step.requirement;
    default:
      return unreachable(step);
  }
}

function toFirstTest(schema: Known): Test {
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
    case 'exact_optional': {
      const test = toTest(schema.wrapped);
      return (value) => value === undefined || test(value);
    }
    case 'array': {
      const test = toTest(schema.item);
      return (value) => Array.isArray(value) && value.every(test);
    }
    case 'object':
    case 'loose_object':
      return toFieldsTest(Object.entries(schema.entries).map(([name, field]) => [name, toTest(field)]));
    case 'lazy':
      return toTest(schema.getter(undefined));
    case 'variant': {
      const options = schema.options.map(toTest);
      return (value) => options.some((test) => test(value));
    }
    default:
      return unreachable(schema);
  }
}

/** Visits the fields that the value has, because V8 is slow to look up an absent field by a computed name. */
function toFieldsTest(fields: readonly (readonly [name: string, test: Test])[]): Test {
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
