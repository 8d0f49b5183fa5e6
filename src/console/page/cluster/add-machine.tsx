// Adds a machine: creates an invitation, shows the command to run there, and waits for the node to join.

import { useState } from 'preact/hooks';
import { sizeText } from '../../../base/human-format.ts';
import { CopyText } from '../parts/copy-text.tsx';
import { Select, Field, Form } from '../parts/dialog.tsx';
import { Page } from '../parts/page.tsx';
import { clockText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { shellWord } from '../../../base/shell-word.ts';

interface MachineInvitation {
  readonly role: 'seeder' | 'tracker' | 'gateway' | 's3';
  readonly name: string;
  readonly folder: string;
  readonly invitation: string;
  readonly endsMs: number;
}

export function AddMachine() {
  const [invited, setInvited] = useState<MachineInvitation | undefined>(undefined);
  const invite = async (field: (name: string) => string): Promise<void> => {
    const [role, name] = [field('role') as MachineInvitation['role'], field('name')];
    setInvited({ role, name, folder: field('folder'), ...(await call('invite', { role, name })) });
  };
  if (currentUser.value?.key === undefined)
    return (
      <Page title="Add a machine">
        <p>
          This cluster is open, so machines can join without an invitation. Run <code>offshore --role=seeder</code> on
          the new machine, with the addresses of the trackers.
        </p>
      </Page>
    );
  if (currentUser.value.rank !== 'root')
    return (
      <Page title="Add a machine">
        <p>Only root can add machines.</p>
      </Page>
    );
  return (
    <Page
      title="Add a machine"
      description="Disks store file contents. Trackers store metadata; three or five are recommended. Gateways serve this console."
    >
      <Form isInline submitLabel="Create invitation" onSubmit={invite}>
        <div class="buttons filters">
          <Select
            label="Role"
            name="role"
            options={[
              ['seeder', 'Disk (seeder)'],
              ['tracker', 'Tracker'],
              ['gateway', 'Gateway'],
              ['s3', 'S3 server'],
            ]}
          />
          <Field label="Node name" name="name" />
          <Field label="Data folder on the new machine" name="folder" value="/srv/offshore" />
        </div>
      </Form>
      {invited !== undefined && (
        <ol class="steps">
          <li>
            Copy the <code>offshore</code> executable to the new machine, and run this command there.
            <CopyText label="Command" text={`sudo offshore service add --data ${shellWord(invited.folder)}`} />
          </li>
          <li>
            Paste the invitation when prompted. It can be used once, and expires at {clockText(invited.endsMs)}.
            <CopyText label="Invitation" text={invited.invitation} />
          </li>
          <li>
            <span role="status">
              <JoinStatus {...invited} />
            </span>
          </li>
        </ol>
      )}
    </Page>
  );
}

function JoinStatus({ role, name }: MachineInvitation) {
  const hasJoined =
    useQuery('nodes', {}, 2000).item?.some((node) => node.name === name && node.state !== 'removed') === true;
  const seeder = useQuery('seeders', hasJoined && role === 'seeder' ? {} : undefined, 2000).item?.find(
    (each) => each.name === name,
  );
  if (!hasJoined) return <>Waiting for {name}…</>;
  const nextStep =
    role === 'tracker'
      ? 'To make it a voting member, run “offshore tracker add”.'
      : seeder?.wantedBytes
        ? `It stores ${sizeText(seeder.usedBytes ?? 0)}, with ${sizeText(seeder.wantedBytes)} left to copy.`
        : '';
  return (
    <>
      <strong class="success">{name} has joined.</strong> {nextStep}
    </>
  );
}
