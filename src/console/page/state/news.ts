// Follows `/api/live`: the status sentence, the cluster's state, and changes to the folder on screen. A hidden tab
// holds no connection.

import { computed, effect, signal } from '@preact/signals';
import type { News } from '../../api/news.ts';
import { hasLoginEnded, request, toFailure } from './api.ts';
import { place } from './place.ts';
import { me, otherTabs } from './session.ts';

export const sentence = signal<News['sentence']>(undefined);
export const status = signal<News['status']>(undefined);
/** While the gateway is unreachable, the time of its last response. */
export const lostMs = signal<number | undefined>(undefined);
/** The page keeps its content, and disables its buttons. */
export const isResting = computed(() => lostMs.value !== undefined || hasLoginEnded.value);
export const watched = signal<string | undefined>(undefined);
/** `maybe`: the watch has just begun, and may have missed a change. */
export const folderNews = signal<{ readonly changed: 'yes' | 'maybe' }>({ changed: 'maybe' });

const isHidden = signal(false);
const sleepers = new Set<() => void>();
/** Set behind a proxy that buffers responses until they are complete. */
let mustWait = false;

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

export function followNews(): void {
  const wantsStatus = computed(() => place.value.page === 'cluster');
  const isWanted = computed(() => me.value !== undefined && !isHidden.value);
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
    const over = new AbortController();
    if (isWanted.value) void follow({ folder: watched.value, withStatus: wantsStatus.value }, over.signal);
    return () => over.abort();
  });
}

function wakeAll(): void {
  for (const wake of sleepers) wake();
}

async function follow(
  { folder, withStatus }: { readonly folder: string | undefined; readonly withStatus: boolean },
  over: AbortSignal,
): Promise<void> {
  let [after, failures, heardMs] = [0, 0, Date.now()];
  while (!over.aborted) {
    const query = new URLSearchParams({
      ...(folder && { folder }),
      ...(withStatus && { status: '' }),
      ...(mustWait && { wait: '10' }),
      after: String(after),
    });
    const silent = new AbortController();
    const stop = (): void => silent.abort();
    let timer = setTimeout(
      () => {
        mustWait ||= failures === 0;
        stop();
      },
      mustWait ? 20_000 : 5000,
    );
    over.addEventListener('abort', stop);
    try {
      for await (const lines of request<News>(`live?${query}`, '', silent.signal)) {
        clearTimeout(timer);
        timer = setTimeout(stop, 40_000);
        if (isResting.peek()) wakeAll();
        [failures, heardMs, lostMs.value, hasLoginEnded.value] = [0, Date.now(), undefined, false];
        for (const news of lines) after = hear(news, after);
      }
      // The folder cannot be watched at the moment, so the response closed immediately.
      if (after === 0 && folder !== undefined) await backOff(1);
    } catch (error) {
      if (over.aborted) return;
      if (toFailure(error).problem.status !== 401 && (failures > 0 || !silent.signal.aborted)) lostMs.value = heardMs;
      await backOff(failures++);
    } finally {
      clearTimeout(timer);
      over.removeEventListener('abort', stop);
    }
  }
}

/** Returns the index to resume from. */
function hear(news: News, after: number): number {
  if (news.sentence !== undefined && news.sentence.text !== sentence.peek()?.text) sentence.value = news.sentence;
  if (news.status !== undefined) status.value = news.status;
  if (news.changed === true) folderNews.value = { changed: 'yes' };
  else if (after === 0 && news.index !== undefined) folderNews.value = { changed: 'maybe' };
  return news.index ?? after;
}
