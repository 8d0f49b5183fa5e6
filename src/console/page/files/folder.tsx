// A folder: its header with buttons, its entries, and the bar for the selection. Files can be dropped anywhere on it.

import { useComputed, useSignal } from '@preact/signals';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Entry } from '../../api/file-calls.ts';
import { countText, numberText, sizeText } from '../../../base/words.ts';
import { Icon } from '../parts/icon.tsx';
import { Button, Loading, Title, Trouble } from '../parts/page.tsx';
import { call } from '../state/api.ts';
import { folderNews, isResting } from '../state/news.ts';
import { ownChanges } from '../state/notice.ts';
import { go, href, nameOf, place } from '../state/place.ts';
import { remember, remembered } from '../state/session.ts';
import { dropped, picked } from '../upload/found-files.ts';
import { upload } from '../upload/upload.tsx';
import { askFolderName, askName, bringBack, clipboard, downloadUrl, paste, remove } from './actions.tsx';
import { Grid } from './grid.tsx';
import { kindOf } from './kinds.ts';
import { Listing, rowsMax, sortedMax } from './listing.ts';
import { askWhereTo } from './move-dialog.tsx';
import { askShare } from './share-dialog.tsx';

export function Folder({
  path,
  at,
  entry,
}: {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: Entry;
}) {
  const isLarge = (entry.children ?? 0) > sortedMax;
  const listing = useMemo(() => new Listing(path, at, isLarge), [path, at, isLarge]);
  const mayAdd = entry.mayWrite && at === undefined;
  const [wished, isOver] = [useSignal(remembered(`look ${path}`)), useDrops(mayAdd ? path : undefined)];
  const entries = listing.entries.value;
  const hasPictures = useMemo(
    () => 2 * entries.slice(0, 200).filter((each) => kindOf(each) === 'picture').length > Math.min(200, entries.length),
    [entries],
  );
  const look = wished.value ?? (hasPictures ? 'tiles' : 'list');
  const [filePicker, folderPicker] = [useRef<HTMLInputElement>(null), useRef<HTMLInputElement>(null)];
  useReloads(listing, entry);
  const onPick = ({ currentTarget: input }: { readonly currentTarget: HTMLInputElement }): void => {
    upload(path, picked([...(input.files ?? [])]));
    input.value = '';
  };
  const turnLook = (): void => {
    wished.value = look === 'list' ? 'tiles' : 'list';
    remember(`look ${path}`, wished.value);
  };
  return (
    <div class={isOver ? 'folder is-over' : 'folder'}>
      <div class="head">
        <Title text={nameOf(path)} />
        <div class="buttons tools">
          {mayAdd && (
            <>
              <Button look="primary" does={() => filePicker.current?.click()}>
                <Icon name="up" />
                Upload
              </Button>
              <span class="wide">
                <Button does={() => folderPicker.current?.click()}>Upload folder</Button>
              </span>
              <Button isOff={isResting.value} does={() => askFolderName(path)}>
                New folder
              </Button>
              {clipboard.value !== undefined && <Button does={() => paste(path)}>Paste</Button>}
              <input ref={filePicker} type="file" multiple hidden onChange={onPick} />
              <input ref={folderPicker} type="file" {...{ webkitdirectory: true }} hidden onChange={onPick} />
            </>
          )}
          <Button look="quiet" label={look === 'list' ? 'Grid view' : 'List view'} does={turnLook}>
            <Icon name={look === 'list' ? 'tiles' : 'list'} />
          </Button>
          {at === undefined && !place.value.query.has('time') && (
            <Button look="quiet" label="Time machine" does={() => go(href('browse', path, { time: '' }))}>
              <Icon name="clock" />
              <span class="wide">Time machine</span>
            </Button>
          )}
        </div>
      </div>
      {isLarge && (
        <label class="field">
          This folder has {numberText(entry.children ?? 0)} items, too many to sort by size or date. Show names that
          begin with
          <input
            type="search"
            autocapitalize="none"
            onInput={({ currentTarget }) => listing.beginWith(currentTarget.value)}
          />
        </label>
      )}
      {entries.length > 0 && <Grid listing={listing} look={look} mayChange={mayAdd} />}
      <Trouble failure={listing.failure.value} />
      {entries.length === 0 &&
        listing.failure.value === undefined &&
        (listing.state.value === 'loading' ? (
          <Loading />
        ) : (
          <p class="empty">
            {isLarge
              ? 'No matching items.'
              : at !== undefined
                ? 'This folder was empty at that time.'
                : mayAdd
                  ? 'Nothing here yet. Drop files on this page, or click Upload.'
                  : 'Nothing here yet.'}
          </p>
        ))}
      {entries.length >= rowsMax && (
        <p class="empty">
          Showing the first {numberText(entries.length)} items. Type the beginning of a name above to see others.
        </p>
      )}
      {entries.length > 0 && listing.state.value === 'whole' && (
        <p class="muted sum">
          {countText(entries.length, 'item')}, {sizeText(entries.reduce((sum, { bytes }) => sum + bytes, 0))}
        </p>
      )}
      <Chosen listing={listing} mayChange={mayAdd} />
    </div>
  );
}

