// `/cluster/…`: the pages for operators.

import { Page } from '../parts/page.tsx';
import { href, place } from '../state/place.ts';
import { me } from '../state/session.ts';
import { AddMachine } from './add-machine.tsx';
import { Audit, Events } from './events.tsx';
import { Load } from './load.tsx';
import { Machines } from './machines.tsx';
import { Overview } from './overview.tsx';
import { People } from './people.tsx';
import { Settings } from './settings.tsx';

const pages = [
  { path: '/', text: 'Overview', Shown: Overview },
  { path: '/machines', text: 'Machines', Shown: Machines },
  { path: '/add', text: 'Add a machine', Shown: AddMachine },
  { path: '/events', text: 'Events', Shown: Events },
  { path: '/load', text: 'Load', Shown: Load },
  { path: '/people', text: 'People and keys', Shown: People },
  { path: '/audit', text: 'Audit', Shown: Audit },
  { path: '/settings', text: 'Settings', Shown: Settings },
] as const;

export function Cluster() {
  if (me.value?.rank === 'user')
    return (
      <Page title="Cluster">
        <p class="empty">These pages are for the group “operators”.</p>
      </Page>
    );
  const page = pages.find(({ path }) => path === place.value.path) ?? pages[0];
  return (
    <>
      <nav class="tabs" aria-label="Cluster">
        {pages.map(({ path, text }) => (
          <a key={path} href={href('cluster', path)} aria-current={path === page.path ? 'page' : undefined}>
            {text}
          </a>
        ))}
      </nav>
      <page.Shown />
    </>
  );
}
