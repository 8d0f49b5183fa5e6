// The frame around every page: the menu, the status bar, and the notices at the bottom.

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { call, hasLoginEnded } from '../state/api.ts';
import { base } from '../state/base.ts';
import { lostMs, sentence } from '../state/news.ts';
import { attempt, notice, undo } from '../state/notice.ts';
import { go, href, loginUrl, place } from '../state/place.ts';
import { logIn, logOut, me } from '../state/session.ts';
import { UploadLine } from '../upload/upload-line.tsx';
import { CopyLink } from './copy-text.tsx';
import { Close, closeDialog, showDialog } from './dialog.tsx';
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
const keys = [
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
  const { page, path, at, query } = place.value;
  const folder = page === 'browse' || page === 'search' || page === 'activity' ? path : '/';
  const search = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if ((event.target as Element).closest('input:not([type=checkbox]), select, dialog')) return;
      const operation = notice.peek()?.operation;
      if (event.key === '/') search.current?.focus();
      else if (event.key === '?') showKeys();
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
              .filter(([name]) => name !== 'cluster' || me.value?.rank !== 'user')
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
                go(href('search', folder, { words: search.current?.value }));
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
          <Button look="quiet" does={showAccount}>
            {me.value?.name}
          </Button>
        </div>
        <Waterline />
      </header>
      <main>{children}</main>
      <footer>
        <UploadLine />
        <div role="status">
          <NoticeLine />
        </div>
      </footer>
    </>
  );
}

function Waterline() {
  const enter = (code: string): Promise<void> => logIn(code).then(closeDialog);
  const lost = lostMs.value;
  const { alarm, text } = hasLoginEnded.value
    ? { alarm: 'look', text: 'You have been logged out. Uploads are paused.' }
    : lost !== undefined
      ? {
          alarm: 'look',
          text: `The gateway is not responding. Last updated at ${clockText(lost)}. Reconnecting…`,
        }
      : (sentence.value ?? { alarm: 'unknown', text: 'Checking cluster status…' });
  return (
    <p class={`status-bar is-${alarm}`} role="status">
      <span>
        {text}{' '}
        {hasLoginEnded.value && (
          <Button does={() => showDialog('Log in', <LoginForm enter={enter} />)}>Log in again</Button>
        )}
      </span>
    </p>
  );
}

function NoticeLine() {
  const shown = notice.value;
  if (shown === undefined) return null;
  const { text, operation, isTrouble } = shown;
  return (
    <div class="line">
      <span class={isTrouble ? 'error' : undefined}>{text}</span>
      {operation !== undefined && <Button does={() => undo(operation)}>Undo</Button>}
      <Button
        look="quiet"
        label="Dismiss"
        does={() => {
          notice.value = undefined;
        }}
      >
        <Icon name="close" />
      </Button>
    </div>
  );
}

function showAccount(): void {
  const hasKey = me.value?.key !== undefined;
  void showDialog(
    hasKey ? `Logged in as ${me.value?.name}` : 'This cluster does not require a login',
    <>
      <div class="stack">
        {hasKey && <Button does={addDevice}>Add a device</Button>}
        <a class="button" href={href('connect')} onClick={closeDialog}>
          Connect an app
        </a>
        <Button does={showKeys}>Keyboard shortcuts</Button>
        {hasKey && <Button does={() => attempt('Could not log out', logOut).then(closeDialog)}>Log out</Button>}
      </div>
      <Close />
    </>,
  );
}

async function addDevice(): Promise<void> {
  const invited = await attempt('Could not create a login link', () => call('addDevice', {}));
  if (invited === undefined) return closeDialog();
  await showDialog(
    'Add a device',
    <>
      <p>
        Scan the code with your phone, or open the link on the other device. The link can be used once, and expires at{' '}
        {clockText(invited.endsMs)}.
      </p>
      <CopyLink url={loginUrl(invited.code)} />
      <Close />
    </>,
  );
}

function showKeys(): void {
  void showDialog(
    'Keyboard shortcuts',
    <>
      <dl>
        {keys.map(([key, does]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <Close />
    </>,
  );
}