function Chosen({ listing, mayChange }: { readonly listing: Listing; readonly mayChange: boolean }) {
  const chosen = useComputed(() => (listing.chosen.value.size > 0 ? listing.meant() : [])).value;
  const { path, at } = listing;
  const [first] = chosen;
  if (first === undefined) return null;
  const names = chosen.map(({ name }) => name);
  const url = downloadUrl(path, chosen, at);
  return (
    <fieldset class="line selection" disabled={isResting.value} aria-label="Selected items">
      <strong>{numberText(chosen.length)} selected</strong>
      {at !== undefined && (
        <Button look="primary" does={() => bringBack(path, names, at)}>
          Restore
        </Button>
      )}
      {url !== undefined && (
        <a class="button" href={url} download>
          Download
        </a>
      )}
      {at === undefined && chosen.length === 1 && <Button does={() => askShare(path, first)}>Share</Button>}
      {mayChange && <Button does={() => askWhereTo(path, names)}>Move or copy…</Button>}
      {mayChange && chosen.length === 1 && <Button does={() => askName(path, first.name)}>Rename</Button>}
      {mayChange && <Button does={() => remove(path, names)}>Delete</Button>}
      <Button look="quiet" does={() => listing.choose([])}>
        Deselect
      </Button>
    </fieldset>
  );
}

/** Reloads the listing after this page's own changes, and when notified of other clients' changes. */
function useReloads(listing: Listing, entry: Entry): void {
  const seen = useRef(entry);
  seen.current = entry;
  useEffect(() => {
    const first = folderNews.peek();
    const look = async (): Promise<void> => {
      const now = await call('stat', { path: listing.path });
      if (JSON.stringify(now) !== JSON.stringify(seen.current) || listing.failure.peek() !== undefined)
        listing.reload();
    };
    const stops = [
      ownChanges.subscribe(() => listing.reload()),
      folderNews.subscribe((news) => {
        // Reloading a long list would lose the user's position in it.
        if (news === first || listing.at !== undefined || listing.entries.peek().length > sortedMax) return;
        if (news.changed === 'yes') listing.reload();
        else look().catch(() => undefined);
      }),
    ];
    return () => {
      for (const stop of stops) stop();
      listing.close();
    };
  }, [listing]);
}

/**
 * Whether files are being dragged over the page. Without a folder the drop is refused, so that the browser does not
 * open the files in place of the console.
 */
function useDrops(folder: string | undefined): boolean {
  const isOver = useSignal(false);
  useEffect(() => {
    const onDrag = (event: DragEvent): void => {
      const transfer = event.dataTransfer;
      if (transfer === null || !transfer.types.includes('Files')) return;
      event.preventDefault();
      isOver.value = folder !== undefined && event.type === 'dragover';
      if (folder === undefined) transfer.dropEffect = 'none';
      else if (event.type === 'drop') upload(folder, dropped(transfer));
    };
    const types = ['dragover', 'dragleave', 'drop'] as const;
    for (const type of types) addEventListener(type, onDrag);
    return () => {
      for (const type of types) removeEventListener(type, onDrag);
    };
  }, [folder, isOver]);
  return isOver.value;
}
