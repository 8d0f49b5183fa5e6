// What clients are told about the namespace (G2): every answer says as of which index it is, and that must cover whatever anybody had
// applied when the question left. It holds whatever the tracker did to answer, so it also sees a tracker that does not ask for a barrier.

import { assert, mustExist } from '../../../src/base/assert.ts';
import { concatBytes } from '../../../src/base/bytes.ts';
import { decodeUtf8 } from '../../../src/base/utf8.ts';
import { routes } from '../../../src/protocol/routes.ts';
import type { Answer, Send } from '../../../src/protocol/send.ts';

export interface AnswerWatchDeps {
  /** The highest index that anybody applied. */
  readonly applied: () => number;
  readonly check: (look: () => void) => void;
  readonly heard: (path: string, answer: Answer, last: number) => void;
}

interface Told {
  readonly index: number;
  /** Of reads that share a call. */
  readonly results?: readonly { readonly value?: Told }[];
}

const linearizable: readonly string[] = [routes.node, routes.list, routes.manifest, routes.usage, routes.reads].map((route) => route.pattern);

export function watchAnswers(send: Send, { applied, check, heard }: AnswerWatchDeps): Send {
  return async (message, signal) => {
    const before = applied();
    const answer = await send(message, signal);
    const path = message.path.split('?')[0] ?? '';
    if (answer.status === 200 && linearizable.includes(path)) {
      heard(message.path, answer, applied());
      const told = JSON.parse(mustExist(decodeUtf8(concatBytes(answer.body)), 'an answer is text')) as Told;
      for (const { index } of told.results?.flatMap(({ value }) => value ?? []) ?? [told]) {
        check(() => assert(index >= before, `linearizable reads: ${message.to} answers ${path} as of ${index}, but ${before} was applied before it was asked`));
      }
    }
    return answer;
  };
}
