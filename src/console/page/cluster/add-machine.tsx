// Adds a machine: creates an invitation, shows the command to run there, and waits for the machine to join.

import { useState } from 'preact/hooks';
import { shellWord } from '../../../base/shell-word.ts';
import { isLocalUrl } from '../../../model/access.ts';
import { CopyText } from '../parts/copy-text.tsx';
import { Form } from '../parts/dialog.tsx';
import { Field, type FieldReader, invalidInput, Select } from '../parts/fields.tsx';
import { Icon } from '../parts/icon.tsx';
import { Card, Page } from '../parts/page.tsx';
import { clockText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { status } from '../state/change-feed.ts';
import { href, route } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { machineNameOf, secondMachineText } from '../../../model/machine-name.ts';

interface InvitedMachine {
  readonly name: string;
  readonly command: string;
  readonly endsMs: number;
  /** The keys of the nodes that had joined before. */
  readonly knownKeys: readonly string[];
}

export function AddMachine() {
  const [invited, setInvited] = useState<InvitedMachine | undefined>(undefined);
  const replaced = route.value.query.get('name') ?? undefined;
  const trackers = status.value?.trackers ?? [];
  const invite = async (field: FieldReader): Promise<void> => {
    const name = field('name').toLowerCase();
    const folders = field('folders')
      .split(',')
      .map((folder) => folder.trim())
      .filter(Boolean);
    if (folders.length === 0 || !folders.every((folder) => folder.startsWith('/')))
      throw invalidInput('Each folder must begin with a slash, such as /srv/offshore');
    const replaces = name === replaced;
    if (!replaces && trackers.some((tracker) => tracker.name === name && tracker.role !== 'unreachable'))
      throw invalidInput(`A machine named ${name} is already running. Choose another name`);
    const [{ invitation, endsMs }, nodes] = await Promise.all([
      call('inviteMachine', { name, replaces }),
      call('nodes', {}),
    ]);
    const command = `echo ${invitation} | ${field('start')} --join ${folders.map(shellWord).join(' ')}`;
    setInvited({ name, command, endsMs, knownKeys: nodes.map(({ key }) => key) });
  };
  return (
    <Page
      title={replaced === undefined ? 'Add a machine' : `Replace ${replaced}`}
      description="It brings its disks and its own console. Files are copied to it automatically."
    >
      {status.value?.trackers.every(({ url }) => isLocalUrl(url)) && (
        <p class="callout is-look">
          <Icon name="warning" />
          <span>
            Other machines cannot reach this cluster at 127.0.0.1. Start <code>offshore serve</code> with{' '}
            <code>--address</code> and this machine’s network address.
          </span>
        </p>
      )}
      {trackers.length === 1 && replaced === undefined && (
        <p class="callout">{secondMachineText(trackers[0]?.name ?? '')}</p>
      )}
      <Card title="1. Describe the machine">
        <Form isInline submitLabel="Create invitation" onSubmit={invite}>
          <div class="fields">
            <Field label="Machine name" name="name" value={replaced} placeholder="attic" />
            <Field label="Folders, one per disk, with commas" name="folders" value="/srv/offshore" />
            <Select
              label="Run it"
              name="start"
              options={[
                ['sudo offshore service add', 'As a service'],
                ['offshore serve', 'In a terminal'],
              ]}
            />
          </div>
        </Form>
      </Card>
      {invited !== undefined && (
        <Card
          title={`2. Run this on ${invited.name}`}
          description={`Install OFFSHORE there first. The command works once, until ${clockText(invited.endsMs)}.`}
        >
          <CopyText label="Command" text={invited.command} />
          <p role="status">
            <JoinStatus {...invited} />
          </p>
        </Card>
      )}
      <p class="muted">
        To add a disk to an existing machine, run its setup command again with one more folder. To add a single node,
        run <code>offshore invite</code>.
      </p>
    </Page>
  );
}

function JoinStatus({ name, knownKeys }: InvitedMachine) {
  const hasJoined = useQuery('nodes', {}, 2000).item?.some(
    (node) => machineNameOf(node.name) === name && !knownKeys.includes(node.key),
  );
  if (!hasJoined) return <span class="pill">Waiting for {name}…</span>;
  return (
    <>
      <strong class="success">{name} has joined.</strong>{' '}
      <a class="inline" href={href('cluster', '/machines')}>
        View machines
      </a>
    </>
  );
}
