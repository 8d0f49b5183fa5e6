// The frame around every page: the menu, the status bar, and the notices at the bottom.

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { call, isLoggedOut } from '../state/api.ts';
import { base } from '../state/base.ts';
import { disconnectedSinceMs, statusBanner } from '../state/change-feed.ts';
import { attempt, notice, undo } from '../state/notice.ts';
import { navigate, href, loginUrl, route } from '../state/router.ts';
import { logIn, logOut, currentUser } from '../state/session.ts';
import { UploadProgressBar } from '../upload/upload-progress.tsx';
import { CopyLink } from './copy-text.tsx';
import { CloseButton, closeDialog, showDialog } from './dialog.tsx';
import { Icon } from './icon.tsx';
import { LoginForm } from './login.tsx';
import { Button } from './page.tsx';
import { clockText } from './time.tsx';

const pages = [
  ['browse', 'Files'],
  ['activity', 'Activity'],
  ['trash', 'Trash'],
  ['links', 'Links'],
  ['cluster', 'Cluster'],
] as const;
const shortcuts = [
  ['Arrow keys, Home, End', 'Move between items'],
  ['Letters', 'Jump to a name'],
  ['Enter', 'Open'],
  ['Backspace', 'Go to parent folder'],
  ['Space', 'Select'],
  ['Ctrl+A', 'Select all'],
  ['Ctrl+X, Ctrl+C, Ctrl+V', 'Cut, copy, paste'],
  ['F2', 'Rename'],
  ['Delete', 'Delete'],
  ['Ctrl+Z', 'Undo'],
  ['/', 'Search'],
  ['?', 'Show keyboard shortcuts'],
] as const;

export function Frame({ children }: { readonly children: ComponentChildren }) {
  const { page, path, at, query } = route.value;
  const folder = page === 'browse' || page === 'search' || page === 'activity' ? path : '/';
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
        <div class="bar">
          <a class="brand" href={`${base}/`}>
            OFFSHORE
          </a>
          <nav aria-label="Main">
            {pages
              .filter(([name]) => name !== 'cluster' || currentUser.value?.rank !== 'user')
              .map(([name, text]) => (
                <a
                  key={name}
                  href={name === 'browse' ? `${base}/` : href(name, name === 'activity' ? folder : '/')}
                  aria-current={name === page ? 'page' : undefined}
                >
                  {text}
                </a>
              ))}
          </nav>
          <search>
            <form
              onSubmit={(event) => {
                event.preventDefault();
                navigate(href('search', folder, { words: search.current?.value }));
              }}
            >
              <input
                ref={search}
                type="search"
                aria-label="Search"
                placeholder="Search"
                defaultValue={query.get('words') ?? ''}
              />
            </form>
          </search>
          <Button variant="quiet" onClick={showAccount}>
            {currentUser.value?.name}
          </Button>
        </div>
        <StatusBar />
      </header>
      <main>{children}</main>
      <footer>
        <UploadProgressBar />
        <div role="status">
          <NoticeBar />
        </div>
      </footer>
    </>
  );
}

function StatusBar() {
  const submitCode = (code: string): Promise<void> => logIn(code).then(closeDialog);
  const disconnectedMs = disconnectedSinceMs.value;
  const { alarm, text } = isLoggedOut.value
    ? { alarm: 'look', text: 'You have been logged out. Uploads are paused.' }
    : disconnectedMs !== undefined
      ? {
          alarm: 'look',
          text: `The gateway is not responding. Last updated at ${clockText(disconnectedMs)}. Reconnecting…`,
        }
      : (statusBanner.value ?? { alarm: 'unknown', text: 'Checking cluster status…' });
  return (
    <p class={`status-bar is-${alarm}`} role="status">
      <span>
        {text}{' '}
        {isLoggedOut.value && (
          <Button onClick={() => showDialog('Log in', <LoginForm onLogin={submitCode} />)}>Log in again</Button>
        )}
      </span>
    </p>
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

function showAccount(): void {
  const hasKey = currentUser.value?.key !== undefined;
  void showDialog(
    hasKey ? `Logged in as ${currentUser.value?.name}` : 'This cluster does not require a login',
    <>
      <div class="stack">
        {hasKey && <Button onClick={addDevice}>Add a device</Button>}
        <a class="button" href={href('connect')} onClick={closeDialog}>
          Connect an app
        </a>
        <Button onClick={showShortcuts}>Keyboard shortcuts</Button>
        {hasKey && <Button onClick={() => attempt('Could not log out', logOut).then(closeDialog)}>Log out</Button>}
      </div>
      <CloseButton />
    </>,
  );
}

async function addDevice(): Promise<void> {
  const invitation = await attempt('Could not create a login link', () => call('addDevice', {}));
  if (invitation === undefined) return closeDialog();
  await showDialog(
    'Add a device',
    <>
      <p>
        Scan the code with your phone, or open the link on the other device. The link can be used once, and expires at{' '}
        {clockText(invitation.endsMs)}.
      </p>
      <CopyLink url={loginUrl(invitation.code)} />
      <CloseButton />
    </>,
  );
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
