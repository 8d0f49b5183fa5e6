// `/browse/PATH`: a folder or a file, in its current state or at a point in time.

import { useEffect, useRef } from 'preact/hooks';
import { lazy } from '../parts/lazy.tsx';
import { Empty, ErrorMessage, Loading, Title } from '../parts/page.tsx';
import { folderUpdate, watchedPath } from '../state/change-feed.ts';
import { localChangeCount } from '../state/notice.ts';
import { folderTitle, homeFolder } from '../state/people.ts';
import { childPath, href, parentOf, route } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { Folder } from './folder.tsx';
import type { ViewerProps } from './viewer.tsx';

const Viewer = lazy(async () => (await import('./viewer.tsx')).Viewer);
const TimeMachine = lazy(async () => (await import('./time-machine.tsx')).TimeMachine);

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
  // The viewer stays open while the next file loads.
  const viewed = useRef<ViewerProps | undefined>(undefined);
  if (entry !== undefined || failure !== undefined || parentOf(path) !== parentOf(viewed.current?.path ?? '/'))
    viewed.current = entry === undefined || entry.kind === 'directory' ? undefined : { path, at, entry };
  if (viewed.current !== undefined) return <Viewer {...viewed.current} />;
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
            <Title text={folderTitle(path)} />
          </div>
          {isMissing && at !== undefined ? <Empty icon="clock">This item did not exist at that time.</Empty> : null}
          {isMissing && at === undefined ? (
            <Empty icon="search">
              This file or folder does not exist. If it was deleted, check the{' '}
              <a class="inline" href={href('trash')}>
                trash
              </a>
              .
            </Empty>
          ) : null}
          {failure === undefined ? <Loading /> : !isMissing && <ErrorMessage failure={failure} />}
        </>
      ) : (
        <Folder key={`${at} ${path}`} path={path} at={at} entry={entry} />
      )}
    </>
  );
}

function Breadcrumbs({ path, at }: { readonly path: string; readonly at: string | undefined }) {
  const isOwn = `${path}/`.startsWith(childPath(homeFolder(), ''));
  const grants = useQuery('grants', isOwn ? undefined : {});
  const shared = grants.items
    .filter((each) => each.level !== undefined && `${path}/`.startsWith(`${each.path}/`))
    .map((each) => each.path)
    .sort()[0];
  const top = isOwn ? homeFolder() : (shared ?? '/');
  const ancestors: string[] = [];
  for (let each = path; each !== top; each = parentOf(each)) ancestors.unshift(parentOf(each));
  if ((ancestors.length === 0 && shared === undefined) || !(isOwn || grants.isDone)) return <div class="crumbs" />;
  return (
    <nav class="crumbs" aria-label="Breadcrumb">
      {shared !== undefined && <a href={href('shared')}>Shared with me</a>}
      {ancestors.map((each) => (
        <a key={each} href={href('browse', each, { at })}>
          <bdi>{folderTitle(each)}</bdi>
        </a>
      ))}
    </nav>
  );
}
