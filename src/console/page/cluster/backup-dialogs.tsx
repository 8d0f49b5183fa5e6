// The dialogs that add and edit a backup target, and skip a folder.

import { useState } from 'preact/hooks';
import { day, minute } from '../../../base/limits/measures.ts';
import { type BackupSettings, defaultKeepPolicy, isBucketUrl, type RemoteCredentials } from '../../../model/backup.ts';
import { closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Checkbox, Field, type FieldReader, FileButton, invalidInput, Select } from '../parts/fields.tsx';
import { call } from '../state/api.ts';
import { clusterPathOf } from '../parts/typed-text.ts';

export function showAddBackupDialog(takenNames: readonly string[]): Promise<void> {
  return showDialog('Add a backup', <AddBackup takenNames={takenNames} />);
}

function AddBackup({ takenNames }: { readonly takenNames: readonly string[] }) {
  const [kind, setKind] = useState('cloud');
  const add = async (field: FieldReader): Promise<void> => {
    const [name, url] = [field('name'), field('url')];
    if (takenNames.includes(name)) throw invalidInput(`A backup named “${name}” already exists`);
    if (kind === 'cloud' ? !isBucketUrl(url) : !url.startsWith('/'))
      throw invalidInput(
        kind === 'cloud' ? 'The URL must begin with https:// or http://' : 'The path must begin with a slash',
      );
    await call('addBackup', { name, url, ...(kind === 'cloud' && { credentials: readCredentials(field) }) });
    closeDialog();
  };
  return (
    <Form submitLabel="Add" onSubmit={add}>
      <Select
        label="Destination"
        name="kind"
        onChange={setKind}
        options={[
          ['cloud', 'An S3 bucket, or a second OFFSHORE'],
          ['usb', 'A disk attached to this server'],
        ]}
      />
      <Field label="Name" name="name" value={takenNames.includes(kind) ? '' : kind} />
      {kind === 'cloud' ? (
        <>
          <Field label="Bucket URL" name="url" placeholder="https://s3.example.org/bucket/home" />
          <KeyFields isOptional={false} />
          <p class="muted">Keep the URL and this key with your saved secret. You need them to restore.</p>
        </>
      ) : (
        <Field label="Folder on the disk" name="url" placeholder="/media/usb/offshore" />
      )}
    </Form>
  );
}

export function showEditBackupDialog({ keep, ...settings }: BackupSettings): Promise<void> {
  const { name, url } = settings;
  const save = async (field: FieldReader): Promise<void> => {
    const [everyMs, overdueMs] = [
      Math.round(Number(field('minutes')) * minute),
      Math.round(Number(field('days')) * day),
    ];
    if (overdueMs <= everyMs)
      throw invalidInput('The time until an alarm must be longer than the time between backups');
    if (field('accessKey') + field('secretKey') + field('ca') !== '')
      await call('addBackup', { name, url, credentials: readCredentials(field) });
    const kept = field('keepsAll') === '' && { keep: keep ?? defaultKeepPolicy };
    await call('changeBackups', {
      change: { kind: 'set-target', settings: { ...settings, everyMs, overdueMs, ...kept } },
    });
    closeDialog();
  };
  return showDialog(
    `Edit “${name}”`,
    <Form submitLabel="Save" onSubmit={save}>
      <Field label="Minutes between backups" name="minutes" type="number" value={settings.everyMs / minute} />
      <Field label="Days without a backup until an alarm" name="days" type="number" value={settings.overdueMs / day} />
      <Checkbox label="Never delete old backups" name="keepsAll" isChecked={keep === undefined} />
      {isBucketUrl(url) && <KeyFields isOptional />}
    </Form>,
  );
}

export function showSkipDialog(): Promise<void> {
  const skip = (field: FieldReader) =>
    call('changeBackups', {
      change: { kind: 'skip', path: clusterPathOf(field('path')) },
    }).then(closeDialog);
  return showDialog(
    'Skip a folder',
    <Form submitLabel="Skip" onSubmit={skip}>
      <Field label="Path" name="path" placeholder="/home/anna/Downloads" />
    </Form>,
  );
}

function KeyFields({ isOptional }: { readonly isOptional: boolean }) {
  const [ca, setCa] = useState('');
  const placeholder = isOptional ? 'Unchanged' : '';
  const selectCertificate = async (text: string): Promise<void> => {
    const pem = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/.exec(text)?.[0];
    if (pem === undefined) throw invalidInput('The file must contain a certificate in PEM format');
    setCa(pem);
  };
  return (
    <>
      <Field label="Access key" name="accessKey" placeholder={placeholder} isOptional={isOptional} />
      <Field label="Secret key" name="secretKey" type="password" placeholder={placeholder} isOptional={isOptional} />
      <input type="hidden" name="ca" value={ca} />
      <div>
        <FileButton onText={selectCertificate}>
          {ca === '' ? 'Trust a private certificate…' : 'Certificate selected'}
        </FileButton>
      </div>
    </>
  );
}

function readCredentials(field: FieldReader): RemoteCredentials {
  return {
    accessKey: field('accessKey'),
    secretKey: field('secretKey'),
    ...(field('ca') && { ca: field('ca') }),
  };
}
