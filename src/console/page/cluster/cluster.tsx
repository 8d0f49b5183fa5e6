// `/cluster/…`: the pages for operators.

import type { FunctionComponent } from 'preact';
import { Empty, Page } from '../parts/page.tsx';
import { managePages, sectionOf } from '../parts/sidebar.tsx';
import { href, route } from '../state/router.ts';
import { currentUser, mayAdminister } from '../state/session.ts';
import { AddMachine } from './add-machine.tsx';
import { Alarms } from './alarms.tsx';
import { Backups } from './backups.tsx';
import { AuditLog, Events } from './events.tsx';
import { Load } from './load.tsx';
import { Machines } from './machines.tsx';
import { Overview } from './overview.tsx';
import { People } from './people.tsx';
import { Settings } from './settings.tsx';
import { Setup } from './setup.tsx';

const pages: Readonly<Record<string, FunctionComponent>> = {
  '/setup': Setup,
  '/machines': Machines,
  '/add': AddMachine,
  '/people': People,
  '/backups': Backups,
  '/alarms': Alarms,
  '/events': Events,
  '/load': Load,
  '/audit': AuditLog,
  '/settings': Settings,
};
const adminPages: Readonly<Record<string, string>> = {
  '/setup': 'Setup',
  '/add': 'Add a machine',
  '/backups': 'Backups',
  '/alarms': 'Alarms',
};
const monitoringPages = [
  ['/events', 'Events'],
  ['/load', 'Load'],
  ['/audit', 'Audit log'],
] as const;

export function Cluster() {
  const { path } = route.value;
  const user = currentUser.value;
  if (user?.rank === 'user')
    return (
      <Page title="Manage">
        <Empty icon="lock">You must be in the “operators” group to view these pages.</Empty>
      </Page>
    );
  const Content = pages[path] ?? Overview;
  const deniedTitle = mayAdminister() ? undefined : adminPages[path];
  return (
    <>
      <div class="narrow">
        <Tabs label="Manage" pages={managePages} current={sectionOf(path)} />
      </div>
      {sectionOf(path) === '/events' && <Tabs label="Monitoring" pages={monitoringPages} current={path} />}
      {deniedTitle === undefined ? (
        <Content />
      ) : (
        <Page title={deniedTitle}>
          <Empty icon="lock">
            {user?.key === undefined
              ? path === '/add'
                ? 'An open cluster needs no invitation. Run “offshore --role=seeder” on the new machine, with the addresses of the trackers.'
                : 'This page requires a closed cluster. Run “offshore secure” to close it.'
              : 'This page requires an administrator. Root can appoint one under People.'}
          </Empty>
        </Page>
      )}
    </>
  );
}

function Tabs({
  label,
  pages: tabs,
  current,
}: {
  readonly label: string;
  readonly pages: readonly (readonly [string, string, ...string[]])[];
  readonly current: string;
}) {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(([path, text]) => (
        <a key={path} href={href('cluster', path)} aria-current={path === current ? 'page' : undefined}>
          {text}
        </a>
      ))}
    </nav>
  );
}
