// Parses a bucket policy into statements, and tests a statement against a request. Unsupported syntax is rejected with
// an error that names it. `apply` enforces Deny statements from format level 5 on, so accepting more syntax, or
// changing a match, requires a new level.

import { limits } from '../../base/limits.ts';
import { userNamePattern } from '../access.ts';
import { type Action, allActions, grantableActions, impliedDenials, isBucketAction } from './actions.ts';
import { type Condition, parseConditions, type RequestContext } from './conditions.ts';
import { elementOf, fieldsOf, PolicyError, statementsOf, stringsOf } from './syntax.ts';
import { checkPattern, matches, matchesAllBelow, matchesSomeBelow, withUserName } from './wildcards.ts';

/** The format level from which a policy may contain a Deny. */
export const denyLevel = 5;

export type Effect = 'Allow' | 'Deny';

export interface Statement {
  readonly effect: Effect;
  /** User names, or `*`. */
  readonly users: readonly string[];
  /** NotPrincipal: the statement applies to all other users. */
  readonly exceptUsers: boolean;
  readonly actions: ReadonlySet<Action>;
  /** The bucket part of each resource, as a pattern. */
  readonly buckets: readonly string[];
  readonly onBucket: boolean;
  readonly keyPatterns: readonly string[];
  /** NotResource: the statement applies to all other keys. */
  readonly exceptKeys: boolean;
  readonly conditions: readonly Condition[];
}

export interface PolicyRequest {
  readonly action: Action;
  readonly key: string;
  /** The request covers any key that begins with `key`. */
  readonly isPrefix?: true;
  readonly context: RequestContext;
}

/** Throws `PolicyError`. */
export function parsePolicy(text: string): readonly Statement[] {
  if (text.length > limits.s3PolicyCharactersMax)
    throw new PolicyError(`A policy cannot be longer than ${limits.s3PolicyCharactersMax} characters`);
  return statementsOf(parseJson(text)).map(parseStatement);
}

const parsed = new Map<string, readonly Statement[]>();

/** Cached. A stored text that does not parse was not written by S3, and has no statements. */
export function storedStatements(text: string | undefined): readonly Statement[] {
  if (text === undefined) return [];
  let statements = parsed.get(text);
  if (statements !== undefined) return statements;
  try {
    statements = parsePolicy(text);
  } catch (error) {
    if (!(error instanceof PolicyError)) throw error;
    statements = [];
  }
  if (parsed.size >= limits.s3PoliciesCachedMax) parsed.clear();
  parsed.set(text, statements);
  return statements;
}

export function isDeny({ effect }: Statement): boolean {
  return effect === 'Deny';
}

export function applies(statement: Statement, request: PolicyRequest): boolean {
  const { users, exceptUsers, actions, onBucket, conditions } = statement;
  const { action, context } = request;
  return (
    actions.has(action) &&
    users.some((each) => each === '*' || each === context['aws:username']) !== exceptUsers &&
    (isBucketAction(action) ? onBucket : coversKey(statement, request)) &&
    conditions.every((holds) => holds(context) ?? !isDeny(statement))
  );
}

function coversKey({ keyPatterns, exceptKeys }: Statement, { key, isPrefix, context }: PolicyRequest): boolean {
  const test = isPrefix === undefined ? matches : exceptKeys ? matchesAllBelow : matchesSomeBelow;
  return (
    withUserName(keyPatterns, context['aws:username'] ?? undefined).some((pattern) => test(pattern, key)) !== exceptKeys
  );
}

const elements = ['Principal', 'Action', 'Resource'].flatMap((name) => [name, `Not${name}`]);

function parseStatement(value: unknown): Statement {
  const fields = fieldsOf(value, 'a statement', ['Sid', 'Effect', ...elements, 'Condition']);
  const { Effect: effect, Condition = {} } = fields;
  if (effect !== 'Allow' && effect !== 'Deny') throw new PolicyError('Effect must be Allow or Deny');
  const [principal, exceptUsers] = elementOf(fields, 'Principal');
  if (exceptUsers && effect === 'Allow') throw new PolicyError('NotPrincipal can only be used with Deny');
  const [action, exceptActions] = elementOf(fields, 'Action');
  const possible = effect === 'Allow' ? grantableActions : allActions;
  const named = stringsOf(action, 'Action').flatMap((each) => actionsOf(each, exceptActions ? allActions : possible));
  const actions = possible.filter((each) => named.includes(each) !== exceptActions);
  const implied = effect === 'Deny' && !exceptActions ? actions.flatMap((each) => impliedDenials[each] ?? []) : [];
  const [resource, exceptKeys] = elementOf(fields, 'Resource');
  const resources = stringsOf(resource, 'Resource').map(parseResource);
  return {
    effect,
    users: principal === '*' ? ['*'] : stringsOf(fieldsOf(principal, 'Principal', ['AWS'])['AWS'], 'AWS').map(userOf),
    exceptUsers,
    actions: new Set([...actions, ...implied]),
    buckets: resources.map(({ bucket }) => bucket),
    onBucket: resources.some(({ key }) => key === undefined) !== exceptKeys,
    keyPatterns: resources.flatMap(({ bucket, key }) => key ?? (bucket.endsWith('*') ? '*' : [])),
    exceptKeys,
    conditions: parseConditions(Condition),
  };
}

function userOf(principal: string): string {
  const name = principal.replace(/^arn:aws:iam::[^:]*:(?:user\/)?/, '');
  // `arn:aws:iam::ACCOUNT:root` names an account, not the user root.
  if (name !== '*' && (!userNamePattern.test(name) || principal.endsWith(':root')))
    throw new PolicyError(`The principal ${principal} must be "*" or arn:aws:iam:::user/NAME`);
  return name;
}

function actionsOf(pattern: string, possible: readonly Action[]): readonly Action[] {
  checkPattern(pattern);
  const isNamed = (action: Action): boolean => matches(pattern.toLowerCase(), `s3:${action.toLowerCase()}`);
  const found = possible.filter(isNamed);
  if (found.length > 0) return found;
  throw new PolicyError(
    allActions.some(isNamed)
      ? `The action ${pattern} can be denied, but not allowed: it is reserved for the bucket's owner`
      : `The action ${pattern} is not supported`,
  );
}

function parseResource(resource: string): { readonly bucket: string; readonly key: string | undefined } {
  const [, bucket, key] =
    /^arn:aws:s3:::([^/]+)(?:\/(.*))?$/s.exec(resource === '*' ? 'arn:aws:s3:::*' : resource) ?? [];
  if (bucket === undefined) throw new PolicyError(`The resource ${resource} must begin with arn:aws:s3:::BUCKET`);
  for (const pattern of [bucket, key ?? '']) checkPattern(pattern);
  return { bucket, key };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new PolicyError('The policy is not valid JSON');
  }
}
