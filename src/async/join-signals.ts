// Combines the signal of one call with a long-lived one. Call `off` afterwards, or the long-lived signal keeps a
// listener for every call.

import { onAbort } from './abort.ts';
import { Canceller } from './canceller.ts';
import { progressOf } from './progress.ts';

export function joinSignals(
  call: AbortSignal,
  lifetime: AbortSignal,
): { readonly signal: AbortSignal; readonly off: () => void } {
  const controller = new Canceller(progressOf(call));
  const offCall = onAbort(call, () => controller.abort(call.reason));
  const offLifetime = onAbort(lifetime, () => controller.abort(lifetime.reason));
  const off = (): void => {
    offCall();
    offLifetime();
  };
  return { signal: controller.signal, off };
}
