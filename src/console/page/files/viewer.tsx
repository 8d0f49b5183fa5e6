// One file: its preview, links to its neighbours, and its details and versions.

import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Entry } from '../../api/file-calls.ts';
import { listText, sizeText } from '../../../base/words.ts';
import { Button, Loading, Table, Title } from '../parts/page.tsx';
import { exactText, Time } from '../parts/time.tsx';
import { isResting } from '../state/news.ts';
import { below, go, href, parentOf } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { bringBack, remove } from './actions.tsx';
import { endingOf, kindOf } from './kinds.ts';
import { Listing } from './listing.ts';
import { askShare } from './share-dialog.tsx';

interface Viewed {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: Entry;
}

const textBytesMax = 500_000;
/** As in `base/limits.ts`, which is too large for the page. Both are part of the format. */
const [inlineBytesMax, bundledBytesMax] = [1024, 65_536];
/** The listing for the last viewed file, so that paging through a folder loads it once. */
let neighbours: Listing | undefined;

export function Viewer({ path, at, entry }: Viewed) {
  const folder = parentOf(path);
  const [before, after] = useNeighbours(folder, at, entry.name);
  const discard = async (): Promise<void> => {
    if (!(await remove(folder, [entry.name]))) return;
    neighbours = undefined;
    go(after ?? href('browse', folder), 'replace');
  };
  return (
    <>
      <div class="head">
        <Title text={entry.name} />
        <fieldset class="buttons tools" disabled={isResting.value} aria-label="File actions">
          {at !== undefined && (
            <Button
              look="primary"
              does={async () => (await bringBack(folder, [entry.name], at)) && go(href('browse', path))}
            >
              Restore
            </Button>
          )}
          <a class="button" href={href('files', path, { at, save: '' })} download>
            Download
          </a>
          {at === undefined ? (
            <Button does={() => askShare(folder, entry)}>Share</Button>
          ) : (
            <a class="button" href={href('browse', path)}>
              View current version
            </a>
          )}
          {at === undefined && entry.mayWrite && <Button does={discard}>Delete</Button>}
        </fieldset>
      </div>
      {at !== undefined && <p>You are viewing the version from {exactText(entry.mtimeMs)}.</p>}
      {(before ?? after) !== undefined && (
        <nav class="neighbours" aria-label="Previous and next file">
          {before === undefined ? <span /> : <a href={before}>‹ Previous</a>}
          {after !== undefined && <a href={after}>Next ›</a>}
        </nav>
      )}
      <div class="view">
        <Content key={`${path} ${entry.content}`} path={path} at={at} entry={entry} />
      </div>
      <Details path={path} at={at} entry={entry} />
    </>
  );
}

function Content({ path, at, entry }: Viewed) {
  const [hasFailed, setFailed] = useState(false);
  // The content id gives each version its own URL, so the browser's cache is never stale.
  const url = href('files', path, { at, content: entry.content });
  const [kind, fail] = [kindOf(entry), (): void => setFailed(true)];
  if (entry.content === undefined && entry.bytes > 0)
    return <p class="empty">You do not have permission to view this file.</p>;
  if (hasFailed || kind === 'other')
    return (
      <p class="empty">
        {hasFailed ? 'The preview could not be loaded.' : 'This file type cannot be previewed.'} Download the file to
        open it.
      </p>
    );
  if (kind === 'picture') return <img src={url} alt={entry.name} onError={fail} />;
  if (kind === 'film') return <video src={url} controls preload="metadata" onError={fail} />;
  if (kind === 'sound') return <audio src={url} controls onError={fail} />;
  if (endingOf(entry.name) === 'pdf') return <iframe src={url} title={entry.name} />;
  return <Text url={url} path={path} entry={entry} fail={setFailed} />;
}

