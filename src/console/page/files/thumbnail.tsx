// A tile's thumbnail. It is requested when the tile nears the viewport, two at a time, so that connections stay free
// for clicks.

import { useEffect, useRef, useState } from 'preact/hooks';
import { refusedThumbnailHeader } from '../../../model/thumbnail.ts';
import type { FolderEntry } from '../../api/file-calls.ts';
import { FileIcon } from '../parts/icon.tsx';
import { href } from '../state/router.ts';
import { kindOf } from './kinds.ts';
import { storeThumbnail, generateThumbnail, originalBytesMax } from './generate-thumbnail.ts';

interface ThumbnailProps {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: FolderEntry;
}

const queue = new Set<() => Promise<void>>();
let activeWorkers = 0;

export function Thumbnail({ path, at, entry }: ThumbnailProps) {
  const element = useRef<HTMLSpanElement>(null);
  const [url, setUrl] = useState<string | undefined>(undefined);
  const initialProps = useRef({ path, at, entry });
  useEffect(() => {
    const props = initialProps.current;
    if (
      element.current === null ||
      props.entry.content === undefined ||
      !['picture', 'film'].includes(kindOf(props.entry))
    )
      return undefined;
    const state: { url?: string; isUnmounted?: true } = {};
    const job = async (): Promise<void> => {
      observer.disconnect();
      const blob = await load(props);
      if (blob === undefined || state.isUnmounted) return;
      state.url = URL.createObjectURL(blob);
      setUrl(state.url);
    };
    const observer = new IntersectionObserver(
      (intersections) => {
        if (intersections.at(-1)?.isIntersecting === true) queue.add(job);
        else queue.delete(job);
        void drainQueue();
      },
      { rootMargin: '300px' },
    );
    observer.observe(element.current);
    return () => {
      observer.disconnect();
      queue.delete(job);
      state.isUnmounted = true;
      if (state.url !== undefined) URL.revokeObjectURL(state.url);
    };
  }, []);
  return (
    <span ref={element} class="thumbnail">
      {url === undefined ? <FileIcon kind={kindOf(entry)} /> : <img src={url} alt="" draggable={false} />}
    </span>
  );
}

async function drainQueue(): Promise<void> {
  if (activeWorkers >= 2) return;
  activeWorkers += 1;
  for (const job of queue) {
    queue.delete(job);
    // A tile without a picture keeps its icon.
    await job().catch(() => undefined);
  }
  activeWorkers -= 1;
}

async function load({ path, at, entry }: ThumbnailProps): Promise<Blob | undefined> {
  const stored = await fetch(href('files', path, { at, thumbnail: entry.content }));
  if (stored.status !== 204) return stored.ok ? stored.blob() : undefined;
  if (stored.headers.has(refusedThumbnailHeader)) return undefined;
  const isMetered = (navigator as { connection?: { saveData?: boolean } }).connection?.saveData === true;
  if (isMetered || (kindOf(entry) === 'picture' && entry.bytes > originalBytesMax)) return undefined;
  const generated = await generateThumbnail(href('files', path, { at }), entry);
  if (generated !== undefined && at === undefined) await storeThumbnail(path, entry, generated).catch(() => undefined);
  return generated;
}
