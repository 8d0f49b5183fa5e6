// Formats an alarm for each kind of receiver, and sends it. Names in a message are chosen by users, so no format may
// let them become markup, a mention or a header.

import { unreachable } from '../../../base/assert.ts';
import { boundedFetch, reasonOf } from '../../../platform/outbound/bounded-fetch.ts';
import type { AlarmChannel, AlarmSettings, WebhookSettings } from '../../../protocol/alarm-api.ts';

export interface AlarmMessage {
  readonly severity: 'resolved' | 'warning' | 'critical' | 'test';
  readonly title: string;
  readonly text: string;
}

/** Returns the reason if it failed. The reason never contains the webhook's URL, which is a credential. */
export async function deliver(
  channel: AlarmChannel | 'ping',
  settings: AlarmSettings,
  message: AlarmMessage,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { name, webhook, mail, ping } = settings;
  const title = `${name}: ${message.title}`;
  const request = async (url: string, init: RequestInit): Promise<void> => {
    const { ok, status } = await boundedFetch(url, init, signal);
    if (!ok) throw new Error(`the server responded with status ${status}`);
  };
  try {
    if (channel === 'ping' && ping !== undefined) await request(ping, {});
    if (channel === 'webhook' && webhook !== undefined)
      await request(webhook.url, { method: 'POST', ...webhookRequest(webhook.format, { ...message, title }) });
    if (channel === 'mail' && mail !== undefined)
      await (await import('../../../platform/outbound/mail.ts')).sendMail(mail, { subject: title, text: message.text });
    return undefined;
  } catch (error) {
    return reasonOf(error);
  }
}

export function webhookRequest(
  format: WebhookSettings['format'],
  message: AlarmMessage,
): { readonly headers: Record<string, string>; readonly body: string } {
  const { severity, title } = message;
  // Discord refuses more than 2,000 characters, and escaping can double the length.
  const text = message.text.length > 800 ? `${[...message.text].slice(0, 800).join('')}…` : message.text;
  const json = (body: object) => ({ headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
  switch (format) {
    case 'ntfy':
      return {
        headers: {
          'content-type': 'text/plain; charset=utf-8',
          title: `=?UTF-8?B?${Buffer.from(title).toString('base64')}?=`,
          priority: severity === 'critical' ? 'high' : 'default',
        },
        body: text,
      };
    case 'slack':
      return json({
        text: `${title}\n${text}`.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
        mrkdwn: false,
      });
    case 'discord':
      return json({
        content: `${title}\n${text}`.replace(/[\\*_~`|<>[\]#@]/g, '\\$&'),
        allowed_mentions: { parse: [] },
      });
    case 'json':
      return json(message);
    default:
      return unreachable(format);
  }
}
