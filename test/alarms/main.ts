// `npm run prove -- alarms` kills nodes of a cluster with three gateways, and counts the messages that reach a webhook
// receiver and an SMTP server. With the default delay it takes about half an hour, most of it idle.

import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { pause, withCluster } from '../cluster/live-cluster.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { toldOptions, whole } from '../support/told-options.ts';
import { Receivers } from './receivers.ts';

const { delay } = toldOptions(
  { name: 'alarms', about: 'Counts the alarms for a restart, a dead disk and a lost quorum.' },
  { delay: whole(limits.alarmDelayMsDefault / 1000, 'the alarm delay in seconds', 30) },
);

const receivers = new Receivers();
const settings = { ...(await receivers.listen()), delayMs: delay * 1000 };

async function expectMessages(event: string, pattern?: RegExp): Promise<void> {
  // Long enough for every gateway to have had its turn.
  await pause(1.5 * settings.delayMs + 2 * limits.alarmCheckMsMax);
  const [webhooks, mails] = [receivers.webhooks.splice(0), receivers.mails.splice(0)];
  process.stdout.write(
    `${event}: ${webhooks.length} by webhook, ${mails.length} by mail ${JSON.stringify(webhooks)}\n`,
  );
  for (const messages of [webhooks, mails])
    assert.equal(
      messages.map((message) => pattern?.test(message)),
      pattern === undefined ? [] : [true],
    );
}

await withCluster({ gateways: 3, capacity: '1G' }, async (cluster) => {
  await cluster.must(['put', '-', '/file'], { stdin: 'x'.repeat(200_000) });
  await (await ConsoleClient.logIn((await cluster.must(['console'])).stdout.trim())).call('setAlarms', settings);
  await pause(limits.alarmCheckMsMax);
  await cluster.cluster('kill', 'seeder-1', 'tracker-1', 'tracker-2');
  await pause(10_000);
  await cluster.cluster('start', 'seeder-1', 'tracker-1', 'tracker-2');
  await expectMessages('a restart of ten seconds');
  for (const [nodes, pattern] of [
    [['seeder-2'], /seeder-2 is not responding\. Start it/],
    [['tracker-1', 'tracker-2'], /Storage is offline/],
  ] as const) {
    await cluster.cluster('kill', ...nodes);
    await expectMessages(`${nodes.join(' and ')} killed`, pattern);
    await cluster.cluster('start', ...nodes);
    await expectMessages('started again', /Storage is healthy again/);
  }
}).finally(() => receivers.close());
process.stdout.write('all checks passed\n');
