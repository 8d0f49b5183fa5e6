// The dialog for choosing the destination of a move or copy, as an alternative to dragging.

import { useRef, useState } from 'preact/hooks';
import { systemPath } from '../../../model/console.ts';
import { countText } from '../../../base/human-format.ts';
import { closeDialog, showDialog } from '../parts/dialog.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, ErrorMessage } from '../parts/page.tsx';
import { childPath, nameOf, parentOf } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { copy, move } from './actions.tsx';
import { sortedMax } from './listing.ts';

export function showMoveDialog(folder: string, names: string[]): Promise<void> {
  return showDialog(
    `Move or copy ${names.length === 1 ? `“${names[0]}”` : countText(names.length, 'item')}`,
    <DestinationPicker folder={folder} names={names} />,
  );
}

function DestinationPicker({ folder, names }: { readonly folder: string; readonly names: string[] }) {
  const [to, setTo] = useState(folder);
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
          <bdi>{to === '/' ? nameOf(to) : to}</bdi>
        </strong>
      </p>
      <div class="stack folders">
        {to !== '/' && (
          <Button variant="quiet" onClick={() => openFolder(parentOf(to))}>
            <span>
              ‹ Up to <bdi>{nameOf(parentOf(to))}</bdi>
            </span>
          </Button>
        )}
        {folders.map(({ name }) => (
          <Button key={name} variant="quiet" onClick={() => openFolder(childPath(to, name))}>
            <Icon name="folder" />
            <bdi>{name}</bdi>
          </Button>
        ))}
        {isDone && folders.length === 0 && <p class="muted">No subfolders.</p>}
      </div>
      <ErrorMessage failure={failure} />
      <div class="buttons">
        <Button variant="primary" isDisabled={to === folder} onClick={() => finish(move)}>
          Move here
        </Button>
        <Button onClick={() => finish(copy)}>Copy here</Button>
        <Button onClick={closeDialog}>Cancel</Button>
      </div>
    </>
  );
}
