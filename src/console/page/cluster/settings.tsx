// The cluster's settings, with descriptions, defaults, and a preview of each change.

import { lossText } from '../../../model/retention.ts';
import { closeDialog, Field, Form, showDialog } from '../parts/dialog.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { useQuery } from '../state/use-query.ts';

type Setting = Item<'settings'>[number];

const asSentence = (text: string): string =>
  text.replace(/^./, (first) => first.toUpperCase()).replace(/([^.])$/, '$1.');

export function Settings() {
  const settings = useQuery('settings', {});
  return (
    <Page
      title="Settings"
      description="These settings apply to the whole cluster. You can also manage them with “offshore config”."
    >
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
    </Page>
  );
}

function showSettingDialog({ name, value, usual, takes, about }: Setting): Promise<void> {
  const previewChange = async (newValue: string): Promise<void> => {
    const { before, after, expires } = await call('changeSetting', {
      request: { name, value: newValue, mode: 'plan' },
    });
    const run = async (): Promise<void> => {
      await call('changeSetting', { request: { name, value: newValue, mode: 'run' } });
      notice.value = { text: `${name} is now ${after.value}.` };
      closeDialog();
    };
    void showDialog(
      `Set ${name} to ${after.value}`,
      <Form submitLabel={`Set ${name}`} onSubmit={run}>
        <p>{asSentence(about)}</p>
        <p>The current value is {before.value}. The change takes effect immediately on all machines.</p>
        {expires !== undefined && expires.versions + expires.files > 0 && (
          <p class="error">This deletes {lossText(expires)} permanently. It cannot be undone.</p>
        )}
      </Form>,
    );
  };
  return showDialog(
    `Change ${name}`,
    <Form submitLabel="Continue" onSubmit={(field) => previewChange(field('value'))}>
      <p>{asSentence(about)}</p>
      <Field label={`${asSentence(takes)} Default: ${usual}.`} name="value" value={value} />
    </Form>,
  );
}
