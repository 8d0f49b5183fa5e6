// A folder: its header with buttons, its entries, and the bar for the selection. Files can be dropped anywhere on it.

import { useComputed, useSignal } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { FolderEntry } from '../../api/file-calls.ts';
import { countText, numberText, sizeText } from '../../../base/human-format.ts';
import { Icon } from '../parts/icon.tsx';
import { ActionButtons, type Actions, MenuButton } from '../parts/menu.tsx';
import { Button, Empty, ErrorMessage, Loading, Title } from '../parts/page.tsx';
import { useAudience } from '../sharing/audience.ts';
import { call } from '../state/api.ts';
import { folderUpdate, isDisconnected } from '../state/change-feed.ts';
import { localChangeCount } from '../state/notice.ts';
import { folderTitle, homeFolder, ownerAccount, personNamed } from '../state/people.ts';
import { href, navigate, route } from '../state/router.ts';
import { currentUser, loadLocal, saveLocal } from '../state/session.ts';
import { droppedFiles, pickedFiles } from '../upload/selected-files.ts';
import { upload } from '../upload/upload.tsx';
import { clipboard, paste, showNewFolderDialog } from './actions.tsx';
import { entryActions, shareAction } from './entry-actions.ts';
import { Grid } from './grid.tsx';
import { kindOf } from './kinds.ts';
import { FolderListing, rowsMax, sortedMax } from './listing.ts';

