// Loads a component's code when it is first shown, so that the first paint needs only the list of files.

import type { FunctionComponent } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { type ApiError, toApiError } from '../state/api.ts';
import { ErrorMessage } from './page.tsx';

export function lazy<Props extends object>(load: () => Promise<FunctionComponent<Props>>): FunctionComponent<Props> {
  let Loaded: FunctionComponent<Props> | undefined;
  return function Lazy(props) {
    const [result, setResult] = useState<{ readonly failure?: ApiError }>({});
    useLayoutEffect(() => {
      if (Loaded !== undefined) return;
      load().then(
        (component) => {
          Loaded = component;
          setResult({});
        },
        (error: unknown) => setResult({ failure: toApiError(error) }),
      );
    }, []);
    return Loaded === undefined ? <ErrorMessage failure={result.failure} /> : <Loaded {...props} />;
  };
}
