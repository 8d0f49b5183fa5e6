// The console's entry point in the browser: logs in, then shows the page for the current URL.

import { type FunctionComponent, render } from 'preact';
import { useEffect } from 'preact/hooks';
import { Login, OpenIdReturn } from './account/login.tsx';
import { approvalRequest } from './account/approval-request.ts';
import { Browse } from './files/browse.tsx';
import { Dialogs } from './parts/dialog.tsx';
import { Frame } from './parts/frame.tsx';
import { lazy } from './parts/lazy.tsx';
import { ErrorMessage } from './parts/page.tsx';
import { prefetch } from './state/api.ts';
import { followChangeFeed } from './state/change-feed.ts';
import { interceptLinks, navigate, href, route } from './state/router.ts';
import { currentUser } from './state/session.ts';
import { useQuery } from './state/use-query.ts';
import { sortedMax } from './files/listing.ts';

const pages: Readonly<Record<string, FunctionComponent>> = {
  home: Home,
  search: lazy(async () => (await import('./files/search.tsx')).Search),
  activity: lazy(async () => (await import('./files/activity.tsx')).Activity),
  trash: lazy(async () => (await import('./files/trash.tsx')).Trash),
  shared: lazy(async () => (await import('./sharing/shared.tsx')).Shared),
  links: lazy(async () => (await import('./sharing/links.tsx')).Links),
  connect: lazy(async () => (await import('./account/connect.tsx')).Connect),
  account: lazy(async () => (await import('./account/account.tsx')).Account),
  cluster: lazy(async () => (await import('./cluster/cluster.tsx')).Cluster),
};

const Approval = lazy(async () => (await import('./account/approval.tsx')).Approval);

const Certificate = lazy(async () => (await import('./account/certificate.tsx')).Certificate);

function Home() {
  const { item: home, failure } = useQuery('home', {});
  useEffect(() => {
    if (home !== undefined) navigate(href('browse', home), 'replace');
  }, [home]);
  return <ErrorMessage failure={failure} />;
}

function Console() {
  const { page } = route.value;
  const Content = (Object.hasOwn(pages, page) && pages[page]) || Browse;
  if (page === 'openid') return <OpenIdReturn />;
  if (page === 'certificate') return <Certificate />;
  if (currentUser.value === undefined || route.value.code !== undefined) return <Login />;
  if (approvalRequest.value !== undefined) return <Approval {...approvalRequest.value} />;
  return (
    <>
      <Frame>
        <Content />
      </Frame>
      <Dialogs />
    </>
  );
}

const { page, path, at, code } = route.value;
if (code === undefined && page === 'home') prefetch('home', {});
if (code === undefined && page === 'browse') {
  prefetch('stat', { path, at });
  prefetch('list', { path, at, limit: sortedMax + 1 });
}
interceptLinks();
followChangeFeed();
render(<Console />, document.body);
