// `/browse/PATH`: a folder or a file, in its current state or at a point in time.

import { useEffect, useRef } from 'preact/hooks';
import { Loading, Title, Trouble } from '../parts/page.tsx';
import { folderNews, watched } from '../state/news.ts';
import { ownChanges } from '../state/notice.ts';
import { href, nameOf, parentOf, place } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { Folder } from './folder.tsx';
import { TimeMachine } from './time-machine.tsx';
import { Viewer } from './viewer.tsx';

export function Browse() {
  const { path, at, query } = place.value;
  const { item: entry, failure } = useAnswer('stat', { path, at });
  const isThere = entry !== undefined;
  const isFolder = useRef(true);
  if (entry !== undefined) isFolder.current = entry.kind === 'directory';
  useEffect(() => {
    if (at !== undefined || !isThere) return undefined;
    watched.value = path;
    return () => {
      watched.value = undefined;
    };
  }, [path, at, isThere]);
  // Reload a file that another program has changed, as after this page's own changes.
  useEffect(() => {
    const first = folderNews.peek();
    return folderNews.subscribe((news) => {
      if (news !== first && news.changed === 'yes' && !isFolder.current) ownChanges.value = ownChanges.peek() + 1;
    });
  }, []);
  const isMissing = failure?.problem.code === 'not-found';
  return (
    <>
      {(at !== undefined || query.has('time')) && isFolder.current && (
        <TimeMachine key={path} path={path} at={at} entry={entry} />
      )}
      <Crumbs path={path} at={at} />
      {entry === undefined ? (
        <>
          <div class="head">
            <Title text={nameOf(path)} />
          </div>
          {isMissing && at !== undefined ? <p class="empty">This item did not exist at that time.</p> : null}
          {isMissing && at === undefined ? (
            <p class="empty">
              This file or folder does not exist. If it was deleted, check the{' '}
              <a class="inline" href={href('trash')}>
                trash
              </a>
              .
            </p>
          ) : null}
          {failure === undefined ? <Loading /> : !isMissing && <Trouble failure={failure} />}
        </>
      ) : entry.kind === 'directory' ? (
        <Folder key={`${at} ${path}`} path={path} at={at} entry={entry} />
      ) : (
        <Viewer path={path} at={at} entry={entry} />
      )}
    </>
  );
}

function Crumbs({ path, at }: { readonly path: string; readonly at: string | undefined }) {
  const above: string[] = [];
  for (let each = path; each !== '/'; each = parentOf(each)) above.unshift(parentOf(each));
  if (above.length === 0) return <div class="crumbs" />;
  return (
    <nav class="crumbs" aria-label="Breadcrumb">
      {above.map((each) => (
        <a key={each} href={href('browse', each, { at })}>
          <bdi>{nameOf(each)}</bdi>
        </a>
      ))}
    </nav>
  );
}
