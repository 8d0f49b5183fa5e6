// webhook: the URLs to which buckets may send notifications. Only root adds them, so users cannot make a tracker
// contact an address of their choice.

import { webhookArn } from '../../../model/bucket-event.ts';
import { mustBeValid } from '../../../protocol/schema/typed.ts';
import { type SetWebhookRequest, setWebhookRequest } from '../../../protocol/webhook-api.ts';
import { Option } from '../../framework/base-command.ts';
import { AccessCommand } from './access-command.ts';

export class Webhook extends AccessCommand {
  static override readonly names = ['webhook', 'webhooks'];
  static readonly help = {
    category: 'Access',
    description: 'List, add and remove the targets of S3 bucket notifications',
    details: `webhook [ls]          list the webhooks, and the events that wait for each
webhook add NAME URL  add a webhook, or change its URL and keep its queue (root only)
webhook remove NAME   remove a webhook and its queue (root only)

The owner of a bucket subscribes it with an S3 client:
mc event add ALIAS/BUCKET arn:minio:sqs::NAME:webhook --event put,delete

Each event is sent at least once, and in order for its key, until the receiver responds with 2xx.`,
    examples: [['add a receiver', 'webhook add primary http://127.0.0.1:8080/events']],
  } as const;

  token = Option.Boolean('--token', false, { description: 'add: read a bearer token from standard input' });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'add NAME URL', run: (name, url) => this.#add(name, url) },
      { form: 'remove NAME', run: (name) => this.#set({ name }, `Removed the webhook ${name}`) },
    ]);
  }

  async #list(): Promise<void> {
    const rows = (await (await this.remote()).accounts.webhooks(this.signal)).map((each) => ({
      ...each,
      arn: webhookArn(each.name),
    }));
    await this.table(
      'webhook',
      rows,
      ['ARN', 'URL', 'QUEUED', 'DROPPED', 'LAST ERROR'],
      ({ arn, url = '-', queued, dropped, failure = '-' }) => [arn, url, String(queued), String(dropped), failure],
    );
  }

  async #add(name: string, url: string): Promise<void> {
    const token = this.token && { token: await this.readLine('Token') };
    await this.#set({ name, endpoint: { url, ...token } }, `Buckets can now send events to ${webhookArn(name)}`);
  }

  async #set(request: SetWebhookRequest, text: string): Promise<void> {
    await (await this.remote()).accounts.setWebhook(mustBeValid(setWebhookRequest, request), this.signal);
    const { name, endpoint } = request;
    await this.reportSuccess(
      { type: endpoint === undefined ? 'webhook-removed' : 'webhook-added', name, arn: webhookArn(name) },
      text,
    );
  }
}
