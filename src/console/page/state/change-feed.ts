// Follows `/api/live`: the status banner, the cluster's state, and changes to the folder on screen. A hidden tab
// holds no connection.

import { computed, effect, signal } from '@preact/signals';
import type { LiveUpdate } from '../../api/change-feed.ts';
import { isLoggedOut, request, toApiError } from './api.ts';
import { route } from './router.ts';
import { currentUser, otherTabs } from './session.ts';

export const statusBanner = signal<LiveUpdate['sentence']>(undefined);
export const status = signal<LiveUpdate['status']>(undefined);
/** While the gateway is unreachable, the time of its last response. */
export const disconnectedSinceMs = signal<number | undefined>(undefined);
/** The page keeps its content, and disables its buttons. */
export const isDisconnected = computed(() => disconnectedSinceMs.value !== undefined || isLoggedOut.value);
export const watchedPath = signal<string | undefined>(undefined);
/** `maybe`: the watch has just begun, and may have missed a change. */
export const folderUpdate = signal<{ readonly changed: 'yes' | 'maybe' }>({ changed: 'maybe' });

const isHidden = signal(false);
const sleepers = new Set<() => void>();
/** Set behind a proxy that buffers responses until they are complete. */
let usesLongPolling = false;

/** Waits 1, 2, 4 … 30 s. Wakes early on a sign that the next attempt may succeed. */
export function backOff(failures: number): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      sleepers.delete(wake);
      resolve();
    };
    sleepers.add(wake);
    setTimeout(wake, Math.min(30, 2 ** failures) * 1000);
  });
}

export function followChangeFeed(): void {
  const wantsStatus = computed(() => route.value.page === 'cluster');
  const shouldConnect = computed(() => currentUser.value !== undefined && !isHidden.value);
  let timer: ReturnType<typeof setTimeout> | undefined;
  document.addEventListener('visibilitychange', () => {
    clearTimeout(timer);
    if (document.hidden)
      timer = setTimeout(() => {
        isHidden.value = true;
      }, 10_000);
    else isHidden.value = false;
  });
  for (const name of ['focus', 'online']) addEventListener(name, wakeAll);
  otherTabs.addEventListener('message', wakeAll);
  effect(() => {
    const cancellation = new AbortController();
    if (shouldConnect.value)
      void follow({ folder: watchedPath.value, withStatus: wantsStatus.value }, cancellation.signal);
    return () => cancellation.abort();
  });
}

function wakeAll(): void {
  for (const wake of sleepers) wake();
}

async function follow(
  { folder, withStatus }: { readonly folder: string | undefined; readonly withStatus: boolean },
  cancellation: AbortSignal,
): Promise<void> {
  let [after, failures, lastReceivedMs] = [0, 0, Date.now()];
  while (!cancellation.aborted) {
    const query = new URLSearchParams({
      ...(folder && { folder }),
      ...(withStatus && { status: '' }),
      ...(usesLongPolling && { wait: '10' }),
      after: String(after),
    });
    const idleTimeout = new AbortController();
    const stop = (): void => idleTimeout.abort();
    let timer = setTimeout(
      () => {
        usesLongPolling ||= failures === 0;
        stop();
      },
      usesLongPolling ? 20_000 : 5000,
    );
    cancellation.addEventListener('abort', stop);
    try {
      for await (const lines of request<LiveUpdate>(`live?${query}`, '', idleTimeout.signal)) {
        clearTimeout(timer);
        timer = setTimeout(stop, 40_000);
        if (isDisconnected.peek()) wakeAll();
        [failures, lastReceivedMs, disconnectedSinceMs.value, isLoggedOut.value] = [0, Date.now(), undefined, false];
        for (const update of lines) after = applyUpdate(update, after);
      }
      // The folder cannot be watched at the moment, so the response closed immediately.
      if (after === 0 && folder !== undefined) await backOff(1);
    } catch (error) {
      if (cancellation.aborted) return;
      if (toApiError(error).problem.status !== 401 && (failures > 0 || !idleTimeout.signal.aborted))
        disconnectedSinceMs.value = lastReceivedMs;
      await backOff(failures++);
    } finally {
      clearTimeout(timer);
      cancellation.removeEventListener('abort', stop);
    }
  }
}

/** Returns the index to resume from. */
function applyUpdate(update: LiveUpdate, after: number): number {
  if (update.sentence !== undefined && update.sentence.text !== statusBanner.peek()?.text)
    statusBanner.value = update.sentence;
  if (update.status !== undefined) status.value = update.status;
  if (update.changed === true) folderUpdate.value = { changed: 'yes' };
  else if (after === 0 && update.index !== undefined) folderUpdate.value = { changed: 'maybe' };
  return update.index ?? after;
}
