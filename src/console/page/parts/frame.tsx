// The frame around every page: the menu, the status bar (`Waterline`), and the notices at the bottom.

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
  ['Arrows, Home, End', 'move in a folder'],
  ['Letters', 'jump to a name'],
  ['Enter', 'open'],
  ['Backspace', 'go to the folder above'],
  ['Space', 'choose'],
  ['Ctrl+A', 'choose all'],
  ['Ctrl+X, Ctrl+C, Ctrl+V', 'cut, copy, paste'],
  ['F2', 'rename'],
  ['Delete', 'delete'],
  ['Ctrl+Z', 'undo'],
  ['/', 'search'],
  ['?', 'show this list'],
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
          <nav aria-label="Pages">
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
    ? { alarm: 'look', text: 'Your login has ended. Uploads wait.' }
    : lost !== undefined
      ? {
          alarm: 'look',
          text: `The gateway does not answer. You see things as of ${clockText(lost)}. The page keeps trying.`,
        }
      : (sentence.value ?? { alarm: 'unknown', text: 'Asking the cluster…' });
  return (
    <p class={`waterline is-${alarm}`} role="status">
      <span>
        {text}{' '}
        {hasLoginEnded.value && (
          <Button does={() => showDialog('Log in', <LoginForm enter={enter} />)}>Log in again to go on</Button>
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
      <span class={isTrouble ? 'act' : undefined}>{text}</span>
      {operation !== undefined && <Button does={() => undo(operation)}>Undo</Button>}
      <Button
        look="quiet"
        label="Hide this line"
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
    hasKey ? `Logged in as ${me.value?.name}` : 'This cluster asks for no login',
    <>
      <div class="stack">
        {hasKey && <Button does={addDevice}>Add a device</Button>}
        <a class="button" href={href('connect')} onClick={closeDialog}>
          Connect a program
        </a>
        <Button does={showKeys}>Show keyboard shortcuts</Button>
        {hasKey && <Button does={() => attempt('You are still logged in', logOut).then(closeDialog)}>Log out</Button>}
      </div>
      <Close />
    </>,
  );
}

async function addDevice(): Promise<void> {
  const invited = await attempt('No link was made', () => call('addDevice', {}));
  if (invited === undefined) return closeDialog();
  await showDialog(
    'Add a device',
    <>
      <p>Scan the code with your phone, or open the link there. It works once, until {clockText(invited.endsMs)}.</p>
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
