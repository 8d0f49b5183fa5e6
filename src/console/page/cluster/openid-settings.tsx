// Root's settings for logging in through an OpenID provider.

import { CopyText } from '../parts/copy-text.tsx';
import { closeDialog, Form, showConfirmation, showDialog } from '../parts/dialog.tsx';
import { Checkbox, Field, type FieldReader } from '../parts/fields.tsx';
import { Button, Card } from '../parts/page.tsx';
import { call, type Item } from '../state/api.ts';
import { base } from '../state/base.ts';
import { useQuery } from '../state/use-query.ts';

export function OpenIdCard() {
  const { item } = useQuery('openId', {});
  if (item === undefined) return null;
  const { settings } = item;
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
    />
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
    ].map((name) => field(name).trim());
    await call('setOpenId', {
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