function Text({
  url,
  path,
  entry: { bytes },
  fail,
}: {
  readonly url: string;
  readonly path: string;
  readonly entry: Entry;
  readonly fail: (has: true) => void;
}) {
  const [shown, setShown] = useState<ComponentChildren>(<Loading />);
  useEffect(() => {
    const load = async (): Promise<ComponentChildren> => {
      const response = await fetch(
        url,
        bytes > textBytesMax ? { headers: { range: `bytes=0-${textBytesMax - 1}` } } : {},
      );
      if (!response.ok) throw new Error(response.statusText);
      const text = decoded(new Uint8Array(await response.arrayBuffer()));
      return endingOf(path) === 'md' ? (
        (await import('./markdown.tsx')).markdown(text, parentOf(path))
      ) : (
        <pre>{text}</pre>
      );
    };
    load().then(setShown, () => fail(true));
  }, [url, path, bytes, fail]);
  return (
    <div class="prose">
      {shown}
      {bytes > textBytesMax && (
        <p class="muted">Showing the first {sizeText(textBytesMax)}. Download the file to see all of it.</p>
      )}
    </div>
  );
}

/** Windows programs save UTF-16 with a byte order mark, and old ones use their code page. */
function decoded(bytes: Uint8Array): string {
  const marked = { 65534: 'utf-16le', 65279: 'utf-16be' }[(bytes[0] ?? 0) * 256 + (bytes[1] ?? 0)];
  try {
    return new TextDecoder(marked ?? 'utf-8', { fatal: true }).decode(bytes, { stream: true });
  } catch {
    return new TextDecoder('windows-1252').decode(bytes);
  }
}

function Details({ path, at, entry }: Viewed) {
  const versions = useAnswer('versions', { path });
  const disks = useAnswer('disks', at === undefined ? { path } : undefined).item;
  const isPresent = (version: (typeof versions.items)[number]): boolean =>
    at === undefined && version === versions.items[0];
  return (
    <>
      <h2>Version history</h2>
      <Table
        of={versions}
        rows={versions.items}
        empty="No versions available."
        columns={[
          { head: 'Modified', kind: 'main', cell: ({ mtimeMs }) => <Time ms={mtimeMs} /> },
          { head: 'Modified by', cell: ({ user }) => user },
          { head: 'Size', kind: 'number', cell: ({ bytes }) => sizeText(bytes) },
          {
            head: 'Actions',
            kind: 'actions',
            cell: (version) =>
              isPresent(version) ? (
                <span class="muted">Current version</span>
              ) : (
                <>
                  <a class="button" href={href('browse', path, { at: String(version.index) })}>
                    Open
                  </a>{' '}
                  <Button does={() => bringBack(parentOf(path), [entry.name], String(version.index))}>Restore</Button>
                </>
              ),
          },
        ]}
      />
      {disks !== undefined && <p class="muted">{placeText(entry, disks)}</p>}
    </>
  );
}

function placeText({ bytes }: Entry, disks: readonly string[]): string {
  if (disks.length > 0) return `Stored on ${listText(disks)}.`;
  if (bytes <= inlineBytesMax) return 'Stored on the trackers, because the file is very small.';
  return bytes <= bundledBytesMax
    ? 'Stored on the disks, together with other small files.'
    : 'No disk reports any data for this file. Either it contains only zeros, or its disks are offline.';
}

/** The URLs of the previous and next files, which the arrow keys navigate to. */
function useNeighbours(folder: string, at: string | undefined, name: string): readonly (string | undefined)[] {
  const listing = useMemo(() => {
    if (
      neighbours?.path !== folder ||
      neighbours.at !== at ||
      !neighbours.entries.peek().some((each) => each.name === name)
    ) {
      neighbours?.close();
      neighbours = new Listing(folder, at, false);
      neighbours.reload();
    }
    return neighbours;
  }, [folder, at, name]);
  const files = listing.entries.value.filter(({ kind }) => kind === 'file');
  const own = files.findIndex((each) => each.name === name);
  const [before, after] = (own < 0 ? [] : [files[own - 1], files[own + 1]]).map(
    (each) => each && href('browse', below(folder, each.name), { at }),
  );
  useEffect(() => {
    const onKey = ({ key, target, altKey }: KeyboardEvent): void => {
      const to =
        key === 'ArrowLeft'
          ? before
          : key === 'ArrowRight'
            ? after
            : key === 'Escape'
              ? href('browse', folder, { at })
              : undefined;
      if (to !== undefined && !altKey && !(target as Element).closest('input, video, audio, dialog')) go(to);
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [before, after, folder, at]);
  return [before, after];
}
