// One popup menu at a time, at a button or at the pointer. It returns the focus to where it was.

import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Icon, type IconName } from './icon.tsx';

/** An entry of a menu or a toolbar. With `url` it is a link. */
export interface Action {
  readonly text: string;
  readonly icon: IconName;
  readonly run?: () => unknown;
  readonly url?: string;
  readonly isDownload?: boolean;
}

/** False entries are left out. */
export type Actions = readonly (Action | false)[];

const openMenu = signal<
  { readonly actions: Actions; readonly at: DOMRect; readonly opener: Element | null } | undefined
>(undefined);

export function showMenu(at: DOMRect, actions: Actions): void {
  openMenu.value = { actions, at, opener: document.activeElement };
}

export function MenuButton({
  label,
  actions,
  children,
  tabIndex,
}: {
  readonly label: string;
  readonly actions: () => Actions;
  readonly children?: ComponentChildren;
  readonly tabIndex?: number;
}) {
  return (
    <button
      type="button"
      class="quiet"
      aria-label={label}
      aria-haspopup="menu"
      tabIndex={tabIndex}
      onClick={({ currentTarget }) => showMenu(currentTarget.getBoundingClientRect(), actions())}
    >
      {children ?? <Icon name="more" />}
    </button>
  );
}

export function ActionButtons({ actions, role }: { readonly actions: Actions; readonly role?: 'menuitem' }) {
  return actions
    .filter((action) => action !== false)
    .map(({ text, icon, run, url, isDownload }) => {
      const content = (
        <>
          <Icon name={icon} />
          <span>{text}</span>
        </>
      );
      const onClick = (): void => {
        close();
        void run?.();
      };
      // A link must stay in the document until the browser has followed it.
      return url === undefined ? (
        <button key={text} type="button" role={role} onClick={onClick}>
          {content}
        </button>
      ) : (
        <a key={text} class="button" role={role} href={url} download={isDownload} onClick={() => setTimeout(close)}>
          {content}
        </a>
      );
    });
}

export function Menu() {
  const element = useRef<HTMLDivElement>(null);
  const current = openMenu.value;
  useLayoutEffect(() => {
    const menu = element.current;
    if (menu === null || current === undefined) return undefined;
    const [{ at }, { offsetWidth: width, offsetHeight: height }] = [current, menu];
    const left = at.width === 0 ? at.left : at.right - width;
    menu.style.left = `${Math.max(8, Math.min(left, innerWidth - width - 8))}px`;
    menu.style.top = `${at.bottom + height + 8 < innerHeight ? at.bottom + 4 : Math.max(8, at.top - height - 4)}px`;
    (menu.firstElementChild as HTMLElement | null)?.focus({ preventScroll: true });
    const closeOutside = ({ target }: Event): void =>
      void ((target instanceof Node && menu.contains(target)) || close());
    const types = ['pointerdown', 'wheel', 'popstate'];
    for (const type of types) addEventListener(type, closeOutside);
    return () => {
      for (const type of types) removeEventListener(type, closeOutside);
    };
  }, [current]);
  return current === undefined ? null : (
    <div ref={element} class="menu" role="menu" onKeyDown={onMenuKey}>
      <ActionButtons actions={current.actions} role="menuitem" />
    </div>
  );
}

function onMenuKey(event: KeyboardEvent): void {
  const items = [...(event.currentTarget as Element).children] as HTMLElement[];
  const at = items.indexOf(event.target as HTMLElement);
  const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
  event.stopPropagation();
  if (next !== undefined) items.at(next % items.length)?.focus();
  else if (event.key === 'Escape' || event.key === 'Tab') close();
  else return;
  event.preventDefault();
}

function close(): void {
  (openMenu.peek()?.opener as HTMLElement | undefined)?.focus({ preventScroll: true });
  openMenu.value = undefined;
}
