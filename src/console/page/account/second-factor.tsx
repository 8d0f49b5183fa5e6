// The card under Account that turns a second factor on and off. The recovery codes are shown only once the app has
// proved that it has the key, and never again.

import { countText } from '../../../base/human-format.ts';
import { authenticatorUrl, generateSecondFactor } from '../../../model/second-factor.ts';
import { CopyText } from '../parts/copy-text.tsx';
import { CloseButton, closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Field, type FieldReader } from '../parts/fields.tsx';
import { Button, Card } from '../parts/page.tsx';
import { QrCode } from '../parts/qr-code.tsx';
import { call } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import type { Person } from '../state/people.ts';
import { CodeField } from './login.tsx';

export function SecondFactorCard({ me: { name, hasPassword, issuer, recoveryCodesLeft } }: { readonly me: Person }) {
  if (recoveryCodesLeft !== undefined)
    return (
      <Card
        title="Second factor"
        description={`Logging in requires a code from your authenticator app. You have ${countText(recoveryCodesLeft, 'recovery code')}; for new ones, turn it off and on again.`}
        actions={<Button onClick={showTurnOffDialog}>Turn off</Button>}
      />
    );
  if (!hasPassword) return null;
  return (
    <Card
      title="Second factor"
      description={
        issuer === undefined
          ? 'Require a code from an authenticator app, so that a stolen password is not enough to log in.'
          : 'Your identity provider asks for its own second factor. Remove your password to rely on it alone.'
      }
      actions={issuer === undefined && <Button onClick={() => showTurnOnDialog(name)}>Turn on</Button>}
    />
  );
}

function showTurnOnDialog(name: string): Promise<void> {
  const factor = generateSecondFactor((length) => crypto.getRandomValues(new Uint8Array(length)));
  const turnOn = async (field: FieldReader): Promise<void> => {
    const [{ secret, recoveryCodes }, code] = [factor, field('code')];
    await call('changeAccount', {
      change: { kind: 'second-factor-on', secret, recoveryCodes: [...recoveryCodes], code },
    });
    void showDialog(
      'Save your recovery codes',
      <>
        <p>If you lose your phone, each of these codes works once instead of it. They will not be shown again.</p>
        <CopyText label="Recovery codes" text={factor.recoveryCodes.join('\n')} />
        <CloseButton />
      </>,
    );
  };
  return showDialog(
    'Turn on a second factor',
    <Form submitLabel="Turn on" onSubmit={turnOn}>
      <p>Scan this with an authenticator app, such as Aegis or Google Authenticator.</p>
      <QrCode text={authenticatorUrl({ secret: factor.secret, account: `${name}@${location.hostname}` })} />
      <CopyText label="Or enter this key" text={factor.secret} />
      <Field label="Code from the app" name="code" autocomplete="one-time-code" />
    </Form>,
  );
}

function showTurnOffDialog(): Promise<void> {
  const turnOff = async (field: FieldReader): Promise<void> => {
    await call('changeAccount', { change: { kind: 'second-factor-off', code: field('code') } });
    notice.value = { text: 'Turned off your second factor.' };
    closeDialog();
  };
  return showDialog(
    'Turn off the second factor?',
    <Form submitLabel="Turn off" onSubmit={turnOff}>
      <CodeField />
    </Form>,
  );
}
