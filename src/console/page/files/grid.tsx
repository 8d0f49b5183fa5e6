// The entries of a folder as rows or tiles. They are grouped in blocks, and a long list renders only the blocks near
// the viewport.

import { useComputed } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { FolderEntry } from '../../api/file-calls.ts';
import { sizeText } from '../../../base/human-format.ts';
import { FileIcon, Icon } from '../parts/icon.tsx';
import { type Actions, MenuButton, showMenu } from '../parts/menu.tsx';
import { Time } from '../parts/time.tsx';
import { audienceText } from '../sharing/audience.ts';
import { childPath, focusAfterNavigation, href, nameOf } from '../state/router.ts';
import { restoreVersions, move } from './actions.tsx';
import { entryActions } from './entry-actions.ts';
import { onGridKey } from './grid-keys.ts';
import { kindOf } from './kinds.ts';
import { type FolderListing, type ListingOrder, order } from './listing.ts';
import { Thumbnail } from './thumbnail.tsx';

interface GridProps {
  readonly listing: FolderListing;
  readonly layout: string;
  readonly mayChange: boolean;
}

/** Divisible by every possible number of tile columns. */
const blockRows = 60;
/** Lists up to this length are rendered in full, so that the browser's find-in-page works. */
const eagerRowsMax = 2000;
const draggedType = 'application/x-offshore-names';

export function Grid({ listing, layout, mayChange }: GridProps) {
  const entries = listing.entries.value;
  const [grid, sentinel] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const [eagerBlocks, setEagerBlocks] = useState(1);
  // The first paint renders only the rows that fit in the viewport.
  const [isFirstPaint, setFirstPaint] = useState(true);
  useEffect(() => setFirstPaint(false), []);
  const blocks = useMemo(
    () =>
      Array.from({ length: Math.ceil(entries.length / blockRows) }, (_, at) =>
        entries.slice(at * blockRows, (at + 1) * blockRows),
      ),
    [entries],
  );
  const activeRow = entries.findIndex(({ name }) => name === listing.active.value);
  useEffect(() => {
    if (!document.activeElement?.closest('[data-keeps-focus], dialog')) focusAfterNavigation(grid.current);
  }, []);
  // Render one block at a time, so that no click waits for a thousand rows.
  useEffect(() => {
    const timer =
      entries.length <= eagerRowsMax && eagerBlocks < blocks.length
        ? setTimeout(() => setEagerBlocks(eagerBlocks + 1), 150)
        : undefined;
    return () => clearTimeout(timer);
  }, [eagerBlocks, blocks, entries]);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (intersections) => intersections.some(({ isIntersecting }) => isIntersecting) && listing.loadMore(),
      { rootMargin: '8000px' },
    );
    if (sentinel.current !== null && entries.length > 0) observer.observe(sentinel.current);
    return () => observer.disconnect();
  }, [listing, entries]);
  useEffect(() => {
    if (grid.current?.matches(':focus-visible'))
      document.getElementById(`row-${activeRow}`)?.scrollIntoView({ block: 'nearest' });
  }, [activeRow]);
  return (
    <>
      <div
        ref={grid}
        class={`grid ${layout}`}
        role="grid"
        tabIndex={0}
        aria-label={nameOf(listing.path)}
        aria-multiselectable
        aria-rowcount={listing.state.value === 'whole' ? entries.length + 1 : -1}
        aria-activedescendant={activeRow < 0 ? undefined : `row-${activeRow}`}
        onKeyDown={(event) => onGridKey(event, listing, mayChange)}
      >
        {layout === 'list' && <HeaderRow listing={listing} />}
        {blocks.map((rows, at) => (
          <Block
            key={at}
            listing={listing}
            layout={layout}
            mayChange={mayChange}
            rows={isFirstPaint ? rows.slice(0, 24) : rows}
            first={at * blockRows}
            isEager={at < eagerBlocks || at === Math.floor(activeRow / blockRows)}
          />
        ))}
      </div>
      <div ref={sentinel} />
    </>
  );
}

function HeaderRow({ listing }: { readonly listing: FolderListing }) {
  const { by, sign } = listing.isLarge ? ({ by: 'name', sign: 1 } as const) : order.value;
  const isAllSelected = listing.selected.value.size >= listing.entries.value.length;
  const columnHeader = (column: ListingOrder['by'], text: string) => (
    <div
      role="columnheader"
      class={column}
      aria-sort={column !== by ? undefined : sign === 1 ? 'ascending' : 'descending'}
    >
      <button
        type="button"
        class="quiet"
        disabled={listing.isLarge}
        onClick={() => {
          order.value = { by: column, sign: (column === by ? sign === -1 : column === 'name') ? 1 : -1 };
        }}
      >
        {text}
      </button>
    </div>
  );
  return (
    <div role="row" class="row heads" aria-rowindex={1}>
      <div role="columnheader" class="check">
        <label>
          <input
            type="checkbox"
            checked={isAllSelected}
            onChange={() => listing.select(isAllSelected ? [] : listing.entries.value)}
          />
          <span class="sr-only">Select all</span>
        </label>
      </div>
      {columnHeader('name', 'Name')}
      <div role="columnheader" class="access">
        {listing.at === undefined ? 'Who has access' : <span class="sr-only">Access</span>}
      </div>
      {columnHeader('mtimeMs', 'Modified')}
      {columnHeader('bytes', 'Size')}
      <div role="columnheader" class="more">
        <span class="sr-only">Actions</span>
      </div>
    </div>
  );
}

