// A hook for the result of a call: loaded on mount, and again after each change that the page makes. The old result
// stays until the new one arrives.

import { useEffect, useState } from 'preact/hooks';
import { type CallParams, type CallName, type ApiError, type Item, stream, toApiError } from './api.ts';
import { backOff } from './change-feed.ts';
import { localChangeCount } from './notice.ts';

export interface QueryState<Each> {
  readonly items: readonly Each[];
  /** The result of a call that responds with one line. */
  readonly item: Each | undefined;
  readonly isDone: boolean;
  readonly failure?: ApiError;
}

const initialState = { items: [], item: undefined, isDone: false };

/** Sends no request if `params` is undefined. `pollMs`: the polling interval. */
export function useQuery<Name extends CallName>(
  name: Name,
  params: CallParams<Name> | undefined,
  pollMs?: number,
): QueryState<Item<Name>> {
  const queryKey = JSON.stringify(params) as string | undefined;
  const round = localChangeCount.value;
  const [state, setState] = useState<QueryState<Item<Name>> & { readonly queryKey?: string; readonly round?: number }>(
    initialState,
  );
  useEffect(() => {
    if (queryKey === undefined) return undefined;
    const controller = new AbortController();
    const load = async (): Promise<void> => {
      let items: Item<Name>[] = [];
      for await (const part of stream(name, JSON.parse(queryKey), controller.signal)) {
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
      for (let failures = 0; !controller.signal.aborted; ) {
        const failure = await load().then(() => undefined, toApiError);
        if (controller.signal.aborted) return;
        if (failure !== undefined)
          setState((old) => ({
            ...(old.queryKey === queryKey && failure.isTransient ? old : initialState),
            isDone: true,
            failure,
            queryKey,
          }));
        if (failure?.isTransient === true) await backOff(failures++);
        else if (pollMs === undefined) return;
        else await new Promise((resolve) => setTimeout(resolve, pollMs));
      }
    })();
    return () => controller.abort();
  }, [name, queryKey, round, pollMs]);
  return state.queryKey === queryKey ? state : initialState;
}
