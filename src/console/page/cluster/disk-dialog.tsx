// The actions on a disk. Each shows its effect before asking for confirmation.

import { durationText, listText, sizeText } from '../../../base/human-format.ts';
import { machineNameOf } from '../../../model/machine-name.ts';
import { CloseButton, closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Field } from '../parts/fields.tsx';
import type { Actions } from '../parts/menu.tsx';
import { call, type CallParams } from '../state/api.ts';
import { attempt, notice } from '../state/notice.ts';
import { href } from '../state/router.ts';
import type { DiskRow } from './machine-list.ts';

type DiskChange = CallParams<'changeSeeder'>['request']['change'];

export function diskActions({ id: seeder, name, state, zone, partitions }: DiskRow): Actions {
  const preview = (submitLabel: string, change: DiskChange) => () =>
    attempt(`Could not change ${name}`, () => previewChange(submitLabel, change));
  const zoneForm = (
    <Form
      submitLabel="Preview change"
      onSubmit={(field) => previewChange('Change zone', { kind: 'label', seeder, label: field('zone') })}
    >
      <Field label="Zone, such as a room or a building" name="zone" value={zone} />
    </Form>
  );
  return [
    state === 'cordoned' || state === 'draining'
      ? {
          text: 'Return to service',
          icon: 'check',
          run: preview(`Return ${name} to service`, { kind: 'maintenance', seeder, to: 'off' }),
        }
      : {
          text: 'Start maintenance',
          icon: 'clock',
          run: preview('Start maintenance', { kind: 'maintenance', seeder, to: 'on' }),
        },
    { text: 'Move to another zone', icon: 'rename', run: () => showDialog(`Move ${name} to another zone`, zoneForm) },
    partitions === 0
      ? {
          text: 'Remove empty disk',
          icon: 'close',
          run: preview(`Remove ${name}`, { kind: 'remove', seeder, data: 'moved' }),
        }
      : { text: 'Move data to other disks', icon: 'move', run: preview(`Drain ${name}`, { kind: 'drain', seeder }) },
    {
      text: 'Remove failed disk',
      icon: 'trash',
      run: preview(`Remove ${name} permanently`, { kind: 'remove', seeder, data: 'lost' }),
    },
  ];
}

/** Like `seeder replace`: once the old seeder is removed, the empty seeder that is waiting under its name joins. */
export function showReplaceDialog(name: string): Promise<unknown> {
  return attempt(`Could not replace ${name}`, async () => {
    const seeder = (await call('seeders', {})).find((row) => row.name === name && row.state === 'wiped');
    if (seeder !== undefined)
      return previewChange(`Replace ${name}`, { kind: 'remove', seeder: seeder.id, data: 'lost' });
    void showDialog(
      `Replace ${name}`,
      <>
        <ol class="steps">
          <li>Select {name} on the Machines page, to check that no file would be lost.</li>
          <li>Shut the machine down, install the new disk, and mount it at the same folder.</li>
          <li>
            {name.endsWith('-disk1') ? (
              <>
                This disk also holds the machine’s keys, so{' '}
                <a class="inline" href={href('cluster', '/add', { name: machineNameOf(name) })} onClick={closeDialog}>
                  invite the machine again
                </a>
                .
              </>
            ) : machineNameOf(name) === name ? (
              'Start the seeder with a new invitation of the same name.'
            ) : (
              'Run the command that you set the machine up with again.'
            )}
          </li>
          <li>
            Choose <em>Replace disk</em> again. The files are then copied to the new disk.
          </li>
        </ol>
        <CloseButton />
      </>,
    );
  });
}

/** A change that would make data unreadable is refused here; the shell can force it. */
async function previewChange(submitLabel: string, change: DiskChange): Promise<void> {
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
