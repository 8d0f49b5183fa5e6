// Adds a machine: creates an invitation, shows the command to run there, and waits for the node to join.

import { useState } from 'preact/hooks';
import { sizeText } from '../../../base/words.ts';
import { CopyText } from '../parts/copy-text.tsx';
import { Choice, Field, Form } from '../parts/dialog.tsx';
import { Page } from '../parts/page.tsx';
import { clockText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { me } from '../state/session.ts';
import { useAnswer } from '../state/use-answer.ts';
import { shellWord } from '../../../base/shell-word.ts';

interface Invited {
  readonly role: 'seeder' | 'tracker' | 'gateway' | 's3';
  readonly name: string;
  readonly folder: string;
  readonly invitation: string;
  readonly endsMs: number;
}

export function AddMachine() {
  const [invited, setInvited] = useState<Invited | undefined>(undefined);
  const invite = async (field: (name: string) => string): Promise<void> => {
    const [role, name] = [field('role') as Invited['role'], field('name')];
    setInvited({ role, name, folder: field('folder'), ...(await call('invite', { role, name })) });
  };
  if (me.value?.key === undefined)
    return (
      <Page title="Add a machine">
        <p>
          This cluster is open, so a machine needs no invitation. Start <code>offshore --role=seeder</code> there, with
          the addresses of the trackers.
        </p>
      </Page>
    );
  if (me.value.rank !== 'root')
    return (
      <Page title="Add a machine">
        <p>Only root invites machines.</p>
      </Page>
    );
  return (
    <Page
      title="Add a machine"
      about="A disk stores the files. A tracker keeps the list of them; three or five are best. A gateway serves this page."
    >
      <Form isInPage verb="Make an invitation" does={invite}>
        <div class="buttons filters">
          <Choice
            label="It will be"
            name="role"
            options={[
              ['seeder', 'a disk'],
              ['tracker', 'a tracker'],
              ['gateway', 'a gateway'],
              ['s3', 'an S3 server'],
            ]}
          />
          <Field label="Its name" name="name" />
          <Field label="Its folder on that machine" name="folder" value="/srv/offshore" />
        </div>
      </Form>
      {invited !== undefined && (
        <ol class="steps">
          <li>
            Copy the program <code>offshore</code> to the new machine, and run this there.
            <CopyText label="Command" text={`sudo offshore service add --data ${shellWord(invited.folder)}`} />
          </li>
          <li>
            Paste the invitation when it asks. It works once, until {clockText(invited.endsMs)}.
            <CopyText label="Invitation" text={invited.invitation} />
          </li>
          <li>
            <span role="status">
              <Arrival {...invited} />
            </span>
          </li>
        </ol>
      )}
    </Page>
  );
}

function Arrival({ role, name }: Invited) {
  const isHere =
    useAnswer('nodes', {}, 2000).item?.some((node) => node.name === name && node.state !== 'removed') === true;
  const seeder = useAnswer('seeders', isHere && role === 'seeder' ? {} : undefined, 2000).item?.find(
    (each) => each.name === name,
  );
  if (!isHere) return <>Waiting for {name}…</>;
  const next =
    role === 'tracker'
      ? 'Give it a seat with “offshore tracker add”.'
      : seeder?.wantedBytes
        ? `It has ${sizeText(seeder.usedBytes ?? 0)}, and ${sizeText(seeder.wantedBytes)} are on their way.`
        : '';
  return (
    <>
      <strong class="good">{name} is here.</strong> {next}
    </>
  );
}
