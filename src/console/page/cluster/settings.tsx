// The cluster's settings: the common ones with their own controls, and all of them under Advanced. A change that
// deletes history shows its effect first.

import { parseMillis } from '../../../base/units.ts';
import { lossText } from '../../../model/retention.ts';
import { closeDialog, Form, showConfirmation, showDialog } from '../parts/dialog.tsx';
import { Field } from '../parts/fields.tsx';
import { Button, Card, Page, Table } from '../parts/page.tsx';
import { call, type Item } from '../state/api.ts';
import { attempt, notice } from '../state/notice.ts';
import { currentUser, mayAdminister } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { DomainCard } from './domain.tsx';
import { OpenIdCard } from './openid-settings.tsx';

type Setting = Item<'settings'>[number];

const asSentence = (text: string): string =>
  text.replace(/^./, (first) => first.toUpperCase()).replace(/([^.])$/, '$1.');

export function Settings() {
  const settings = useQuery('settings', {});
  const currentValue = (name: string): string => settings.item?.find((each) => each.name === name)?.value ?? '';
  const days = (name: string, title: string, description: string) => (
    <Card
      title={title}
      description={description}
      actions={
        <div class="inline-form">
          <Form
            key={currentValue(name)}
            isInline
            submitLabel="Save"
            onSubmit={(field) => changeSetting(name, `${Math.round(Number(field('days')) * 86_400)}s`)}
          >
            <label class="named">
              <input
                inputmode="decimal"
                name="days"
                required
                aria-label={`${title}, in days`}
                defaultValue={String(Number(((parseMillis(currentValue(name)) ?? 0) / 86_400_000).toFixed(3)))}
              />
              days
            </label>
          </Form>
        </div>
      }
    />
  );
  const hasThumbnails = currentValue('thumbnails') === 'on';
  return (
    <Page title="Settings">
      {settings.item !== undefined && (
        <>
          {days('history-age', 'Keep deleted files for', 'Older versions of files are kept as long, space permitting.')}
          {days('scrub', 'Check all disks every', 'Damaged copies are found and repaired in the background.')}
          <Card
            title="Public address"
            description="Shared links begin with it."
            actions={
              <div class="inline-form">
                <Form
                  key={currentValue('gateway')}
                  isInline
                  submitLabel="Save"
                  onSubmit={(field) => changeSetting('gateway', field('url'))}
                >
                  <input name="url" required aria-label="Public address" defaultValue={currentValue('gateway')} />
                </Form>
              </div>
            }
          />
          <Card
            title="Store thumbnails"
            description="Folders of photos open faster, for a little extra space."
            actions={
              <button
                type="button"
                class="switch"
                role="switch"
                aria-label="Store thumbnails"
                aria-checked={hasThumbnails}
                onClick={() =>
                  void attempt('Could not change the setting', () =>
                    changeSetting('thumbnails', hasThumbnails ? 'off' : 'on'),
                  )
                }
              />
            }
          />
        </>
      )}
      {mayAdminister() && <DomainCard />}
      {currentUser.value?.name === 'root' && <OpenIdCard />}
      <details class="card" open={settings.failure !== undefined}>
        <summary>Advanced</summary>
        <Table
          query={settings}
          rows={settings.item}
          empty="No settings."
          columns={[
            {
              head: 'Setting',
              kind: 'main',
              cell: ({ name, about }) => (
                <>
                  <strong>{name}</strong>
                  <div class="muted">{asSentence(about)}</div>
                </>
              ),
            },
            {
              head: 'Value',
              cell: ({ value, usual }) => (
                <span>
                  <bdi>{value}</bdi>
                  {value !== usual && <span class="muted"> (default: {usual})</span>}
                </span>
              ),
            },
            {
              head: 'Actions',
              kind: 'actions',
              cell: (setting) => (
                <Button label={`Change ${setting.name}`} onClick={() => showSettingDialog(setting)}>
                  Change
                </Button>
              ),
            },
          ]}
        />
      </details>
    </Page>
  );
}

async function changeSetting(name: string, value: string): Promise<void> {
  const { after, expires } = await call('changeSetting', { request: { name, value, mode: 'plan' } });
  const run = async (): Promise<void> => {
    await call('changeSetting', { request: { name, value, mode: 'run' } });
    notice.value = { text: `${name} is now ${after.value}.` };
  };
  const loss =
    expires !== undefined && expires.versions + expires.files > 0
      ? `This deletes ${lossText(expires)} permanently. `
      : '';
  if (loss === '' && name !== 'format-level') return run().then(closeDialog);
  void showConfirmation({
    title: `Set ${name} to ${after.value}?`,
    text: `${loss}It cannot be undone.`,
    label: `Set ${name}`,
    run,
  });
}

function showSettingDialog({ name, value, usual, takes, about }: Setting): Promise<void> {
  return showDialog(
    `Change ${name}`,
    <Form submitLabel="Save" onSubmit={(field) => changeSetting(name, field('value'))}>
      <p>{asSentence(about)}</p>
      <Field label={`${asSentence(takes)} Default: ${usual}.`} name="value" value={value} />
    </Form>,
  );
}
