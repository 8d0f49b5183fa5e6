// A hook for the result of a call: loaded on mount, and again after each change that the page makes. The old result
// stays until the new one arrives.

import { useEffect, useState } from 'preact/hooks';
import { type Ask, type CallName, type Failure, type Item, stream, toFailure } from './api.ts';
import { backOff } from './news.ts';
import { ownChanges } from './notice.ts';

export interface Answer<Each> {
  readonly items: readonly Each[];
  /** The result of a call that responds with one line. */
  readonly item: Each | undefined;
  readonly isDone: boolean;
  readonly failure?: Failure;
}

const nothing = { items: [], item: undefined, isDone: false };

/** Sends no request if `ask` is undefined. `everyMs`: the polling interval. */
export function useAnswer<Name extends CallName>(
  name: Name,
  ask: Ask<Name> | undefined,
  everyMs?: number,
): Answer<Item<Name>> {
  const queryKey = JSON.stringify(ask) as string | undefined;
  const round = ownChanges.value;
  const [state, setState] = useState<Answer<Item<Name>> & { readonly queryKey?: string; readonly round?: number }>(
    nothing,
  );
  useEffect(() => {
    if (queryKey === undefined) return undefined;
    const over = new AbortController();
    const load = async (): Promise<void> => {
      let items: Item<Name>[] = [];
      for await (const part of stream(name, JSON.parse(queryKey), over.signal)) {
        const soFar = items.concat(part);
        items = soFar;
        setState((old) =>
          old.queryKey === queryKey && old.isDone
            ? old
            : { items: soFar, item: soFar[0], isDone: false, queryKey, round },
        );
      }
      setState({ items, item: items[0], isDone: true, queryKey, round });
    };
    void (async () => {
      for (let failures = 0; !over.signal.aborted; ) {
        const failure = await load().then(() => undefined, toFailure);
        if (over.signal.aborted) return;
        if (failure !== undefined)
          setState((old) => ({
            ...(old.queryKey === queryKey && failure.isPassing ? old : nothing),
            isDone: true,
            failure,
            queryKey,
          }));
        if (failure?.isPassing === true) await backOff(failures++);
        else if (everyMs === undefined) return;
        else await new Promise((resolve) => setTimeout(resolve, everyMs));
      }
    })();
    return () => over.abort();
  }, [name, queryKey, round, everyMs]);
  return state.queryKey === queryKey ? state : nothing;
}
