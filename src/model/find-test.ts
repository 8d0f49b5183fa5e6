// The tests of `find`, as they travel from the shell to a tracker: a tree of tests, and what one node is to it.

import { foldAccents } from '../base/fold-accents.ts';
import { matchesTokens, toNameTokens } from '../base/name-pattern.ts';
import type { NodeInfo, NodeKind } from './node-info.ts';

export type FindTest =
  | { readonly kind: 'and' | 'or'; readonly tests: readonly FindTest[] }
  | { readonly kind: 'not'; readonly test: FindTest }
  /** Trackers of earlier releases ignore `accents`. */
  | { readonly kind: 'name' | 'path'; readonly pattern: string; readonly letters: 'exact' | 'any-case'; readonly accents?: 'ignored' }
  | { readonly kind: 'type'; readonly kinds: readonly NodeKind[] }
  | { readonly kind: 'size'; readonly compare: Compare; readonly units: number; readonly unitBytes: number }
  /** Age at `nowMs`, which is the clock of whoever asks. */
  | { readonly kind: 'age'; readonly compare: Compare; readonly units: number; readonly unitMs: number; readonly nowMs: number }
  | { readonly kind: 'links'; readonly compare: Compare; readonly units: number }
  | { readonly kind: 'newer'; readonly mtimeMs: number }
  | { readonly kind: 'empty' }
  | { readonly kind: 'always' };

export type Compare = 'more' | 'less' | 'exactly';

export interface FindSubject {
  readonly path: string;
  readonly name: string;
  readonly kind: NodeKind;
  /** Absent before anybody has read it. */
  readonly node?: NodeInfo;
}

/** Undefined: that depends on the node. */
type Match = (subject: FindSubject) => boolean | undefined;

/** The test as a function, so that patterns are read once for many nodes, and most nodes need not be read at all. */
export function compileFind(test: FindTest): Match {
  switch (test.kind) {
    case 'always': return () => true;
    case 'and': {
      const tests = test.tests.map(compileFind);
      return (subject) => joined(tests, subject, false);
    }
    case 'or': {
      const tests = test.tests.map(compileFind);
      return (subject) => joined(tests, subject, true);
    }
    case 'not': {
      const inner = compileFind(test.test);
      return (subject) => {
        const found = inner(subject);
        return found === undefined ? undefined : !found;
      };
    }
    case 'name':
    case 'path': {
      const { kind, letters, accents } = test;
      const fold = accents === 'ignored' ? foldAccents : (text: string): string => (letters === 'exact' ? text : text.toLowerCase());
      const tokens = toNameTokens(fold(test.pattern));
      return (subject) => matchesTokens(tokens, fold(subject[kind]));
    }
    case 'type': return ({ kind }) => test.kinds.includes(kind);
    // GNU rounds a size up to whole units before it compares.
    case 'size': return ({ node }) => node && compares(test.compare, Math.ceil(node.bytes / test.unitBytes), test.units);
    case 'age': return ({ node }) => node && compares(test.compare, Math.floor((test.nowMs - node.mtimeMs) / test.unitMs), test.units);
    case 'links': return ({ node }) => node && compares(test.compare, node.links, test.units);
    case 'newer': return ({ node }) => node && node.mtimeMs > test.mtimeMs;
    case 'empty': return ({ node }) => node && (node.kind === 'directory' ? node.children === 0 : node.kind === 'file' && node.bytes === 0);
  }
}

/** `decisive` of one test is the answer, whatever the others say. */
function joined(tests: readonly Match[], subject: FindSubject, decisive: boolean): boolean | undefined {
  let isOpen = false;
  for (const test of tests) {
    const found = test(subject);
    if (found === decisive) return decisive;
    isOpen ||= found === undefined;
  }
  return isOpen ? undefined : !decisive;
}

function compares(compare: Compare, value: number, units: number): boolean {
  return compare === 'more' ? value > units : compare === 'less' ? value < units : value === units;
}
