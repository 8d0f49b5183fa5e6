// The `If` header (RFC 4918, 10.4). Its two roles are handled separately: it is a precondition, and it submits lock
// tokens.

export interface IfCondition {
  readonly isNegated: boolean;
  readonly kind: 'token' | 'tag';
  readonly value: string;
}

/**
 * All conditions of a list must hold; one true list makes the header true. `resource` is undefined for the request's
 * own resource.
 */
export interface ConditionList {
  readonly resource: string | undefined;
  readonly conditions: readonly IfCondition[];
}

/** Undefined for a malformed header. */
export function parseIf(header: string): readonly ConditionList[] | undefined {
  const lists: ConditionList[] = [];
  let [resource, open, isNegated, end]: [string | undefined, IfCondition[] | undefined, boolean, number] = [
    undefined,
    undefined,
    false,
    0,
  ];
  for (const match of header.matchAll(/[\s,]*(?:<([^>]*)>|\[([^\]]*)\]|(\(|\)|not))/giy)) {
    const [whole, codedUrl, tag, operator] = match;
    end += whole.length;
    if (open === undefined) {
      if (operator === '(') open = [];
      else if (codedUrl === undefined) return undefined;
      else resource = codedUrl;
    } else if (operator === ')' && open.length > 0) {
      lists.push({ resource, conditions: open });
      open = undefined;
    } else if (operator === undefined)
      open.push({ isNegated, kind: codedUrl === undefined ? 'tag' : 'token', value: codedUrl ?? tag ?? '' });
    else if (operator.length === 1) return undefined;
    isNegated = operator?.length === 3;
  }
  return open === undefined && lists.length > 0 && header.slice(end).trim() === '' ? lists : undefined;
}

/** Formats 32 hex digits as the token URI that clients receive. */
export function tokenUri(token: string): string {
  return `urn:uuid:${token.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}`;
}

/** All lock tokens of our format in a header. */
export function parseLockTokens(header: string | undefined): readonly string[] {
  return [...(header ?? '').matchAll(/urn:uuid:([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?![\w-])/g)].map(
    ([, uuid = '']) => uuid.replaceAll('-', ''),
  );
}
