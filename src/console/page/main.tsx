// The console's entry point in the browser: logs in, then shows the page for the current URL.

import { useSignal } from '@preact/signals';
import { type FunctionComponent, render } from 'preact';
import { useEffect } from 'preact/hooks';
import { Browse } from './files/browse.tsx';
import { Dialogs } from './parts/dialog.tsx';
import { Frame } from './parts/frame.tsx';
import { Login } from './parts/login.tsx';
import { ErrorMessage } from './parts/page.tsx';
import { prefetch, type ApiError, toApiError } from './state/api.ts';
import { followChangeFeed } from './state/change-feed.ts';
import { interceptLinks, navigate, href, route } from './state/router.ts';
import { currentUser } from './state/session.ts';
import { useQuery } from './state/use-query.ts';
import { sortedMax } from './files/listing.ts';

const lazyPages: Readonly<Record<string, () => Promise<FunctionComponent>>> = {
  search: async () => (await import('./files/search.tsx')).Search,
  activity: async () => (await import('./files/activity.tsx')).Activity,
  trash: async () => (await import('./files/trash.tsx')).Trash,
  links: async () => (await import('./files/links.tsx')).Links,
  connect: async () => (await import('./files/connect.tsx')).Connect,
  cluster: async () => (await import('./cluster/cluster.tsx')).Cluster,
};

function LazyPage({ load }: { readonly load: () => Promise<FunctionComponent> }) {
  const loaded = useSignal<{ readonly Component?: FunctionComponent; readonly failure?: ApiError }>({});
  useEffect(() => {
    load().then(
      (Component) => {
        loaded.value = { Component };
      },
      (error: unknown) => {
        loaded.value = { failure: toApiError(error) };
      },
    );
  }, [load, loaded]);
  const { Component, failure } = loaded.value;
  return Component === undefined ? <ErrorMessage failure={failure} /> : <Component />;
}

function Home() {
  const { item: home, failure } = useQuery('home', {});
  useEffect(() => {
    if (home !== undefined) navigate(href('browse', home), 'replace');
  }, [home]);
  return <ErrorMessage failure={failure} />;
}

function Console() {
  const { page } = route.value;
  const load = Object.hasOwn(lazyPages, page) ? lazyPages[page] : undefined;
  if (currentUser.value === undefined || route.value.code !== undefined) return <Login />;
  return (
    <>
      <Frame>
        {page === 'home' ? <Home /> : load === undefined ? <Browse /> : <LazyPage key={page} load={load} />}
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
