// Formats an alarm for each kind of receiver, and sends it. Names in a message are chosen by users, so no format may
// let them become markup, a mention or a header.

import { within } from '../../../async/deadline.ts';
import { unreachable } from '../../../base/assert.ts';
import { limits } from '../../../base/limits.ts';
import { nodeClock } from '../../../platform/node-clock.ts';
import { boundedFetch, refusalOf, type SmallRequest } from '../../../platform/outbound/bounded-fetch.ts';
import { reasonOf } from '../../../platform/outbound/connection-error.ts';
import type { AlarmChannel, AlarmSettings, WebhookSettings } from '../../../protocol/alarm-api.ts';

export interface AlarmMessage {
  readonly severity: 'resolved' | 'warning' | 'critical' | 'test';
  readonly title: string;
  readonly text: string;
}

export interface DeliveryFailure {
  /** Never contains the webhook's URL, which is a credential. */
  readonly reason: string;
  /** Set if some recipients have the mail: those whom the server asks to try again later. */
  readonly deferred?: readonly string[];
}

export async function deliver(
  channel: AlarmChannel | 'ping',
  settings: AlarmSettings,
  message: AlarmMessage,
  signal: AbortSignal,
): Promise<DeliveryFailure | undefined> {
  const { name, webhook, mail, ping } = settings;
  const title = `${name}: ${message.title}`;
  const request = async (url: string, init: SmallRequest): Promise<DeliveryFailure | undefined> => {
    const response = await boundedFetch(url, init, signal);
    return response.ok ? undefined : { reason: await refusalOf(url, response) };
  };
  try {
    if (channel === 'ping' && ping !== undefined) return await request(ping, {});
    if (channel === 'webhook' && webhook !== undefined)
      return await request(webhook.url, { method: 'POST', ...webhookRequest(webhook, { ...message, title }) });
    if (channel !== 'mail' || mail === undefined) return undefined;
    const { sendMail } = await import('../../../platform/outbound/mail.ts');
    const rejected = await within(signal, limits.mailMsMax, nodeClock, (limited) =>
      sendMail(mail, { subject: title, text: message.text }, limited),
    );
    if (rejected.length === 0) return undefined;
    return {
      reason: `${mail.host} refused ${rejected.map(({ address, response }) => `${address} (${response})`).join(', ')}`,
      deferred: rejected.filter(({ isTemporary }) => isTemporary).map(({ address }) => address),
    };
  } catch (error) {
    return { reason: reasonOf(error) };
  }
}

export function webhookRequest(
  { url, format }: WebhookSettings,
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
      // Mattermost takes Slack's format, but renders Markdown and finds mentions even after a backslash.
      if (new URL(url).pathname.includes('/hooks/'))
        return json({ text: escapeMarkdown(`${title}\n${text}`).replaceAll('@', '@\u200b') });
      return json({
        text: `${title}\n${text}`.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
        mrkdwn: false,
      });
    case 'discord':
      return json({
        content: escapeMarkdown(`${title}\n${text}`),
        allowed_mentions: { parse: [] },
      });
    case 'json':
      // Telegram shows only `text`, and takes the chat from the URL. Gotify reads `message`, and is silent below priority 4.
      if (/\/bot[^/]+\/sendMessage$/i.test(new URL(url).pathname)) return json({ text: `${title}\n${text}` });
      return json({ ...message, message: message.text, priority: severity === 'critical' ? 8 : 5 });
    default:
      return unreachable(format);
  }
}

function escapeMarkdown(text: string): string {
  return text.replace(/[\\*_~`|<>[\]#@]/g, '\\$&');
}