export function Folder({
  path,
  at,
  entry,
}: {
  readonly path: string;
  readonly at: string | undefined;
  readonly entry: FolderEntry;
}) {
  const isLarge = (entry.children ?? 0) > sortedMax;
  const listing = useMemo(() => new FolderListing(path, at, isLarge), [path, at, isLarge]);
  const mayAdd = entry.mayWrite && at === undefined;
  const [preferredLayout, isDragOver] = [useSignal(loadLocal(`look ${path}`)), useFileDrop(mayAdd ? path : undefined)];
  const entries = listing.entries.value;
  const hasPictures = useMemo(
    () => 2 * entries.slice(0, 200).filter((each) => kindOf(each) === 'picture').length > Math.min(200, entries.length),
    [entries],
  );
  const layout = preferredLayout.value ?? (hasPictures ? 'tiles' : 'list');
  const [filePicker, folderPicker] = [useRef<HTMLInputElement>(null), useRef<HTMLInputElement>(null)];
  useReloads(listing, entry);
  const audienceOf = useAudience(at === undefined && entries.length > 0 ? path : undefined);
  useEffect(() => {
    listing.audienceOf.value = audienceOf;
  }, [listing, audienceOf]);
  const folderActions = (): Actions => [
    mayAdd && { text: 'Upload folder', icon: 'up', run: () => folderPicker.current?.click() },
    { text: 'Download as a zip', icon: 'down', url: href('files', path, { at, zip: '' }), isDownload: true },
    { text: 'Activity in this folder', icon: 'list', url: href('activity', path) },
    { text: 'Connect an app', icon: 'laptop', url: href('connect', path) },
  ];
  const onPick = ({ currentTarget: input }: { readonly currentTarget: HTMLInputElement }): void => {
    upload(path, pickedFiles([...(input.files ?? [])]));
    input.value = '';
  };
  const toggleLayout = (): void => {
    preferredLayout.value = layout === 'list' ? 'tiles' : 'list';
    saveLocal(`look ${path}`, preferredLayout.value);
  };
  return (
    <div class={isDragOver ? 'folder is-over' : 'folder'}>
      <div class="head">
        <Title text={folderTitle(path)} />
        {!entry.mayWrite && at === undefined && (
          <span class="pill">
            <Icon name="lock" />
            Read only
          </span>
        )}
      </div>
      {path === homeFolder() && <PasswordReminder />}
      {path === '/' && at === undefined && <RootReminder />}
      <div class="toolbar">
        <SelectionBar listing={listing} mayChange={mayAdd} />
        <div class="buttons compact tools">
          {mayAdd && (
            <>
              <Button variant="primary" onClick={() => filePicker.current?.click()}>
                <Icon name="up" />
                Upload
              </Button>
              <Button isDisabled={isDisconnected.value} onClick={() => showNewFolderDialog(path)}>
                <Icon name="plus" />
                <span>New folder</span>
              </Button>
              {clipboard.value !== undefined && <Button onClick={() => paste(path)}>Paste</Button>}
              <input ref={filePicker} type="file" multiple hidden onChange={onPick} />
              <input ref={folderPicker} type="file" {...{ webkitdirectory: true }} hidden onChange={onPick} />
            </>
          )}
          <ActionButtons
            actions={[
              at === undefined && path !== homeFolder() && { ...shareAction(path, entry), text: 'Share folder' },
            ]}
          />
          <span class="spacer" />
          {at === undefined && !route.value.query.has('time') && (
            <Button variant="quiet" onClick={() => navigate(href('browse', path, { time: '' }))}>
              <Icon name="clock" />
              <span>Time machine</span>
            </Button>
          )}
          <Button variant="quiet" label={layout === 'list' ? 'Grid view' : 'List view'} onClick={toggleLayout}>
            <Icon name={layout === 'list' ? 'tiles' : 'list'} />
          </Button>
          <MenuButton label="More folder actions" actions={folderActions} />
        </div>
      </div>
      {isLarge && (
        <label class="field">
          This folder has {numberText(entry.children ?? 0)} items, too many to sort by size or date. Show names that
          begin with
          <input
            type="search"
            autocapitalize="none"
            onInput={({ currentTarget }) => listing.filterByPrefix(currentTarget.value)}
          />
        </label>
      )}
      {entries.length > 0 && <Grid listing={listing} layout={layout} mayChange={mayAdd} />}
      <ErrorMessage failure={listing.failure.value} />
      {entries.length === 0 &&
        listing.failure.value === undefined &&
        (listing.state.value === 'loading' ? (
          <Loading />
        ) : (
          <Empty icon={mayAdd ? 'up' : 'folder'}>
            {isLarge
              ? 'No matching items.'
              : at !== undefined
                ? 'This folder was empty at that time.'
                : mayAdd
                  ? 'Nothing here yet. Drop files on this page, or click Upload.'
                  : 'Nothing here yet.'}
          </Empty>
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
    </div>
  );
}

function SelectionBar({ listing, mayChange }: { readonly listing: FolderListing; readonly mayChange: boolean }) {
  const selected = useComputed(() => (listing.selected.value.size > 0 ? listing.selectedOrFocused() : [])).value;
  if (selected.length === 0) return null;
  return (
    <fieldset class="buttons compact selection" disabled={isDisconnected.value} aria-label="Selected items">
      <ActionButtons actions={entryActions(listing, selected, { mayChange })} />
      <strong class="spacer">{numberText(selected.length)} selected</strong>
      <Button variant="quiet" label="Deselect" onClick={() => listing.select([])}>
        <Icon name="close" />
      </Button>
    </fieldset>
  );
}

function RootReminder() {
  const owner = ownerAccount();
  if (currentUser.value?.uid !== 0 || owner === undefined) return null;
  return (
    <p class="callout">
      <Icon name="lock" />
      <span>
        You are logged in as root, and only root can open what you add here. For your own files, log out and use your
        own account.
      </span>
    </p>
  );
}

function PasswordReminder() {
  const me = personNamed(currentUser.value?.name);
  const [isDismissed, setDismissed] = useState(loadLocal('password reminder') !== undefined);
  if (me === undefined || me.uid === 0 || me.hasPassword || me.issuer !== undefined || isDismissed) return null;
  const dismiss = (): void => {
    saveLocal('password reminder', 'dismissed');
    setDismissed(true);
  };
  return (
    <p class="callout">
      <Icon name="key" />
      <span>
        <a class="inline" href={href('account')}>
          Set a password
        </a>
        , so that you can log in again without a new link.
      </span>
      <Button variant="quiet" label="Hide this reminder" onClick={dismiss}>
        <Icon name="close" />
      </Button>
    </p>
  );
}

/** Reloads the listing after this page's own changes, and when notified of other clients' changes. */
function useReloads(listing: FolderListing, entry: FolderEntry): void {
  const displayed = useRef(entry);
  displayed.current = entry;
  useEffect(() => {
    const first = folderUpdate.peek();
    const reloadIfChanged = async (): Promise<void> => {
      const latest = await call('stat', { path: listing.path });
      if (JSON.stringify(latest) !== JSON.stringify(displayed.current) || listing.failure.peek() !== undefined)
        listing.reload();
    };
    const subscriptions = [
      localChangeCount.subscribe(() => listing.reload()),
      folderUpdate.subscribe((update) => {
        // Reloading a long list would lose the user's position in it.
        if (update === first || listing.at !== undefined || listing.entries.peek().length > sortedMax) return;
        if (update.changed === 'yes') listing.reload();
        else reloadIfChanged().catch(() => undefined);
      }),
    ];
    return () => {
      for (const unsubscribe of subscriptions) unsubscribe();
      listing.close();
    };
  }, [listing]);
}

/**
 * Whether files are being dragged over the page. Without a folder the drop is refused, so that the browser does not
 * open the files in place of the console.
 */
function useFileDrop(folder: string | undefined): boolean {
  const isDragOver = useSignal(false);
  useEffect(() => {
    const onDrag = (event: DragEvent): void => {
      const transfer = event.dataTransfer;
      if (transfer === null || !transfer.types.includes('Files')) return;
      event.preventDefault();
      isDragOver.value = folder !== undefined && event.type === 'dragover';
      if (folder === undefined) transfer.dropEffect = 'none';
      else if (event.type === 'drop') upload(folder, droppedFiles(transfer));
    };
    const types = ['dragover', 'dragleave', 'drop'] as const;
    for (const type of types) addEventListener(type, onDrag);
    return () => {
      for (const type of types) removeEventListener(type, onDrag);
    };
  }, [folder, isDragOver]);
  return isDragOver.value;
}
