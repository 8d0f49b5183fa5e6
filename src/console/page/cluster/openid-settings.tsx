// Root's settings for logging in through an OpenID provider.

import { CopyText } from '../parts/copy-text.tsx';
import { closeDialog, Form, showConfirmation, showDialog } from '../parts/dialog.tsx';
import { Checkbox, Field, type FieldReader } from '../parts/fields.tsx';
import { Button, Card } from '../parts/page.tsx';
import { call, type CallParams, type Item } from '../state/api.ts';
import { base } from '../state/base.ts';
import { notice } from '../state/notice.ts';
import { useQuery } from '../state/use-query.ts';

const choices = {
  move: {
    title: 'Carry these users over?',
    text: 'Do this only if the same provider has a new address. At another provider, strangers could get their files.',
    label: 'Carry over',
  },
  disconnect: {
    title: 'Disconnect these users?',
    text: 'They keep their files. Give each a login link, with which they connect their new account.',
    label: 'Disconnect',
  },
};

async function configure(configuration: CallParams<'setOpenId'>): Promise<void> {
  const { warning } = await call('setOpenId', configuration);
  notice.value = warning === undefined ? undefined : { text: warning, isError: true };
}

export function OpenIdCard() {
  const { item } = useQuery('openId', {});
  if (item === undefined) return null;
  const { settings, formerIssuers = [] } = item;
  const settle = (issuer: string, action: keyof typeof choices) =>
    showConfirmation({
      ...choices[action],
      run: () => configure({ ...(settings && { settings }), settle: { issuer, action } }),
    });
  const turnOff = () =>
    showConfirmation({
      title: 'Turn off single sign-on?',
      text: 'People stay logged in, but need a password or a link to log in again.',
      label: 'Turn off',
      run: () => call('setOpenId', {}),
    });
  return (
    <Card
      title="Single sign-on"
      description={
        settings === undefined
          ? 'Let people log in through an OpenID Connect provider.'
          : `People can log in with ${settings.label}.`
      }
      actions={
        <>
          {settings && <Button onClick={turnOff}>Turn off</Button>}
          <Button onClick={() => showProviderDialog(item)}>{settings ? 'Change provider' : 'Set up a provider'}</Button>
        </>
      }
    >
      {formerIssuers.map(({ issuer, users }) => (
        <p key={issuer}>
          Still connected to {issuer}: {users.join(', ')}.{' '}
          <Button onClick={() => settle(issuer, 'move')}>Carry over</Button>{' '}
          <Button onClick={() => settle(issuer, 'disconnect')}>Disconnect</Button>
        </p>
      ))}
    </Card>
  );
}

function showProviderDialog({ settings }: Item<'openId'>): Promise<void> {
  const save = async (field: FieldReader): Promise<void> => {
    const [label = '', issuer = '', clientId = '', clientSecret, groupsClaim] = [
      'label',
      'issuer',
      'clientId',
      'clientSecret',
      'groupsClaim',
    ].map(field);
    await configure({
      settings: {
        label,
        issuer,
        clientId,
        createsUsers: field('createsUsers') !== '',
        ...(clientSecret && { clientSecret }),
        ...(groupsClaim && { groupsClaim }),
      },
    });
    closeDialog();
  };
  return showDialog(
    'Single sign-on',
    <Form submitLabel="Save" onSubmit={save}>
      <Field label="Issuer URL" name="issuer" value={settings?.issuer} placeholder="https://login.example.org" />
      <div class="fields">
        <Field label="Client ID" name="clientId" value={settings?.clientId} />
        <Field
          label="Client secret"
          name="clientSecret"
          type="password"
          placeholder={settings ? 'Unchanged' : ''}
          isOptional
        />
      </div>
      <div class="fields">
        <Field label="Name on the button" name="label" value={settings?.label} />
        <Field
          label="Groups claim"
          name="groupsClaim"
          value={settings?.groupsClaim}
          placeholder="Optional"
          isOptional
        />
      </div>
      <Checkbox
        label="Let everyone with an account there in, as a new user"
        name="createsUsers"
        isChecked={settings?.createsUsers}
      />
      <CopyText label="Redirect URI to register at the provider" text={`${location.origin}${base}/openid`} />
    </Form>,
  );
}
