// `/cluster/…`: the pages for operators.

import { Page } from '../parts/page.tsx';
import { href, route } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { AddMachine } from './add-machine.tsx';
import { AuditLog, Events } from './events.tsx';
import { Load } from './load.tsx';
import { Machines } from './machines.tsx';
import { Overview } from './overview.tsx';
import { Users } from './users.tsx';
import { Settings } from './settings.tsx';

const pages = [
  { path: '/', text: 'Overview', Component: Overview },
  { path: '/machines', text: 'Machines', Component: Machines },
  { path: '/add', text: 'Add a machine', Component: AddMachine },
  { path: '/events', text: 'Events', Component: Events },
  { path: '/load', text: 'Load', Component: Load },
  { path: '/people', text: 'Users and keys', Component: Users },
  { path: '/audit', text: 'Audit log', Component: AuditLog },
  { path: '/settings', text: 'Settings', Component: Settings },
] as const;

export function Cluster() {
  if (currentUser.value?.rank === 'user')
    return (
      <Page title="Cluster">
        <p class="empty">You must be in the “operators” group to view these pages.</p>
      </Page>
    );
  const page = pages.find(({ path }) => path === route.value.path) ?? pages[0];
  return (
    <>
      <nav class="tabs" aria-label="Cluster">
        {pages.map(({ path, text }) => (
          <a key={path} href={href('cluster', path)} aria-current={path === page.path ? 'page' : undefined}>
            {text}
          </a>
        ))}
      </nav>
      <page.Component />
    </>
  );
}
