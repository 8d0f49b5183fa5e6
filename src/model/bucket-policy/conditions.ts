// The Condition element of a policy statement. Unknown operators and keys are rejected with an error that names them:
// ignoring one would widen an Allow.

import { isInRange, parseRange } from './address-range.ts';
import { fieldsOf, PolicyError, stringsOf } from './syntax.ts';
import { checkPattern, checkVariables, matches, withUserName } from './wildcards.ts';

export const conditionKeys = [
  'aws:Referer',
  'aws:SecureTransport',
  'aws:SourceIp',
  'aws:UserAgent',
  'aws:username',
  's3:delimiter',
  's3:max-keys',
  's3:prefix',
  's3:VersionId',
  's3:x-amz-acl',
  's3:x-amz-copy-source',
  's3:x-amz-metadata-directive',
  's3:x-amz-server-side-encryption',
  's3:x-amz-storage-class',
] as const;

/** The values that one request has for the condition keys. `null`: the key was evaluated by an earlier request. */
export type RequestContext = Readonly<Partial<Record<(typeof conditionKeys)[number], string | undefined | null>>>;

/** Undefined for a key that is `null`. */
export type Condition = (context: RequestContext) => boolean | undefined;

/** Validates a value of the policy, and returns the test for the request's value. */
type Operator = (expected: string) => (actual: string, user: string | undefined) => boolean;

const textual =
  (check: (expected: string) => void, test: (expected: string, actual: string) => boolean): Operator =>
  (expected) => {
    check(expected);
    return (actual, user) => withUserName([expected], user).some((each) => test(each, actual));
  };

const numeric =
  (test: (actual: number, expected: number) => boolean): Operator =>
  (expected) => {
    if (!/^-?\d+(?:\.\d+)?$/.test(expected)) throw new PolicyError(`The condition value ${expected} must be a number`);
    return (actual) => test(Number(actual), Number(expected));
  };

const bool: Operator = (expected) => {
  if (!/^(?:true|false)$/i.test(expected))
    throw new PolicyError(`The condition value ${expected} must be true or false`);
  return (actual) => actual === expected.toLowerCase();
};

const operators = new Map<string, Operator>([
  ['StringEquals', textual(checkVariables, (expected, actual) => expected === actual)],
  [
    'StringEqualsIgnoreCase',
    textual(checkVariables, (expected, actual) => expected.toLowerCase() === actual.toLowerCase()),
  ],
  ['StringLike', textual(checkPattern, matches)],
  ['NumericEquals', numeric((actual, expected) => actual === expected)],
  ['NumericLessThan', numeric((actual, expected) => actual < expected)],
  ['NumericLessThanEquals', numeric((actual, expected) => actual <= expected)],
  ['NumericGreaterThan', numeric((actual, expected) => actual > expected)],
  ['NumericGreaterThanEquals', numeric((actual, expected) => actual >= expected)],
  ['Bool', bool],
  ['Null', bool],
  [
    'IpAddress',
    (expected) => {
      const range = parseRange(expected);
      if (range === undefined) throw new PolicyError(`The condition value ${expected} must be an IP address or range`);
      return (actual) => isInRange(range, actual);
    },
  ],
]);

const negations = new Map([
  ['StringNotEquals', 'StringEquals'],
  ['StringNotEqualsIgnoreCase', 'StringEqualsIgnoreCase'],
  ['StringNotLike', 'StringLike'],
  ['NumericNotEquals', 'NumericEquals'],
  ['NotIpAddress', 'IpAddress'],
]);

/** A statement applies when all of its conditions hold. */
export function parseConditions(element: unknown): readonly Condition[] {
  return Object.entries(fieldsOf(element, 'Condition')).flatMap(([operator, byKey]) =>
    Object.entries(fieldsOf(byKey, operator)).map(([key, values]) =>
      toCondition(operator, key, stringsOf(values, key)),
    ),
  );
}

function toCondition(operatorName: string, keyName: string, values: readonly string[]): Condition {
  const name = operatorName.replace(/IfExists$/, '');
  const isNegated = negations.has(name);
  const operator = operators.get(negations.get(name) ?? name);
  if (operator === undefined || operatorName === 'NullIfExists')
    throw new PolicyError(`The condition operator ${operatorName} is not supported`);
  const key = conditionKeys.find((each) => each.toLowerCase() === keyName.toLowerCase());
  if (key === undefined)
    throw new PolicyError(`The condition key ${keyName} is not supported. Supported keys: ${conditionKeys.join(', ')}`);
  const tests = values.map(operator);
  return (context) => {
    if (context[key] === null) return undefined;
    const actual = name === 'Null' ? String(context[key] === undefined) : context[key];
    if (actual === undefined) return isNegated || name !== operatorName;
    return tests.some((test) => test(actual, context['aws:username'] ?? undefined)) !== isNegated;
  };
}
