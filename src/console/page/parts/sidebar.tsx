// The main navigation: a sidebar with the health and free space at its foot, or on a phone the tabs at the bottom.

import type { ComponentChildren } from 'preact';
import { sizeText } from '../../../base/human-format.ts';
import { base } from '../state/base.ts';
import { isDisconnected, statusBanner } from '../state/change-feed.ts';
import { folderTitle, homeFolder } from '../state/people.ts';
import { childPath, href, route } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { Icon, type IconName } from './icon.tsx';
import { Meter } from './page.tsx';

export const managePages = [
  ['/', 'Overview', 'gauge'],
  ['/machines', 'Machines', 'machine'],
  ['/people', 'People', 'person'],
  ['/backups', 'Backups', 'cloud'],
  ['/alarms', 'Alarms', 'bell'],
  ['/events', 'Monitoring', 'chart'],
  ['/settings', 'Settings', 'settings'],
] as const;

/** The entry of `managePages` that a page belongs to. */
export function sectionOf(path: string): string {
  return { '/setup': '/', '/add': '/machines', '/load': '/events', '/audit': '/events' }[path] ?? path;
}

export function Sidebar() {
  const { page, path } = route.value;
  const user = currentUser.value;
  const isInHome = `${path}/`.startsWith(childPath(homeFolder(), ''));
  const current = page === 'browse' && !isInHome ? 'shared' : page;
  const link = (name: string, icon: IconName, text: ComponentChildren, url = href(name)) => (
    <a
      href={url}
      class={name === 'cluster' ? 'narrow' : undefined}
      aria-current={name === current ? 'page' : undefined}
    >
      <Icon name={icon} />
      <span>{text}</span>
    </a>
  );
  return (
    <nav class="sidebar" aria-label="Main">
      {link('browse', 'folder', folderTitle(homeFolder()), `${base}/`)}
      {user?.key !== undefined &&
        link(
          'shared',
          'people',
          <>
            Shared<span class="wide">{user.uid === 0 ? ' folders' : ' with me'}</span>
          </>,
        )}
      {link('links', 'link', 'Links')}
      {link('activity', 'clock', 'Activity')}
      {link('trash', 'trash', 'Trash')}
      {user?.rank !== 'user' && (
        <>
          {link('cluster', 'settings', 'Manage')}
          <div class="wide">
            <p>Manage</p>
            {managePages.map(([to, text, icon]) => (
              <a
                key={to}
                href={href('cluster', to)}
                aria-current={page === 'cluster' && sectionOf(path) === to ? 'page' : undefined}
              >
                <Icon name={icon} />
                {text}
              </a>
            ))}
          </div>
        </>
      )}
      <Summary />
    </nav>
  );
}

function Summary() {
  const banner = statusBanner.value;
  // It waits for the banner, so that it does not compete with the first listing.
  const space = useQuery('room', banner && { path: homeFolder() }).item;
  const total = (space?.usedBytes ?? 0) + (space?.freeBytes ?? 0);
  return (
    <div class="summary wide">
      {banner === undefined && <span>Checking cluster status…</span>}
      {banner?.alarm === 'none' && !isDisconnected.value && (
        <span class="named">
          <Icon name={banner.isSingleCopy ? 'warning' : 'shield'} class={banner.isSingleCopy ? 'warning' : 'success'} />
          {banner.text}
        </span>
      )}
      {space !== undefined && (
        <>
          <Meter label="Space used" used={space.usedBytes} total={total} />
          <span>
            {sizeText(space.usedBytes)} of {sizeText(total)} used
          </span>
        </>
      )}
    </div>
  );
}
