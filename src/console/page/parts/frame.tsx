// The frame around every page: the header, the navigation, the status bar, and the notices at the bottom.

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { LoginForm } from '../account/login.tsx';
import { isLoggedOut } from '../state/api.ts';
import { base } from '../state/base.ts';
import { disconnectedSinceMs, statusBanner } from '../state/change-feed.ts';
import { attempt, notice, undo } from '../state/notice.ts';
import { accounts } from '../state/people.ts';
import { href, navigate, route } from '../state/router.ts';
import { currentUser, logOut } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { UploadProgressBar } from '../upload/upload-progress.tsx';
import { Avatar } from './avatar.tsx';
import { CloseButton, closeDialog, showDialog } from './dialog.tsx';
import { Icon, Logo } from './icon.tsx';
import { type Actions, Menu, MenuButton } from './menu.tsx';
import { Button } from './page.tsx';
import { Sidebar } from './sidebar.tsx';
import { clockText } from './time.tsx';
import { withoutPadding } from './typed-text.ts';

const shortcuts = [
  ['Arrow keys, Home, End', 'Move between items'],
  ['Letters', 'Jump to a name'],
  ['Enter', 'Open'],
  ['Backspace', 'Go to parent folder'],
  ['Space', 'Select'],
  ['Ctrl+A', 'Select all'],
  ['Ctrl+X, Ctrl+C, Ctrl+V', 'Cut, copy, paste'],
  ['Shift+F10', 'Open the menu'],
  ['F2', 'Rename'],
  ['Delete', 'Delete'],
  ['Ctrl+Z', 'Undo'],
  ['/', 'Search'],
  ['?', 'Show keyboard shortcuts'],
] as const;

export function Frame({ children }: { readonly children: ComponentChildren }) {
  const { page, at, query } = route.value;
  const name = currentUser.value?.name ?? '';
  const users = useQuery('users', {}, page === 'cluster' ? 3000 : 60_000).item;
  useEffect(() => {
    if (users !== undefined && JSON.stringify(users) !== JSON.stringify(accounts.peek())) accounts.value = users;
  }, [users]);
  const search = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if ((event.target as Element).closest('input:not([type=checkbox]), select, dialog')) return;
      const operation = notice.peek()?.operation;
      if (event.key === '/') search.current?.focus();
      else if (event.key === '?') showShortcuts();
      else if (event.key === 'z' && (event.ctrlKey || event.metaKey) && operation !== undefined) void undo(operation);
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  useEffect(() => void document.documentElement.classList.toggle('past', at !== undefined), [at]);
  return (
    <>
      <header>
        <a class="brand" href={`${base}/`} aria-label="OFFSHORE">
          <Logo />
          <span class="wide">OFFSHORE</span>
        </a>
        <search>
          <Icon name="search" />
          <form
            onSubmit={(event) => {
              event.preventDefault();
              navigate(href('search', '/', { words: withoutPadding(search.current?.value ?? '') }));
            }}
          >
            <input
              ref={search}
              type="search"
              aria-label="Search"
              placeholder="Search all files"
              defaultValue={query.get('words') ?? ''}
            />
          </form>
        </search>
        <MenuButton label={`Account of ${name}`} actions={accountActions}>
          <Avatar name={name} />
        </MenuButton>
      </header>
      <Sidebar />
      <StatusBar />
      <main>{children}</main>
      <footer>
        <Menu />
        <UploadProgressBar />
        <div role="status">
          <NoticeBar />
        </div>
      </footer>
    </>
  );
}

function StatusBar() {
  const disconnectedMs = disconnectedSinceMs.value;
  const { alarm, text } = isLoggedOut.value
    ? { alarm: 'look', text: 'You have been logged out. Uploads are paused.' }
    : disconnectedMs !== undefined
      ? {
          alarm: 'look',
          text: `The gateway is not responding. Last updated at ${clockText(disconnectedMs)}. Reconnecting…`,
        }
      : (statusBanner.value ?? { alarm: 'none', text: '' });
  return (
    <div class="status-bar" role="status">
      {alarm !== 'none' && (
        <p class={`callout is-${alarm}`}>
          <Icon name="warning" />
          <span>{text}</span>
          {isLoggedOut.value && (
            <Button
              onClick={() =>
                showDialog(
                  'Log in',
                  <>
                    <LoginForm onLogin={closeDialog} />
                    <CloseButton />
                  </>,
                )
              }
            >
              Log in again
            </Button>
          )}
        </p>
      )}
    </div>
  );
}

function NoticeBar() {
  const current = notice.value;
  if (current === undefined) return null;
  const { text, operation, isError } = current;
  return (
    <div class="line">
      <span class={isError ? 'error' : undefined}>{text}</span>
      {operation !== undefined && <Button onClick={() => undo(operation)}>Undo</Button>}
      <Button
        variant="quiet"
        label="Dismiss"
        onClick={() => {
          notice.value = undefined;
        }}
      >
        <Icon name="close" />
      </Button>
    </div>
  );
}

function accountActions(): Actions {
  const hasKey = currentUser.value?.key !== undefined;
  return [
    hasKey && { text: 'Account', icon: 'person', url: href('account') },
    hasKey && {
      text: 'Add a device',
      icon: 'phone',
      run: () =>
        attempt('Could not create a login link', async () => (await import('../account/account.tsx')).addDevice()),
    },
    { text: 'Connect an app', icon: 'laptop', url: href('connect') },
    { text: 'Keyboard shortcuts', icon: 'list', run: showShortcuts },
    hasKey && { text: 'Log out', icon: 'exit', run: () => attempt('Could not log out', logOut) },
  ];
}

function showShortcuts(): void {
  void showDialog(
    'Keyboard shortcuts',
    <>
      <dl>
        {shortcuts.map(([key, description]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{description}</dd>
          </div>
        ))}
      </dl>
      <CloseButton />
    </>,
  );
}
