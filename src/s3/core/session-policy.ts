// The policy of a temporary key. It only restricts: a request must be allowed here, and then passes every check that
// the parent key would.

import { type Action, impliedDenials, versionForms } from '../../model/bucket-policy/actions.ts';
import { type Condition, parseConditions, type RequestContext } from '../../model/bucket-policy/conditions.ts';
import { elementOf, fieldsOf, PolicyError, statementsOf, stringsOf } from '../../model/bucket-policy/syntax.ts';
import { checkPattern, matches, withUserName } from '../../model/bucket-policy/wildcards.ts';

export type SessionAction = Action | 'CreateBucket' | 'ListAllMyBuckets';

type Matcher = (text: string, user: string | undefined) => boolean;

interface SessionStatement {
  readonly isDeny: boolean;
  readonly matchesAction: Matcher;
  readonly matchesResource: Matcher;
  readonly conditions: readonly Condition[];
}

export type SessionPolicy = readonly SessionStatement[];

export interface SessionRequest {
  readonly action: SessionAction;
  /** `BUCKET` or `BUCKET/KEY`. */
  readonly resource: string;
  readonly context: RequestContext;
}

/** Throws `PolicyError`. */
export function parseSessionPolicy(document: unknown): SessionPolicy {
  return statementsOf(document).flatMap(parseStatement);
}

export function sessionAllows(policy: SessionPolicy, { action, resource, context }: SessionRequest): boolean {
  const user = context['aws:username'] ?? undefined;
  const versionForm = context['s3:VersionId'] === undefined ? undefined : versionForms[action as Action];
  const names = versionForm === undefined ? [action] : [action, versionForm];
  const implying = Object.entries(impliedDenials).flatMap(([name, implied]) =>
    implied.some((each) => each === action) ? [name] : [],
  );
  const applicable = policy.filter(
    ({ isDeny, matchesAction, matchesResource, conditions }) =>
      [...names, ...(isDeny ? implying : [])].some((name) => matchesAction(`s3:${name.toLowerCase()}`, user)) &&
      matchesResource(`arn:aws:s3:::${resource}`, user) &&
      conditions.every((holds) => holds(context) ?? !isDeny),
  );
  return applicable.length > 0 && !applicable.some(({ isDeny }) => isDeny);
}

const elements = ['Sid', 'Effect', 'Action', 'NotAction', 'Resource', 'NotResource', 'Condition'];

/** A statement about other services is dropped: catalogues add some for KMS, with conditions that S3 does not have. */
function parseStatement(value: unknown): readonly SessionStatement[] {
  const fields = fieldsOf(value, 'a statement', elements);
  const { Effect: effect, Action: actions, Condition = {} } = fields;
  if (effect !== 'Allow' && effect !== 'Deny') throw new PolicyError('Effect must be Allow or Deny');
  if (actions !== undefined && stringsOf(actions, 'Action').every((each) => /^(?!s3:)[\w-]+:/i.test(each))) return [];
  const matcherOf = (name: 'Action' | 'Resource'): Matcher => {
    const [listed, isNegated] = elementOf(fields, name);
    const patterns = stringsOf(listed, name).map((each) => (name === 'Action' ? each.toLowerCase() : each));
    for (const pattern of patterns) {
      checkPattern(pattern);
      if (!(name === 'Action' ? /^\*$|:/ : /^\*$|^arn:aws:/).test(pattern))
        throw new PolicyError(`${pattern} must have the form ${name === 'Action' ? 's3:NAME' : 'arn:aws:s3:::BUCKET'}`);
    }
    return (text, user) => withUserName(patterns, user).some((each) => matches(each, text)) !== isNegated;
  };
  const [matchesAction, matchesResource] = [matcherOf('Action'), matcherOf('Resource')];
  return [{ isDeny: effect === 'Deny', matchesAction, matchesResource, conditions: parseConditions(Condition) }];
}
