// A tile's thumbnail. It is requested when the tile nears the viewport, two at a time, so that connections stay free
// for clicks.

import { useEffect, useRef, useState } from 'preact/hooks';
import type { Entry } from '../../api/file-calls.ts';
import { Icon } from '../parts/icon.tsx';
import { href } from '../state/place.ts';
import { kindOf } from './kinds.ts';
import { keepThumbnail, makeThumbnail, originalBytesMax } from './make-thumbnail.ts';

interface Wanted {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: Entry;
}

const waiting = new Set<() => Promise<void>>();
let working = 0;

export function Thumbnail({ path, at, entry }: Wanted) {
  const element = useRef<HTMLSpanElement>(null);
  const [url, setUrl] = useState<string | undefined>(undefined);
  const first = useRef({ path, at, entry });
  useEffect(() => {
    const wanted = first.current;
    if (
      element.current === null ||
      wanted.entry.content === undefined ||
      !['picture', 'film'].includes(kindOf(wanted.entry))
    )
      return undefined;
    const own: { url?: string; isGone?: true } = {};
    const job = async (): Promise<void> => {
      observer.disconnect();
      const blob = await load(wanted);
      if (blob === undefined || own.isGone) return;
      own.url = URL.createObjectURL(blob);
      setUrl(own.url);
    };
    const observer = new IntersectionObserver(
      (seen) => {
        if (seen.at(-1)?.isIntersecting === true) waiting.add(job);
        else waiting.delete(job);
        void work();
      },
      { rootMargin: '300px' },
    );
    observer.observe(element.current);
    return () => {
      observer.disconnect();
      waiting.delete(job);
      own.isGone = true;
      if (own.url !== undefined) URL.revokeObjectURL(own.url);
    };
  }, []);
  return (
    <span ref={element} class="thumbnail">
      {url === undefined ? <Icon name={kindOf(entry)} /> : <img src={url} alt="" draggable={false} />}
    </span>
  );
}

async function work(): Promise<void> {
  if (working >= 2) return;
  working += 1;
  for (const job of waiting) {
    waiting.delete(job);
    // A tile without a picture keeps its icon.
    await job().catch(() => undefined);
  }
  working -= 1;
}

async function load({ path, at, entry }: Wanted): Promise<Blob | undefined> {
  const stored = await fetch(href('files', path, { at, thumbnail: entry.content }));
  if (stored.status !== 204) return stored.ok ? stored.blob() : undefined;
  const isMetered = (navigator as { connection?: { saveData?: boolean } }).connection?.saveData === true;
  if (isMetered || (kindOf(entry) === 'picture' && entry.bytes > originalBytesMax)) return undefined;
  const made = await makeThumbnail(href('files', path, { at }), entry);
  if (made !== undefined && at === undefined) await keepThumbnail(path, entry, made).catch(() => undefined);
  return made;
}
