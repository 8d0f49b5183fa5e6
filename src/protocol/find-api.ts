// The search for names in a tree: `GET /v1/find`. The question travels as JSON in the query, so that any tracker can answer it like other reads.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import type { FindTest } from '../model/find-test.ts';
import { nodeInfo, nodeKind } from './schema/node-info.ts';
import { queryIndex, queryPath } from './schema/query.ts';
import type { TypeOf } from './schema/typed.ts';
import { logIndex, whole } from './schema/values.ts';

const compare = v.picklist(['more', 'less', 'exactly']);
const letters = v.picklist(['exact', 'any-case']);
const positive = v.pipe(whole, v.minValue(1));
const findTest: v.GenericSchema<FindTest> = v.lazy(() => v.variant('kind', [
  v.object({ kind: v.picklist(['and', 'or']), tests: v.array(findTest) }),
  v.object({ kind: v.literal('not'), test: findTest }),
  v.object({ kind: v.picklist(['name', 'path']), pattern: v.string(), letters, accents: v.exactOptional(v.literal('ignored')) }),
  v.object({ kind: v.literal('type'), kinds: v.array(nodeKind) }),
  v.object({ kind: v.literal('size'), compare, units: whole, unitBytes: positive }),
  v.object({ kind: v.literal('age'), compare, units: whole, unitMs: positive, nowMs: v.number() }),
  v.object({ kind: v.literal('links'), compare, units: whole }),
  v.object({ kind: v.literal('newer'), mtimeMs: v.number() }),
  v.object({ kind: v.picklist(['empty', 'always']) }),
]));

export const findQuestion = v.object({
  test: findTest,
  /** What stands before the names found when `path` tests look at them: the top as the user typed it. */
  shownAs: v.string(),
  /** 0 is the top itself; absent: without a bound. */
  minDepth: v.exactOptional(whole),
  maxDepth: v.exactOptional(whole),
});
export type FindQuestion = TypeOf<typeof findQuestion>;

export const findQuery = v.object({
  path: queryPath,
  after: v.optional(queryPath),
  at: v.optional(queryIndex),
  question: v.pipe(v.string(), v.maxLength(limits.findQuestionBytesMax), v.parseJson(), findQuestion),
});

const foundNode = v.object({
  /** Path below the top; '' for the top itself. */
  below: v.string(),
  node: nodeInfo,
});
export type FoundNode = TypeOf<typeof foundNode>;

export const findAnswer = v.object({
  index: logIndex,
  /** Parents before children, in the order of names. */
  matches: v.array(foundNode),
  /** Where to go on, to pass as `after`; absent at the end. There may be no match in between. */
  next: v.exactOptional(v.string()),
});
export type FindAnswer = TypeOf<typeof findAnswer>;

/** The path of something found, as it is shown and as `path` tests see it. */
export function shownPath(shownAs: string, below: string): string {
  if (below === '') return shownAs;
  return shownAs.endsWith('/') ? `${shownAs}${below}` : `${shownAs}/${below}`;
}
