// `offshore serve`: wrong input, growing from one machine to three, and the alarms when machines fail.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { Receivers } from '../alarms/receivers.ts';
import { pause, startOffshore } from '../cluster/live-cluster.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { ServedCluster } from './served-cluster.ts';

let cluster: ServedCluster;
const receivers = new Receivers();
const content = 'stored on one machine '.repeat(10_000);

const serve = (args: readonly string[], stdin = '') =>
  startOffshore(['serve', '--address=127.0.0.9', `--base-port=${cluster.basePort}`, ...args], {
    cwd: cluster.path(''),
    stdin,
  }).done;

test.before(async () => {
  cluster = await ServedCluster.up();
});

test.after(async () => {
  await cluster?.down();
  receivers.close();
});

test('one machine is closed, prints a setup link, and says that there is one copy', async () => {
  await cluster.must(['put', '-', '/first'], { stdin: content });

  assert.match(cluster.machine().welcome, /\/cluster\/setup#root\.\w+\s+These links work on this machine only/);
  assert.match((await cluster.run(['status'])).stdout, 'ONE COPY: there is only one disk');
  assert.is((await new ShellUser(cluster, 'stranger').run(['cat', '/first'])).code, 6);
});

test('wrong input is refused with its cause, before anything is written', async () => {
  mkdirSync(cluster.path('photos'));
  writeFileSync(cluster.path('photos/a.jpg'), '');
  for (const [args, message] of [
    [[], 'A directory for the data is required'],
    [['photos'], 'photos is not empty'],
    [['new', 'new/inner'], 'inside another of the directories'],
    [['new', '--address=127.0.0.1'], 'is in use'],
    [['new', '--join'], 'which begins with OFSM1'],
    [['new', '--certificate=photos/a.jpg', '--certificate-key=photos/a.jpg'], '--certificate-key cannot be used'],
  ] as const) {
    const { code, stderr } = await serve(args, 'not an invitation\n');
    assert.match(stderr, message, stderr);
    assert.equal([code, existsSync(cluster.path('new'))], [2, false]);
  }
});

test('a machine can change its address, and its links and certificates follow', async () => {
  assert.is((await cluster.stop('pc1', 'SIGTERM')).code, 0);

  await cluster.start('pc1', ['--address=127.0.0.5']);

  assert.match((await cluster.must(['console'])).stdout, 'http://127.0.0.5:');
  const { certificate: ca } = JSON.parse(await (await fetch(`${cluster.trackerUrls[0]}/v1/authority`)).text());
  for (const offset of [100, 200]) {
    const isVerified = (socket = connect({ host: '127.0.0.5', port: cluster.basePort + offset, ca })) =>
      once(socket, 'secureConnect')
        .then(
          () => true,
          () => false,
        )
        .finally(() => socket.destroy());
    while (!(await isVerified())) await pause(200);
  }
  assert.is((await cluster.must(['cat', '/first'])).stdout, content);
});

test('the second machine does not vote, and its invitation works once', async () => {
  const invitation = (await cluster.must(['invite', 'machine', 'pc2'])).stdout;

  await cluster.start('pc2', ['--join'], invitation);

  await cluster.waitForStatus(/^pc2 .*learner.*^pc2-disk1 +up/ms);
  assert.match((await serve(['new', '--join'], invitation)).stderr, 'invalid, already used or expired');
});

test('with the third machine, an old file gets three copies', async () => {
  await cluster.join('pc3');

  await cluster.waitForStatus(/^OK(?!.*learner).*survives 2 further losses/s);

  assert.is((await cluster.must(['status'])).stdout.match(/-disk1 +up +open +1 chunk/g)?.length, 3);
});

test('a test alarm reports a wrong mail password, and keeps names as text', async () => {
  const settings = { ...(await receivers.listen()), delayMs: 3000 };
  const rootOn = async (name: string) =>
    ConsoleClient.logIn(`${cluster.gatewayUrl(name)}/${new URL((await cluster.must(['console'])).stdout).hash}`);
  const root = await rootOn('pc1');
  await root.call('setAlarms', { name: 'home', delayMs: 1e6, mail: { ...settings.mail, password: 'wrong' } });
  assert.match(JSON.stringify(await root.call('testAlarms', {})), 'Wrong password');

  // Saving on every gateway spares the wait until the others read the settings.
  for (const name of ['pc1', 'pc2', 'pc3']) await (await rootOn(name)).call('setAlarms', settings);
  await root.call('testAlarms', {});

  assert.match(receivers.webhooks.join(), '&lt;!channel&gt; &amp; &lt;b&gt;home&lt;/b&gt;: Test alarm');
  assert.match(receivers.mails.join(), /^Subject: <!channel> & <b>home<\/b>: Test alarm/m);
  assert.match(receivers.mails.join(), /^Content-Type: text\/plain/m);
  assert.ok(receivers.pings > 0);
  assert.not.match(JSON.stringify(await root.call('alarms', {})), 'mail password');
});

test('without the first machine, files can be read and written, and links lead to another machine', async () => {
  await cluster.stop('pc1');

  await receivers.waitFor(/pc1 is not responding/);

  assert.is((await cluster.must(['cat', '/first'])).stdout, content);
  await cluster.must(['put', '-', '/second'], { stdin: `${content}.` });
  assert.match((await cluster.must(['console'])).stdout, /127\.0\.0\.[23]:/);
});

test('a lost quorum and its end are reported, and no gateway repeats the message of another', async () => {
  await cluster.stop('pc2');
  await receivers.waitFor(/Storage is offline/);
  await Promise.all([cluster.start('pc1'), cluster.start('pc2')]);
  await receivers.waitFor(/Storage is healthy again/);

  // With so short a delay, a busy machine also reports the states in between. `npm run prove -- alarms` counts exactly.
  assert.equal(
    receivers.webhooks.filter((message, at, all) => message === all[at - 1]),
    [],
  );
});

test.run();
