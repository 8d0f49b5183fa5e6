// The dialog for changing a disk. It shows the effect of a change before asking for confirmation.

import { durationText, listText, sizeText } from '../../../base/human-format.ts';
import { Select, closeDialog, Field, Form, showDialog } from '../parts/dialog.tsx';
import { type CallParams, call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';

type Seeder = Item<'seeders'>[number];
type DiskChange = CallParams<'changeSeeder'>['request']['change'];

interface DiskAction {
  readonly text: string;
  readonly submitLabel: string;
  readonly change: DiskChange;
}

export function showDiskDialog({ id: seeder, name, state, zone, partitions }: Seeder): Promise<void> {
  const options: readonly DiskAction[] = [
    ...(state === 'wiped' ? [replaceAction({ id: seeder, name })] : []),
    state === 'cordoned' || state === 'draining'
      ? {
          text: 'Return to service',
          submitLabel: `Return ${name} to service`,
          change: { kind: 'maintenance', seeder, to: 'off' },
        }
      : {
          text: 'Start maintenance (temporary downtime)',
          submitLabel: 'Start maintenance',
          change: { kind: 'maintenance', seeder, to: 'on' },
        },
    partitions === 0
      ? {
          text: 'Remove (the disk holds no data)',
          submitLabel: `Remove ${name}`,
          change: { kind: 'remove', seeder, data: 'moved' },
        }
      : {
          text: 'Drain (move its data to other disks)',
          submitLabel: `Drain ${name}`,
          change: { kind: 'drain', seeder },
        },
    {
      text: 'Remove permanently (the disk has failed)',
      submitLabel: `Remove ${name} permanently`,
      change: { kind: 'remove', seeder, data: 'lost' },
    },
    { text: 'Move to another zone', submitLabel: 'Change zone', change: { kind: 'label', seeder } },
  ];
  const choose = async (option: DiskAction | undefined): Promise<void> => {
    if (option?.change.kind !== 'label') return option && previewChange(option);
    const label = (field: (name: string) => string): Promise<void> =>
      previewChange({ ...option, change: { kind: 'label', seeder, label: field('zone') } });
    void showDialog(
      `Move ${name} to another zone`,
      <Form submitLabel="Preview change" onSubmit={label}>
        <Field label="Zone, such as a room or a building" name="zone" value={zone} />
      </Form>,
    );
  };
  return showDialog(
    `Change ${name}`,
    <Form submitLabel="Continue" onSubmit={(field) => choose(options[Number(field('what'))])}>
      <Select label="What do you want to do?" name="what" options={options.map(({ text }, index) => [index, text])} />
    </Form>,
  );
}

export async function showReplaceDialog(name: string): Promise<void> {
  const seeder = (await call('seeders', {})).find((row) => row.name === name && row.state === 'wiped');
  if (seeder !== undefined) await previewChange(replaceAction(seeder));
}

/** Like `seeder replace`: once the old seeder is removed, the empty seeder that is waiting under its name joins. */
function replaceAction({ id: seeder, name }: Pick<Seeder, 'id' | 'name'>): DiskAction {
  return {
    text: 'Replace (a new disk was installed)',
    submitLabel: `Replace ${name}`,
    change: { kind: 'remove', seeder, data: 'lost' },
  };
}

/** A change that would make data unreadable is refused here; the shell can force it. */
async function previewChange({ submitLabel, change }: DiskAction): Promise<void> {
  const { bytes, ms, risk, pillars } = await call('changeSeeder', {
    request: { change, mode: 'plan', danger: 'refuse' },
  });
  const run = async (): Promise<void> => {
    const { job, state } = await call('changeSeeder', { request: { change, mode: 'run', danger: 'refuse' } });
    const done = job === undefined ? 'Done.' : 'Job started. You can follow its progress on the Overview page.';
    notice.value = { text: state === 'nothing-to-do' ? 'There was nothing to change.' : done };
    closeDialog();
  };
  void showDialog(
    submitLabel,
    <Form submitLabel={submitLabel} onSubmit={run}>
      <p>
        {bytes === 0
          ? 'No data will be moved.'
          : `${sizeText(bytes)} will be moved to other disks. This will take about ${durationText(ms)}.`}
      </p>
      <p class={risk.length === 0 ? undefined : 'warning'}>
        {risk.length === 0
          ? 'Redundancy will not be reduced.'
          : pillars.length === 0
            ? 'Redundancy will be reduced in the meantime.'
            : `In the meantime, data will be lost if ${pillars.length === 1 ? '' : 'any of '}${listText(pillars)} fails.`}
      </p>
    </Form>,
  );
}
