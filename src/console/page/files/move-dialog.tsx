// The dialog for choosing the destination of a move or copy, as an alternative to dragging.

import { useRef, useState } from 'preact/hooks';
import { systemPath } from '../../../model/console.ts';
import { countText } from '../../../base/human-format.ts';
import { closeDialog, showDialog } from '../parts/dialog.tsx';
import { FileIcon, Icon } from '../parts/icon.tsx';
import { Button, ErrorMessage } from '../parts/page.tsx';
import { folderTitle, homeFolder } from '../state/people.ts';
import { childPath, parentOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { copy, move } from './actions.tsx';
import { sortedMax } from './listing.ts';

export function showMoveDialog(
  folder: string,
  names: string[],
  { mayMove }: { readonly mayMove: boolean },
): Promise<void> {
  return showDialog(
    `${mayMove ? 'Move or copy' : 'Copy'} ${names.length === 1 ? `“${names[0]}”` : countText(names.length, 'item')}`,
    <DestinationPicker folder={folder} names={names} mayMove={mayMove} />,
  );
}

function DestinationPicker({
  folder,
  names,
  mayMove,
}: {
  readonly mayMove: boolean;
  readonly folder: string;
  readonly names: string[];
}) {
  const [to, setTo] = useState(mayMove ? folder : homeFolder());
  const shared = useQuery('grants', currentUser.value?.key === undefined ? undefined : {}).items.filter(
    ({ level }) => level === 'edit',
  );
  const heading = useRef<HTMLParagraphElement>(null);
  const { items, isDone, failure } = useQuery('list', { path: to, limit: sortedMax });
  const folders = items
    .filter(
      ({ kind, name }) =>
        kind === 'directory' && childPath(to, name) !== systemPath && !(to === folder && names.includes(name)),
    )
    .slice(0, 1000);
  const openFolder = (path: string): void => {
    setTo(path);
    heading.current?.focus();
  };
  const finish = (action: typeof move): void => {
    closeDialog();
    void action(folder, names, to);
  };
  return (
    <>
      <p ref={heading} tabIndex={-1}>
        Destination:{' '}
        <strong>
          <bdi>{folderTitle(to)}</bdi>
        </strong>
      </p>
      <div class="folders">
        {to !== '/' && (
          <Button variant="quiet" onClick={() => openFolder(parentOf(to))}>
            <span>
              ‹ Up to <bdi>{folderTitle(parentOf(to))}</bdi>
            </span>
          </Button>
        )}
        {folders.map(({ name }) => (
          <Button key={name} variant="quiet" onClick={() => openFolder(childPath(to, name))}>
            <FileIcon kind="folder" />
            <bdi>{name}</bdi>
          </Button>
        ))}
        {isDone && folders.length === 0 && <p class="muted">No subfolders.</p>}
        {[...new Set([homeFolder(), ...shared.map(({ path }) => path)])]
          .filter((path) => path !== to && path !== parentOf(to) && parentOf(path) !== to)
          .map((path) => (
            <Button key={path} variant="quiet" onClick={() => openFolder(path)}>
              <Icon name={path === homeFolder() ? 'person' : 'people'} />
              <span>
                Go to <bdi>{folderTitle(path)}</bdi>
              </span>
            </Button>
          ))}
      </div>
      <ErrorMessage failure={failure} />
      <div class="buttons">
        <Button variant="primary" isDisabled={to === folder || !mayMove} onClick={() => finish(move)}>
          Move here
        </Button>
        <Button onClick={() => finish(copy)}>Copy here</Button>
        <Button onClick={closeDialog}>Cancel</Button>
      </div>
    </>
  );
}
