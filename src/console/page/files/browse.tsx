// `/browse/PATH`: a folder or a file, in its current state or at a point in time.

import { useEffect, useRef } from 'preact/hooks';
import { Loading, Title, ErrorMessage } from '../parts/page.tsx';
import { folderUpdate, watchedPath } from '../state/change-feed.ts';
import { localChangeCount } from '../state/notice.ts';
import { href, nameOf, parentOf, route } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { Folder } from './folder.tsx';
import { TimeMachine } from './time-machine.tsx';
import { Viewer } from './viewer.tsx';

export function Browse() {
  const { path, at, query } = route.value;
  const { item: entry, failure } = useQuery('stat', { path, at });
  const exists = entry !== undefined;
  const isFolder = useRef(true);
  if (entry !== undefined) isFolder.current = entry.kind === 'directory';
  useEffect(() => {
    if (at !== undefined || !exists) return undefined;
    watchedPath.value = path;
    return () => {
      watchedPath.value = undefined;
    };
  }, [path, at, exists]);
  // Reload a file that another program has changed, as after this page's own changes.
  useEffect(() => {
    const initial = folderUpdate.peek();
    return folderUpdate.subscribe((update) => {
      if (update !== initial && update.changed === 'yes' && !isFolder.current)
        localChangeCount.value = localChangeCount.peek() + 1;
    });
  }, []);
  const isMissing = failure?.problem.code === 'not-found';
  return (
    <>
      {(at !== undefined || query.has('time')) && isFolder.current && (
        <TimeMachine key={path} path={path} at={at} entry={entry} />
      )}
      <Breadcrumbs path={path} at={at} />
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
          {failure === undefined ? <Loading /> : !isMissing && <ErrorMessage failure={failure} />}
        </>
      ) : entry.kind === 'directory' ? (
        <Folder key={`${at} ${path}`} path={path} at={at} entry={entry} />
      ) : (
        <Viewer path={path} at={at} entry={entry} />
      )}
    </>
  );
}

function Breadcrumbs({ path, at }: { readonly path: string; readonly at: string | undefined }) {
  const ancestors: string[] = [];
  for (let each = path; each !== '/'; each = parentOf(each)) ancestors.unshift(parentOf(each));
  if (ancestors.length === 0) return <div class="crumbs" />;
  return (
    <nav class="crumbs" aria-label="Breadcrumb">
      {ancestors.map((each) => (
        <a key={each} href={href('browse', each, { at })}>
          <bdi>{nameOf(each)}</bdi>
        </a>
      ))}
    </nav>
  );
}
