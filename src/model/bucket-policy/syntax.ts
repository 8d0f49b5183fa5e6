// JSON helpers shared by all parts of a bucket policy, and the error for an invalid policy.

export class PolicyError extends Error {}

/** Without `allowed`, any field is accepted. */
export function fieldsOf(value: unknown, what: string, allowed?: readonly string[]): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new PolicyError(`${what} must be a JSON object`);
  const unsupported = Object.keys(value).find((name) => allowed?.includes(name) === false);
  if (unsupported !== undefined) throw new PolicyError(`${unsupported} is not supported in ${what}`);
  return value as Readonly<Record<string, unknown>>;
}

/** One value or a list of values. Numbers and booleans become text. */
export function stringsOf(value: unknown, what: string): readonly string[] {
  const list: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (list.length === 0 || !list.every((each) => ['string', 'number', 'boolean'].includes(typeof each)))
    throw new PolicyError(`${what} must be a string or a list of strings`);
  return list.map(String);
}

export function statementsOf(policy: unknown): readonly unknown[] {
  const { Statement = [] } = fieldsOf(policy, 'a policy', ['Version', 'Id', 'Statement']);
  const statements: readonly unknown[] = Array.isArray(Statement) ? Statement : [Statement];
  if (statements.length === 0) throw new PolicyError('A policy must have a Statement');
  return statements;
}

/** The element `name` of a statement, or its negation, such as NotAction. */
export function elementOf(
  statement: Readonly<Record<string, unknown>>,
  name: string,
): readonly [value: unknown, isNegated: boolean] {
  const [plain, negated] = [statement[name], statement[`Not${name}`]];
  if ((plain === undefined) === (negated === undefined))
    throw new PolicyError(`A statement must have either ${name} or Not${name}`);
  return [plain ?? negated, negated !== undefined];
}
