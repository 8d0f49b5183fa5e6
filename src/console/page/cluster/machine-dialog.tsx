// The actions on a whole machine.

import { useState } from 'preact/hooks';
import { countText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { removalText } from '../../../model/machine-name.ts';
import { closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Field, type FieldReader } from '../parts/fields.tsx';
import type { Actions } from '../parts/menu.tsx';
import { call, type CallParams, type Item } from '../state/api.ts';
import { attempt, notice } from '../state/notice.ts';
import { href, navigate } from '../state/router.ts';

type RemovalRequest = CallParams<'removeMachine'>['request'];

export function machineActions(name: string): Actions {
  const rename = async (field: FieldReader): Promise<void> => {
    await call('renameMachine', { from: name, to: field('name').toLowerCase() });
    closeDialog();
  };
  const renameForm = (
    <Form submitLabel="Rename" onSubmit={rename}>
      <Field label="New name" name="name" value={name} />
    </Form>
  );
  const remove = async (): Promise<void> => {
    const request: RemovalRequest = { name, mode: 'plan', lostDisks: [], force: false, erased: false };
    void showDialog(`Remove ${name}?`, <Removal request={request} plan={await call('removeMachine', { request })} />);
  };
  return [
    { text: 'Rename', icon: 'rename', run: () => showDialog(`Rename ${name}`, renameForm) },
    { text: 'Replace', icon: 'machine', run: () => navigate(href('cluster', '/add', { name })) },
    { text: 'Remove', icon: 'trash', run: () => attempt(`Could not remove ${name}`, remove) },
  ];
}

function Removal({ request, plan }: { readonly request: RemovalRequest; readonly plan: Item<'removeMachine'> }) {
  const [partitions, setPartitions] = useState(0);
  const { name } = request;
  const run = async (): Promise<void> => {
    const lostDisks = plan.lostDisks as RemovalRequest['lostDisks'];
    for (;;) {
      const step = await call('removeMachine', { request: { ...request, mode: 'run', lostDisks } });
      if (step.state === 'done') break;
      setPartitions(step.partitions);
      await new Promise((resolve) => setTimeout(resolve, limits.jobPollMs));
    }
    const secret = plan.rotatesSecret ? ' The secret has changed, so save it again on the Setup page.' : '';
    notice.value = { text: `Removed ${name}. Stop OFFSHORE there.${secret}` };
    closeDialog();
  };
  return (
    <Form submitLabel="Remove machine" onSubmit={run}>
      <p class={plan.remainingDisks < 3 ? 'warning' : undefined}>{removalText(name, plan)}</p>
      <p role="status">
        {partitions > 0 &&
          `${countText(partitions, 'partition')} left to move. If you close this page, choose Remove again later.`}
      </p>
    </Form>
  );
}
