// One message with a deadline of its own. Tells "time was up" (`timeout`, worth another try) from "the caller stopped" (`aborted`).

import { toAbortError } from '../async/abort.ts';
import { withStallTimeout } from '../async/deadline.ts';
import type { Clock } from '../base/clock.ts';
import { fromProblemAnswer } from '../protocol/problem.ts';
import type { Answer, Message, Send } from '../protocol/send.ts';

/** The answer, whatever its status. `ms` is the longest time without a moving byte. */
export async function sendWithin(message: Message, ms: number, deps: { readonly send: Send; readonly clock: Clock }, signal: AbortSignal): Promise<Answer> {
  const deadline = withStallTimeout(signal, ms, deps.clock);
  try {
    return await deps.send(message, deadline.signal);
  } catch (error) {
    // Send says `aborted` for both; the signal knows why.
    throw deadline.signal.aborted ? toAbortError(deadline.signal) : error;
  } finally {
    deadline[Symbol.dispose]();
  }
}

/** The answer when it is a success; throws the error it carries otherwise. */
export function mustSucceed(answer: Answer, from: string): Answer {
  if (answer.status >= 400) throw fromProblemAnswer(answer, from);
  return answer;
}
