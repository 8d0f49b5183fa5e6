// The console's entry point in the browser: logs in, then shows the page for the current URL.

import { useSignal } from '@preact/signals';
import { type FunctionComponent, render } from 'preact';
import { useEffect } from 'preact/hooks';
import { Browse } from './files/browse.tsx';
import { Dialogs } from './parts/dialog.tsx';
import { Frame } from './parts/frame.tsx';
import { Login } from './parts/login.tsx';
import { Trouble } from './parts/page.tsx';
import { askEarly, type Failure, toFailure } from './state/api.ts';
import { followNews } from './state/news.ts';
import { followLinks, go, href, place } from './state/place.ts';
import { me } from './state/session.ts';
import { useAnswer } from './state/use-answer.ts';
import { sortedMax } from './files/listing.ts';

const later: Readonly<Record<string, () => Promise<FunctionComponent>>> = {
  search: async () => (await import('./files/search.tsx')).Search,
  activity: async () => (await import('./files/activity.tsx')).Activity,
  trash: async () => (await import('./files/trash.tsx')).Trash,
  links: async () => (await import('./files/links.tsx')).Links,
  connect: async () => (await import('./files/connect.tsx')).Connect,
  cluster: async () => (await import('./cluster/cluster.tsx')).Cluster,
};

function Later({ load }: { readonly load: () => Promise<FunctionComponent> }) {
  const loaded = useSignal<{ readonly Shown?: FunctionComponent; readonly failure?: Failure }>({});
  useEffect(() => {
    load().then(
      (Shown) => {
        loaded.value = { Shown };
      },
      (error: unknown) => {
        loaded.value = { failure: toFailure(error) };
      },
    );
  }, [load, loaded]);
  const { Shown, failure } = loaded.value;
  return Shown === undefined ? <Trouble failure={failure} /> : <Shown />;
}

function Home() {
  const { item: home, failure } = useAnswer('home', {});
  useEffect(() => {
    if (home !== undefined) go(href('browse', home), 'replace');
  }, [home]);
  return <Trouble failure={failure} />;
}

function Console() {
  const { page } = place.value;
  const load = Object.hasOwn(later, page) ? later[page] : undefined;
  if (me.value === undefined || place.value.code !== undefined) return <Login />;
  return (
    <>
      <Frame>{page === 'home' ? <Home /> : load === undefined ? <Browse /> : <Later key={page} load={load} />}</Frame>
      <Dialogs />
    </>
  );
}

const { page, path, at, code } = place.value;
if (code === undefined && page === 'home') askEarly('home', {});
if (code === undefined && page === 'browse') {
  askEarly('stat', { path, at });
  askEarly('list', { path, at, limit: sortedMax + 1 });
}
followLinks();
followNews();
render(<Console />, document.body);
