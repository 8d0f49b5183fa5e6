// `/cluster/alarms`: where the gateways report trouble, with a button that sends a test.

import { useRef, useState } from 'preact/hooks';
import { Form } from '../parts/dialog.tsx';
import { Field, type FieldReader, invalidInput, Select } from '../parts/fields.tsx';
import { Card, ErrorMessage, Page } from '../parts/page.tsx';
import { call, type CallParams, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { useQuery } from '../state/use-query.ts';
import { mailAddressesOf } from '../parts/typed-text.ts';

type Settings = Item<'alarms'>;

const channelNames = { webhook: 'Webhook', mail: 'Mail', ping: 'Monitor' };

export function Alarms() {
  const { item: settings, failure } = useQuery('alarms', {});
  const [results, setResults] = useState<Item<'testAlarms'>>([]);
  const wantsTest = useRef(false);
  const save = async (field: FieldReader): Promise<void> => {
    const isTest = wantsTest.current;
    wantsTest.current = false;
    setResults([]);
    const draft = readSettings(field);
    if (isTest) {
      const sent = await call('testAlarms', { draft });
      if (sent.length === 0) throw invalidInput('A test requires a webhook URL or a mail server');
      setResults(sent);
      if (sent.some((each) => each.failure !== undefined))
        throw invalidInput('The test failed, so the settings were not saved');
    }
    await call('setAlarms', draft);
    notice.value = { text: 'Saved the alarm settings.' };
  };
  const test = (
    <button type="submit" onClick={() => Object.assign(wantsTest, { current: true })}>
      Send a test
    </button>
  );
  return (
    <Page
      title="Alarms"
      description="You get one message when something fails, with the cause and the fix, and one when it is over."
    >
      <ErrorMessage failure={failure} />
      {settings !== undefined && (
        <Form isInline submitLabel="Save" onSubmit={save} buttons={test}>
          <AlarmFields settings={settings} />
        </Form>
      )}
      <div role="status">
        {results.map(({ channel, failure: reason }) => (
          <p key={channel} class={reason === undefined ? 'success' : 'error'}>
            {channelNames[channel]}: {reason === undefined ? 'the test was delivered.' : `the test failed. ${reason}.`}
          </p>
        ))}
      </div>
    </Page>
  );
}

function AlarmFields({ settings: { name, delayMs, webhook, mail, ping } }: { readonly settings: Settings }) {
  return (
    <>
      <Card title="Phone or chat">
        <div class="fields">
          <Field
            label="Webhook URL"
            name="url"
            value={webhook?.url}
            placeholder="https://ntfy.sh/your-topic"
            isOptional
          />
          <Select
            label="Service"
            name="format"
            value={webhook?.format}
            options={[
              ['ntfy', 'ntfy'],
              ['slack', 'Slack or Mattermost'],
              ['discord', 'Discord'],
              ['json', 'Gotify, Telegram or other (JSON)'],
            ]}
          />
        </div>
      </Card>
      <Card title="Mail">
        <div class="fields">
          <Field
            label="Recipients"
            name="recipients"
            value={mail?.recipients.join(', ')}
            placeholder="you@example.org"
            isOptional
          />
          <Field label="Sender" name="sender" value={mail?.sender} placeholder="The first recipient" isOptional />
          <Field label="Mail server" name="host" value={mail?.host} placeholder="smtp.example.org" isOptional />
        </div>
        <div class="fields">
          <Field label="Port" name="port" type="number" value={mail?.port ?? 587} />
          <Select
            label="Encryption"
            name="encryption"
            value={mail?.encryption}
            options={[
              ['starttls', 'STARTTLS'],
              ['tls', 'TLS'],
              ['none', 'None'],
            ]}
          />
          <Field label="Username" name="user" value={mail?.user} isOptional />
          <Field
            label="Password"
            name="password"
            type="password"
            placeholder={mail?.user === undefined ? '' : 'Unchanged'}
            isOptional
          />
        </div>
      </Card>
      <Card
        title="Options"
        description="No machine can send an alarm after a power cut. An outside monitor notices that the pings have stopped."
      >
        <div class="fields">
          <Field label="Name in messages" name="name" value={name} />
          <Field label="Delay in minutes" name="minutes" type="number" value={Number((delayMs / 60_000).toFixed(3))} />
          <Field label="URL to ping every minute" name="ping" value={ping} isOptional />
        </div>
      </Card>
    </>
  );
}

function readSettings(field: FieldReader): CallParams<'setAlarms'> {
  const [url = '', user, ping] = ['url', 'user', 'ping'].map(field);
  // Providers state their server as HOST:PORT.
  const [, host = field('host'), port = field('port')] =
    /^(?:smtps?:\/\/)?([^:/]+)(?::(\d+))?\/?$/i.exec(field('host')) ?? [];
  const recipients = mailAddressesOf(field('recipients'));
  if ((host === '') !== (recipients.length === 0))
    throw invalidInput('Mail requires both a recipient and a mail server');
  const mail = {
    host,
    port: Number(port),
    encryption: field('encryption') as NonNullable<Settings['mail']>['encryption'],
    ...(user && { user }),
    ...(field('password') && { password: field('password') }),
    sender: mailAddressesOf(field('sender')).join(' ') || (recipients[0] ?? ''),
    recipients,
  };
  return {
    name: field('name'),
    delayMs: Math.round(Number(field('minutes')) * 60_000),
    ...(url && { webhook: { url, format: field('format') as NonNullable<Settings['webhook']>['format'] } }),
    ...(host && { mail }),
    ...(ping && { ping }),
  };
}
