// One file in the whole window: its preview, links to its neighbours, and its details and versions.

import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { FolderEntry } from '../../api/file-calls.ts';
import { listText, sizeText } from '../../../base/human-format.ts';
import { Icon } from '../parts/icon.tsx';
import { ActionButtons } from '../parts/menu.tsx';
import { Button, Loading, Table, Title } from '../parts/page.tsx';
import { exactText, Time } from '../parts/time.tsx';
import { isDisconnected } from '../state/change-feed.ts';
import { displayNameOf } from '../state/people.ts';
import { childPath, navigate, href, parentOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { restoreVersions, remove } from './actions.tsx';
import { decodeText } from './decode-text.ts';
import { entryActions } from './entry-actions.ts';
import { extensionOf, kindOf } from './kinds.ts';
import { FolderListing } from './listing.ts';

export interface ViewerProps {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: FolderEntry;
}

const textBytesMax = 500_000;
/** As in `base/limits.ts`, which is too large for the page. Both are part of the format. */
const [inlineBytesMax, bundledBytesMax] = [1024, 65_536];
/** The listing for the last viewed file, so that paging through a folder loads it once. */
let neighbours: FolderListing | undefined;

export function Viewer({ path, at, entry }: ViewerProps) {
  const folder = parentOf(path);
  const [previousUrl, nextUrl] = useNeighbours(folder, at, entry.name);
  const deleteFile = async (): Promise<void> => {
    if (!(await remove(folder, [entry.name]))) return;
    neighbours = undefined;
    navigate(nextUrl ?? href('browse', folder), 'replace');
  };
  const mayChange = useQuery('stat', at === undefined ? { path: folder } : undefined).item?.mayWrite === true;
  const restore = async () =>
    at !== undefined && (await restoreVersions(folder, [entry.name], at)) && navigate(href('browse', path));
  const ownActions: Readonly<Record<string, () => unknown>> = { Delete: deleteFile, Restore: restore };
  const actions = entryActions({ path: folder, at }, [entry], { mayChange }).map(
    (action) => action && { ...action, run: () => (ownActions[action.text] ?? action.run)?.() },
  );
  const swipeStart = useRef(0);
  const onPointer = ({ type, pointerType, clientX, target }: PointerEvent): void => {
    if (type === 'pointerdown') swipeStart.current = clientX;
    const distance = clientX - swipeStart.current;
    const to = distance > 60 ? previousUrl : distance < -60 ? nextUrl : undefined;
    if (to !== undefined && pointerType === 'touch' && !(target instanceof HTMLMediaElement)) navigate(to, 'replace');
  };
  return (
    <div class="viewer">
      <div class="head">
        <a class="button quiet" href={href('browse', folder, { at })} aria-label="Back to the folder">
          <Icon name="close" />
        </a>
        <Title text={entry.name} />
        <fieldset class="buttons compact" disabled={isDisconnected.value} aria-label="File actions">
          <ActionButtons actions={actions} />
        </fieldset>
      </div>
      <div class={`view is-${kindOf(entry)}`} onPointerDown={onPointer} onPointerUp={onPointer}>
        <Preview key={`${path} ${entry.content}`} path={path} at={at} entry={entry} />
        {previousUrl !== undefined && (
          <a class="step" rel="prev" href={previousUrl} aria-label="Previous">
            <Icon name="previous" />
          </a>
        )}
        {nextUrl !== undefined && (
          <a class="step" rel="next" href={nextUrl} aria-label="Next">
            <Icon name="next" />
          </a>
        )}
      </div>
      <section class="details">
        {at !== undefined && (
          <p>
            You are viewing the version from {exactText(entry.mtimeMs)}.{' '}
            <a class="inline" href={href('browse', path)}>
              View current version
            </a>
          </p>
        )}
        <Details path={path} at={at} entry={entry} />
      </section>
    </div>
  );
}

function Preview({ path, at, entry }: ViewerProps) {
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
  if (extensionOf(entry.name) === 'pdf') return <iframe src={url} title={entry.name} />;
  return <TextPreview url={url} path={path} entry={entry} fail={setFailed} />;
}

function TextPreview({
  url,
  path,
  entry: { bytes },
  fail,
}: {
  readonly url: string;
  readonly path: string;
  readonly entry: FolderEntry;
  readonly fail: (hasFailed: true) => void;
}) {
  const [content, setContent] = useState<ComponentChildren>(<Loading />);
  useEffect(() => {
    const load = async (): Promise<ComponentChildren> => {
      const response = await fetch(
        url,
        bytes > textBytesMax ? { headers: { range: `bytes=0-${textBytesMax - 1}` } } : {},
      );
      if (!response.ok) throw new Error(response.statusText);
      const text = decodeText(new Uint8Array(await response.arrayBuffer()));
      return extensionOf(path) === 'md' ? (
        (await import('./markdown.tsx')).markdown(text, parentOf(path))
      ) : (
        <pre>{text}</pre>
      );
    };
    load().then(setContent, () => fail(true));
  }, [url, path, bytes, fail]);
  return (
    <div class="prose">
      {content}
      {bytes > textBytesMax && (
        <p class="muted">Showing the first {sizeText(textBytesMax)}. Download the file to see all of it.</p>
      )}
    </div>
  );
}

function Details({ path, at, entry }: ViewerProps) {
  const versions = useQuery('versions', { path });
  const disks = useQuery('disks', at === undefined && currentUser.value?.rank !== 'user' ? { path } : undefined).item;
  const isCurrent = (version: (typeof versions.items)[number]): boolean =>
    at === undefined && version === versions.items[0];
  return (
    <>
      <h2>Version history</h2>
      <Table
        query={versions}
        rows={versions.items}
        empty="No versions available."
        columns={[
          {
            head: 'Modified',
            kind: 'main',
            cell: ({ mtimeMs, user, bytes }) => (
              <>
                <Time ms={mtimeMs} />{' '}
                <small>
                  {sizeText(bytes)}
                  {user && `, ${displayNameOf(user)}`}
                </small>
              </>
            ),
          },
          {
            head: 'Actions',
            kind: 'actions',
            cell: (version) =>
              isCurrent(version) ? (
                <span class="pill">Current</span>
              ) : (
                <>
                  <a class="button" href={href('browse', path, { at: String(version.index) })}>
                    Open
                  </a>{' '}
                  <Button onClick={() => restoreVersions(parentOf(path), [entry.name], String(version.index))}>
                    Restore
                  </Button>
                </>
              ),
          },
        ]}
      />
      {disks !== undefined && <p class="muted">{storageLocationText(entry, disks)}</p>}
    </>
  );
}

function storageLocationText({ bytes }: FolderEntry, disks: readonly string[]): string {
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
      neighbours = new FolderListing(folder, at, false);
      neighbours.reload();
    }
    return neighbours;
  }, [folder, at, name]);
  const files = listing.entries.value.filter(({ kind }) => kind === 'file');
  const position = files.findIndex((each) => each.name === name);
  const [previousUrl, nextUrl] = (position < 0 ? [] : [files[position - 1], files[position + 1]]).map(
    (each) => each && href('browse', childPath(folder, each.name), { at }),
  );
  useLayoutEffect(() => {
    const onKey = ({ key, target, altKey }: KeyboardEvent): void => {
      const to =
        key === 'ArrowLeft'
          ? previousUrl
          : key === 'ArrowRight'
            ? nextUrl
            : key === 'Escape'
              ? href('browse', folder, { at })
              : undefined;
      if (to !== undefined && !altKey && !(target as Element).closest('input, video, audio, dialog'))
        navigate(to, key === 'Escape' ? 'push' : 'replace');
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [previousUrl, nextUrl, folder, at]);
  return [previousUrl, nextUrl];
}
