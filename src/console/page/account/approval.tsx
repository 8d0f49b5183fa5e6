// Asks whether to log in the machine that ran `offshore login URL`. The invitation goes only to 127.0.0.1, or onto the
// screen: a link from a stranger must not be able to send it elsewhere.

import { useSignal } from '@preact/signals';
import { CopyText } from '../parts/copy-text.tsx';
import { Form } from '../parts/dialog.tsx';
import { Button } from '../parts/page.tsx';
import { clockText } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { currentUser } from '../state/session.ts';
import { type ApprovalRequest, approvalRequest, forgetApprovalRequest } from './approval-request.ts';
import { LoginCard } from './login.tsx';

export function Approval({ name, state, port }: ApprovalRequest) {
  const shown = useSignal<Item<'addDevice'> | undefined>(undefined);
  const show = async (): Promise<void> => {
    shown.value = await call('addDevice', {});
    forgetApprovalRequest();
  };
  const connect = async (): Promise<void> => {
    const { invitation } = await call('addDevice', {});
    forgetApprovalRequest();
    location.assign(`http://127.0.0.1:${port}/?${new URLSearchParams({ state, invitation })}`);
  };
  const close = (): void => {
    forgetApprovalRequest();
    approvalRequest.value = undefined;
  };
  return (
    <LoginCard title={`Connect ${name}?`}>
      {shown.value === undefined ? (
        <>
          <Form
            isInline
            submitLabel="Connect"
            onSubmit={port === undefined ? show : connect}
            buttons={<Button onClick={close}>Cancel</Button>}
          >
            <p>
              This computer will have all the access of <strong>{currentUser.value?.name}</strong>, until you revoke it
              under Account. Continue only if you have just run <code>offshore login</code> on it.
            </p>
          </Form>
          {port !== undefined && (
            <details>
              <summary>The command runs on another computer</summary>
              <Form isInline submitLabel="Show an invitation to paste" onSubmit={show} />
            </details>
          )}
        </>
      ) : (
        <>
          <p>
            Paste this into <code>offshore login</code> by {clockText(shown.value.endsMs)}. Do not send it to anyone: it
            logs in as you.
          </p>
          <CopyText label="Invitation" text={shown.value.invitation} />
          <Button onClick={close}>Done</Button>
        </>
      )}
    </LoginCard>
  );
}
