// `/account`: the user's own name, ways of logging in, and devices.

import { CopyLink } from '../parts/copy-text.tsx';
import { CloseButton, closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Field, type FieldReader, invalidInput } from '../parts/fields.tsx';
import { Button, Card, Page } from '../parts/page.tsx';
import { clockText } from '../parts/time.tsx';
import { call, type CallParams } from '../state/api.ts';
import { base } from '../state/base.ts';
import { attempt, notice } from '../state/notice.ts';
import { type Person, personNamed } from '../state/people.ts';
import { loginUrl } from '../state/router.ts';
import { currentUser, visitProvider } from '../state/session.ts';
import { KeyTable } from './key-table.tsx';
import { useLoginOptions } from './login.tsx';
import { SecondFactorCard } from './second-factor.tsx';
import { SyncedFoldersCard } from './synced-folders.tsx';

type AccountChange = CallParams<'changeAccount'>['change'];

export function Account() {
  const me = personNamed(currentUser.value?.name);
  const provider = useLoginOptions()?.provider;
  const connect = () =>
    attempt(`Could not connect ${provider}`, async () =>
      visitProvider(await call('connectOpenId', { redirectUri: `${location.origin}${base}/openid` })),
    );
  const change = (request: AccountChange, done: string) => () =>
    attempt('Could not update your account', () => save(request, done));
  return (
    <Page title="Account">
      {me !== undefined && me.uid !== 0 && (
        <>
          <Card
            title={me.displayName ?? me.name}
            description={`Your username is ${me.name}.`}
            actions={<Button onClick={() => showNameDialog(me)}>Change name</Button>}
          />
          <Card
            title="Password"
            description={
              me.hasPassword
                ? 'You can log in on any device with your password.'
                : 'Without a password, you need a new link after you log out.'
            }
            actions={
              <>
                {me.hasPassword && (
                  <Button onClick={change({ kind: 'password' }, 'Removed your password.')}>Remove password</Button>
                )}
                <Button onClick={showPasswordDialog}>{me.hasPassword ? 'Change password' : 'Set a password'}</Button>
              </>
            }
          />
          <SecondFactorCard me={me} />
          {provider !== undefined && (
            <Card
              title={provider}
              description={
                me.issuer === undefined
                  ? `Connect your ${provider} account to log in with it.`
                  : `You can log in with your ${provider} account.`
              }
              actions={
                me.issuer === undefined ? (
                  <Button onClick={connect}>Connect</Button>
                ) : (
                  <Button onClick={change({ kind: 'disconnect' }, `Disconnected ${provider}.`)}>Disconnect</Button>
                )
              }
            />
          )}
        </>
      )}
      <Card
        title="Devices and apps"
        description="Revoke any that you have lost or do not recognize."
        actions={<Button onClick={() => attempt('Could not create a login link', addDevice)}>Add a device</Button>}
      >
        <KeyTable user={undefined} />
      </Card>
      <SyncedFoldersCard />
    </Page>
  );
}

export async function addDevice(): Promise<void> {
  const { code, endsMs } = await call('addDevice', {});
  void showDialog(
    'Add a device',
    <>
      <p>Open this link on the other device. It can be used once, and expires at {clockText(endsMs)}.</p>
      <CopyLink url={loginUrl(code)} />
      <CloseButton />
    </>,
  );
}

export function NewPasswordFields() {
  return (
    <>
      <Field label="New password" name="password" type="password" placeholder="At least 8 characters" />
      <Field label="Repeat the password" name="repeated" type="password" />
    </>
  );
}

export function readNewPassword(field: FieldReader): string {
  if (field('password').length < 8) throw invalidInput('The password must have at least 8 characters');
  if (field('password') !== field('repeated')) throw invalidInput('The passwords do not match');
  return field('password');
}

function showPasswordDialog(): Promise<void> {
  const submit = async (field: FieldReader) =>
    save({ kind: 'password', password: readNewPassword(field) }, 'Saved your password. Your devices stay logged in.');
  return showDialog(
    'Set a password',
    <Form submitLabel="Save" onSubmit={submit}>
      <input hidden autocomplete="username" defaultValue={currentUser.value?.name} />
      <NewPasswordFields />
    </Form>,
  );
}

function showNameDialog({ displayName }: Person): Promise<void> {
  return showDialog(
    'Change name',
    <Form
      submitLabel="Save"
      onSubmit={(field) => save({ kind: 'name', displayName: field('name') }, 'Saved your name.')}
    >
      <Field label="Name" name="name" value={displayName} isOptional />
    </Form>,
  );
}

async function save(change: AccountChange, text: string): Promise<void> {
  await call('changeAccount', { change });
  notice.value = { text };
  closeDialog();
}
