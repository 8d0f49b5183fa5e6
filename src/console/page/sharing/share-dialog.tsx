// Shares a folder with users, or creates a link that lets people without a login view an item or upload into a folder.

import { useState } from 'preact/hooks';
import { isLocalUrl } from '../../../model/access.ts';
import type { FolderEntry } from '../../api/file-calls.ts';
import { CopyLink } from '../parts/copy-text.tsx';
import { CloseButton, closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Field, type FieldReader, invalidInput, Select } from '../parts/fields.tsx';
import { Button } from '../parts/page.tsx';
import { exactText } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { base } from '../state/base.ts';
import { nameOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { Members } from './members.tsx';

const dayMs = 86_400_000;
/** The longest lifetime that the trackers accept. */
const neverMs = 36_500 * dayMs;
const lifetimes = [
  [7 * dayMs, 'In 7 days'],
  [dayMs / 24, 'In 1 hour'],
  [dayMs, 'In 1 day'],
  [30 * dayMs, 'In 30 days'],
  ['date', 'On a date'],
  [neverMs, 'Never'],
] as const;

export function showShareDialog(path: string, entry: FolderEntry): Promise<void> {
  return showDialog(
    `Share “${nameOf(path)}”`,
    <>
      {entry.kind === 'directory' && currentUser.value?.key !== undefined && (
        <>
          <Members path={path} entry={entry} />
          <h3>Link for guests</h3>
        </>
      )}
      <LinkForm path={path} entry={entry} />
    </>,
  );
}

export function neverExpires(endsMs: number): boolean {
  return endsMs - Date.now() > neverMs / 2;
}

/** A gateway on the loopback address is of no use to other people. */
export function linkBase(gateway: string | undefined): string {
  return gateway === undefined || isLocalUrl(gateway) ? location.origin + base : gateway;
}

export function showLink(
  { path, kind, endsMs, hasPassword }: Pick<Item<'links'>, 'path' | 'kind' | 'endsMs' | 'hasPassword'>,
  url: NonNullable<Item<'linkUrl'>>,
): void {
  void showDialog(
    `Link to “${nameOf(path)}”`,
    <>
      <p>
        Anyone with this link {hasPassword && 'and its password'} can{' '}
        {kind === 'read' ? 'view and download this item' : 'upload files here'} until{' '}
        {neverExpires(endsMs) ? 'you revoke it' : exactText(endsMs).replace(/:\d\d$/, '')}.
      </p>
      <CopyLink url={linkBase(url.gateway) + url.path} />
      <CloseButton />
    </>,
  );
}

function LinkForm({ path, entry }: { readonly path: string; readonly entry: FolderEntry }) {
  const [lifetime, setLifetime] = useState('');
  const create = async (field: FieldReader): Promise<void> => {
    const [kind, password] = [field('kind') === 'add' ? 'add' : 'read', field('password') || undefined] as const;
    const lastsMs = lifetime === 'date' ? Date.parse(`${field('date')}T23:59:30`) - Date.now() : Number(field('lasts'));
    if (!(lastsMs > 0 && lastsMs <= neverMs))
      throw invalidInput('The date must be in the future, and within 100 years');
    const link = await call('share', { path, kind, lastsMs, password });
    showLink({ path, kind, endsMs: link.endsMs, hasPassword: password !== undefined }, link);
  };
  return (
    <Form isInline submitLabel="Create link" onSubmit={create} buttons={<Button onClick={closeDialog}>Close</Button>}>
      <div class="fields">
        {entry.kind === 'directory' && entry.mayWrite && (
          <Select
            label="Guests can"
            name="kind"
            options={[
              ['read', 'View'],
              ['add', 'Upload only'],
            ]}
          />
        )}
        <Select label="Expires" name="lasts" options={lifetimes} onChange={setLifetime} />
        {lifetime === 'date' && <Field label="Last day" name="date" type="date" />}
        {currentUser.value?.key !== undefined && (
          <Field label="Password" name="password" type="password" placeholder="Optional" isOptional />
        )}
      </div>
    </Form>
  );
}