function Block({
  listing,
  layout,
  mayChange,
  rows,
  first,
  isEager,
}: GridProps & { readonly rows: readonly FolderEntry[]; readonly first: number; readonly isEager: boolean }) {
  const element = useRef<HTMLDivElement>(null);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (intersections) => setNear(intersections.at(-1)?.isIntersecting === true),
      {
        rootMargin: '1200px',
      },
    );
    if (element.current !== null) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  const isRendered = isEager || isNear;
  // Memoized, so that keyboard navigation does not render the rows again.
  const renderedRows = useMemo(
    () =>
      isRendered &&
      rows.map((entry, at) => (
        <Row key={entry.name} listing={listing} layout={layout} mayChange={mayChange} entry={entry} row={first + at} />
      )),
    [isRendered, rows, listing, layout, mayChange, first],
  );
  return (
    <div ref={element} class="block" role={isRendered ? 'rowgroup' : 'presentation'} style={{ '--rows': rows.length }}>
      {renderedRows}
    </div>
  );
}

function Row({
  listing,
  layout,
  mayChange,
  entry,
  row,
}: GridProps & { readonly entry: FolderEntry; readonly row: number }) {
  const { name } = entry;
  const { path: folder, at } = listing;
  const [path, kind] = [childPath(folder, name), kindOf(entry)];
  const isSelected = useComputed(() => listing.selected.value.has(name)).value;
  const isActive = useComputed(() => listing.active.value === name).value;
  const mark = useComputed(() => listing.marks.value.get(name)).value;
  const onDrag = (event: DragEvent): void => {
    const transfer = event.dataTransfer;
    if (event.type === 'dragstart') {
      transfer?.setData(
        draggedType,
        JSON.stringify({ folder, names: isSelected ? [...listing.selected.value] : [name] }),
      );
      return;
    }
    if (kind !== 'folder' || isSelected || !transfer?.types.includes(draggedType)) return;
    event.preventDefault();
    const dragged =
      event.type === 'drop'
        ? (JSON.parse(transfer.getData(draggedType)) as { folder: string; names: string[] })
        : undefined;
    if (dragged !== undefined && !dragged.names.includes(name)) void move(dragged.folder, dragged.names, path);
  };
  const actions = (): Actions =>
    entryActions(listing, isSelected ? listing.selectedOrFocused() : [entry], { mayChange });
  // On a touch screen this is a long press, which selects.
  const onContextMenu = (event: MouseEvent): void => {
    event.preventDefault();
    if ((event as PointerEvent).pointerType === 'touch') listing.toggle(name);
    else showMenu(new DOMRect(event.clientX, event.clientY), actions());
  };
  return (
    <div
      id={`row-${row}`}
      role="row"
      class={isActive ? 'row is-active' : 'row'}
      aria-rowindex={row + 2}
      aria-selected={isSelected}
      draggable={mayChange}
      onDragStart={onDrag}
      onDragOver={onDrag}
      onDrop={onDrag}
      onContextMenu={onContextMenu}
    >
      <div role="gridcell" class="check">
        <label>
          <input
            type="checkbox"
            tabIndex={-1}
            aria-label={`Select ${name}`}
            checked={isSelected}
            onChange={() => listing.toggle(name)}
          />
        </label>
      </div>
      <div role="gridcell" class="name">
        <a href={href('browse', path, { at })} tabIndex={-1} draggable={false} title={name}>
          {layout === 'tiles' ? (
            <Thumbnail key={entry.content} path={path} at={at} entry={entry} />
          ) : (
            <FileIcon kind={kind} />
          )}
          <bdi>{name}</bdi>
        </a>
        {mark !== undefined && at !== undefined && (
          <span class="mark">
            {mark} since{' '}
            <button type="button" tabIndex={-1} onClick={() => void restoreVersions(folder, [name], at)}>
              Restore
            </button>
          </span>
        )}
      </div>
      <AccessCell listing={listing} entry={entry} />
      <div role="gridcell" class="mtimeMs muted">
        <Time ms={entry.mtimeMs} />
      </div>
      <div role="gridcell" class="bytes muted">
        {entry.children === 0 ? 'Empty' : sizeText(entry.bytes)}
      </div>
      <div role="gridcell" class="more">
        <MenuButton label={`Actions for ${name}`} actions={actions} tabIndex={-1} />
      </div>
    </div>
  );
}

function AccessCell({ listing, entry }: { readonly listing: FolderListing; readonly entry: FolderEntry }) {
  const audience = listing.audienceOf.value?.(entry);
  return (
    <div role="gridcell" class="access muted">
      {entry.kind === 'directory' && (audience?.grants.length ?? 0) > 0 && <Icon name="people" />}
      <bdi>{audience && audienceText(audience)}</bdi>
    </div>
  );
}
