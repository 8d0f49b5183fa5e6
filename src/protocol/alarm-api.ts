// The alarm settings, and the messages with which gateways agree on who sends an alarm (docs/alarms.md).

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { second } from '../base/limits/measures.ts';
import type { TypeOf } from './schema/typed.ts';
import { flag, printable, text, webUrl, whole } from './schema/values.ts';

const mailAddress = v.pipe(
  printable(254),
  v.regex(/^[^\s@<>,;:"()[\]\\]+@[^\s@<>,;:"()[\]\\]+$/, 'must be a mail address, such as anna@example.org'),
);

export const webhookFormats = ['ntfy', 'slack', 'discord', 'json'] as const;

const webhookSettings = v.object({
  url: webUrl,
  format: v.picklist(webhookFormats, `must be one of ${webhookFormats.join(', ')}`),
});
export type WebhookSettings = TypeOf<typeof webhookSettings>;

const mailSettings = v.object({
  host: v.pipe(text, v.regex(/^(?:[\w.-]{1,253}|[\da-f:]{2,45})$/i, 'must be a host name, such as smtp.example.org')),
  port: v.pipe(
    v.number(),
    v.check((port) => Number.isInteger(port) && port >= 1 && port <= 65_535, 'must be from 1 to 65535'),
  ),
  encryption: v.picklist(['starttls', 'tls', 'none']),
  user: v.exactOptional(printable(256)),
  /** Only gateways receive it. When absent in a request, the password that is stored for this host and user is kept. */
  password: v.exactOptional(printable(1024)),
  sender: mailAddress,
  recipients: v.pipe(
    v.array(mailAddress),
    v.minLength(1, 'cannot be empty'),
    v.maxLength(limits.alarmRecipientsMax, `cannot have more than ${limits.alarmRecipientsMax} addresses`),
  ),
});
export type MailSettings = TypeOf<typeof mailSettings>;

export const alarmSettings = v.object({
  /** Identifies the cluster in messages. */
  name: printable(64),
  delayMs: v.pipe(
    v.number(),
    v.check((ms) => ms >= second && ms <= limits.alarmDelayMsMax, 'must be from 1 second to 1 day'),
  ),
  webhook: v.exactOptional(webhookSettings),
  mail: v.exactOptional(mailSettings),
  /** Requested regularly while the cluster is available. */
  ping: v.exactOptional(webUrl),
});
export type AlarmSettings = TypeOf<typeof alarmSettings>;

export const noAlarms: AlarmSettings = { name: 'OFFSHORE', delayMs: limits.alarmDelayMsDefault };

/** The stored password is kept for the same server and user, and is never sent to another. */
export function withStoredPassword(settings: AlarmSettings, { mail: old }: AlarmSettings): AlarmSettings {
  const { mail } = settings;
  if (mail === undefined || old?.password === undefined || mail.host !== old.host || mail.user !== old.user)
    return settings;
  return { ...settings, mail: { password: old.password, ...mail } };
}

export const alarmChannels = ['webhook', 'mail'] as const;
export type AlarmChannel = (typeof alarmChannels)[number];

/** The condition that a channel last reported. Of two records, the one with the larger `number` is newer. */
const sentAlarm = v.object({ number: whole, condition: v.pipe(text, v.maxLength(256)) });
export const sentAlarms = v.object({ webhook: sentAlarm, mail: sentAlarm });
export type SentAlarms = TypeOf<typeof sentAlarms>;

export const nothingSent: SentAlarms = {
  webhook: { number: 0, condition: 'OK' },
  mail: { number: 0, condition: 'OK' },
};

export function newestSent(left: SentAlarms, right: SentAlarms): SentAlarms {
  const newer = (channel: AlarmChannel) => (right[channel].number > left[channel].number ? right : left)[channel];
  return { webhook: newer('webhook'), mail: newer('mail') };
}

/** `claims`: the gateway requests the right to send. Otherwise it releases that right. */
export const alarmClaimRequest = v.object({ sent: sentAlarms, claims: flag });
export const alarmClaimAnswer = v.object({ sent: sentAlarms, isGranted: flag });
export type AlarmClaimAnswer = TypeOf<typeof alarmClaimAnswer>;

export interface AlarmTestResult {
  readonly channel: AlarmChannel | 'ping';
  readonly failure: string | undefined;
}
