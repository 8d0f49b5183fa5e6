// The Condition element of a policy statement. Unknown operators and keys are rejected with an error that names them:
// ignoring one would widen an Allow.

import { isInRange, parseRange } from './address-range.ts';
import { fieldsOf, PolicyError, textsOf } from './syntax.ts';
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
  's3:x-amz-storage-class',
] as const;

/** The values that one request has for the condition keys. `null`: the key was evaluated by an earlier request. */
export type RequestContext = Readonly<Partial<Record<(typeof conditionKeys)[number], string | undefined | null>>>;

/** Undefined for a key that is `null`. */
export type Condition = (context: RequestContext) => boolean | undefined;

/** Validates a value of the policy, and returns the test for the request's value. */
type Operator = (wanted: string) => (given: string, user: string | undefined) => boolean;

const textual =
  (check: (wanted: string) => void, test: (wanted: string, given: string) => boolean): Operator =>
  (wanted) => {
    check(wanted);
    return (given, user) => withUserName([wanted], user).some((each) => test(each, given));
  };

const numeric =
  (test: (given: number, wanted: number) => boolean): Operator =>
  (wanted) => {
    if (!/^-?\d+(?:\.\d+)?$/.test(wanted)) throw new PolicyError(`The condition value ${wanted} must be a number`);
    return (given) => test(Number(given), Number(wanted));
  };

const bool: Operator = (wanted) => {
  if (!/^(?:true|false)$/i.test(wanted)) throw new PolicyError(`The condition value ${wanted} must be true or false`);
  return (given) => given === wanted.toLowerCase();
};

const operators = new Map<string, Operator>([
  ['StringEquals', textual(checkVariables, (wanted, given) => wanted === given)],
  ['StringEqualsIgnoreCase', textual(checkVariables, (wanted, given) => wanted.toLowerCase() === given.toLowerCase())],
  ['StringLike', textual(checkPattern, matches)],
  ['NumericEquals', numeric((given, wanted) => given === wanted)],
  ['NumericLessThan', numeric((given, wanted) => given < wanted)],
  ['NumericLessThanEquals', numeric((given, wanted) => given <= wanted)],
  ['NumericGreaterThan', numeric((given, wanted) => given > wanted)],
  ['NumericGreaterThanEquals', numeric((given, wanted) => given >= wanted)],
  ['Bool', bool],
  ['Null', bool],
  [
    'IpAddress',
    (wanted) => {
      const range = parseRange(wanted);
      if (range === undefined) throw new PolicyError(`The condition value ${wanted} must be an IP address or range`);
      return (given) => isInRange(range, given);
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
    Object.entries(fieldsOf(byKey, operator)).map(([key, values]) => toCondition(operator, key, textsOf(values, key))),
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
    const given = name === 'Null' ? String(context[key] === undefined) : context[key];
    if (given === undefined) return isNegated || name !== operatorName;
    return tests.some((test) => test(given, context['aws:username'] ?? undefined)) !== isNegated;
  };
}
