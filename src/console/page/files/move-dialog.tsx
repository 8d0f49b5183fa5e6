// The dialog for choosing the destination of a move or copy, as an alternative to dragging.

import { useRef, useState } from 'preact/hooks';
import { systemPath } from '../../../model/console.ts';
import { countText } from '../../../base/words.ts';
import { closeDialog, showDialog } from '../parts/dialog.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, Trouble } from '../parts/page.tsx';
import { below, nameOf, parentOf } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { copy, move } from './actions.tsx';
import { sortedMax } from './listing.ts';

export function askWhereTo(folder: string, names: string[]): Promise<void> {
  return showDialog(
    `Move or copy ${names.length === 1 ? `“${names[0]}”` : countText(names.length, 'item')}`,
    <WhereTo folder={folder} names={names} />,
  );
}

function WhereTo({ folder, names }: { readonly folder: string; readonly names: string[] }) {
  const [to, setTo] = useState(folder);
  const head = useRef<HTMLParagraphElement>(null);
  const { items, isDone, failure } = useAnswer('list', { path: to, limit: sortedMax });
  const folders = items
    .filter(
      ({ kind, name }) =>
        kind === 'directory' && below(to, name) !== systemPath && !(to === folder && names.includes(name)),
    )
    .slice(0, 1000);
  const enter = (path: string): void => {
    setTo(path);
    head.current?.focus();
  };
  const finish = (how: typeof move): void => {
    closeDialog();
    void how(folder, names, to);
  };
  return (
    <>
      <p ref={head} tabIndex={-1}>
        Destination:{' '}
        <strong>
          <bdi>{to === '/' ? nameOf(to) : to}</bdi>
        </strong>
      </p>
      <div class="stack folders">
        {to !== '/' && (
          <Button look="quiet" does={() => enter(parentOf(to))}>
            <span>
              ‹ Up to <bdi>{nameOf(parentOf(to))}</bdi>
            </span>
          </Button>
        )}
        {folders.map(({ name }) => (
          <Button key={name} look="quiet" does={() => enter(below(to, name))}>
            <Icon name="folder" />
            <bdi>{name}</bdi>
          </Button>
        ))}
        {isDone && folders.length === 0 && <p class="muted">No subfolders.</p>}
      </div>
      <Trouble failure={failure} />
      <div class="buttons">
        <Button look="primary" isOff={to === folder} does={() => finish(move)}>
          Move here
        </Button>
        <Button does={() => finish(copy)}>Copy here</Button>
        <Button does={closeDialog}>Cancel</Button>
      </div>
    </>
  );
}
