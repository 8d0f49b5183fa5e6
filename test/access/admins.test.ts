// Administrators and second factors, through the shell and the console's API on a closed cluster of real processes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { codeOf, newFactorChange } from '../support/authenticator-app.ts';
import { rootOf, ShellUser } from './shell-user.ts';

let cluster: LiveCluster;
let root: ShellUser;
let anna: ShellUser;
let bob: ShellUser;
const password = 'correct horse';

test.before(async () => {
  cluster = await LiveCluster.up({ shell: 'in-process', trackers: 1, seeders: 1, gateways: 1, capacity: '256M' });
  root = rootOf(cluster);
  [anna, bob] = [await ShellUser.add(cluster, 'anna'), await ShellUser.add(cluster, 'bob')];
  await root.script('user set anna --role admin');
  await bob.script('echo dear diary | put - /home/bob/diary');
});

test.after(() => cluster?.down());

async function assertRefused(user: ShellUser, command: string, reason: RegExp, stdin = ''): Promise<void> {
  const { code, stdout, stderr } = await user.run(command.split(' '), { stdin });
  assert.is.not(code, 0, `${command}: ${stdout}`);
  assert.match(stderr, reason, `${command}: ${stderr}`);
}

const consoleOf = async (user: ShellUser) => ConsoleClient.logIn((await user.must(['console'])).stdout.trim());
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'done',
    (error: Error) => error.message,
  );

async function logIn(user: string, code?: string, typed = password): Promise<string> {
  const gateway = new DavUser(cluster.url('gateway-1'));
  const body = JSON.stringify({ user, password: typed, code });
  const { headers, text } = await gateway.request('POST', '/api/login/password', { origin: gateway.url }, body);
  return headers['set-cookie'] === undefined ? JSON.parse(text).problem.code : 'logged in';
}

async function addProtectedUser(name: string) {
  const shell = await ShellUser.add(cluster, name);
  const [browser, factor] = [await consoleOf(shell), newFactorChange()];
  await browser.call('changeAccount', { change: { kind: 'password', password } });
  await browser.call('changeAccount', { change: factor });
  return { shell, browser, factor };
}

test('an administrator manages people, their devices and machines, and the audit log names her', async () => {
  await anna.script(`user add carl --group staff
user set carl --quota 1G
user off carl
user on carl
user reset carl
user remove carl --files keep --yes
invite machine attic
invite remove attic
user usage`);
  assert.is(await root.script("stat -c '%u %a' /home/carl"), '20002 700\n');
  const laptop = await bob.withNewKey('laptop', '--path', '/home/bob');
  const keys = (await anna.script('key ls --user bob --json'))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  await anna.must(['key', 'remove', keys.find(({ name }) => name === 'laptop').id]);
  await assertRefused(laptop, 'ls /home/bob', /revoked/);
  const log = await anna.script('log --admin');
  for (const record of [/root.*user set anna --role admin/, /anna.*user remove carl/, /anna.*invite gateway attic/])
    assert.match(log, record);
  assert.match(await bob.script('user ls'), /^anna .*\(administrator\)$/m);
});

test("administering opens neither other people's files nor root's account", async () => {
  const commands = [
    'cat /home/bob/diary',
    'ls /home/bob',
    'chown anna /home/bob',
    'grant view /home/bob anna',
    'key add spy --user bob',
    'key ls --user root',
    'invite user root',
    'user groups anna bob',
    'user groups anna root',
    'user add mole --group bob',
    'user add mole --uid 1000',
    'user remove bob --transfer-to anna --yes',
    'user remove bob --files trash --yes',
    'secret show',
    'secure off --yes',
    'config set history-age 1s',
  ];
  for (const command of commands) assert.is((await anna.run(command.split(' '))).code, 6, command);
  await assertRefused(anna, `key remove ${root.credential.id}`, /No such key/i);
  const browser = await consoleOf(anna);
  for (const [name, body] of [
    ['changeAccount', { change: { kind: 'password', user: 'bob', password } }],
    ['changeUser', { change: { kind: 'remove', name: 'bob', heir: 'anna' } }],
    ['invite', { role: 'user', name: 'Root' }],
    ['changeUser', { change: { kind: 'groups', name: 'Anna', groups: ['BOB'] } }],
    ['secret', {}],
  ] as const)
    assert.match(await outcomeOf(browser.call(name, body)), /permission.denied|403/i, name);
  assert.is(await bob.script('cat /home/bob/diary'), 'dear diary\n');
});

test('a key with a path or an expiry does not administer, and neither does a user or an operator', async () => {
  const users = [
    await anna.withNewKey('scoped', '--path', '/home/anna'),
    await anna.withNewKey('brief', '--expires', '1h'),
    await ShellUser.add(cluster, 'olga', '--group', 'operators'),
    bob,
  ];
  for (const user of users)
    for (const command of ['user set bob --role admin', 'invite user anna', 'invite machine cellar'])
      await assertRefused(user, command, /Only root and administrators/);
});

test('the invitations of an administrator expire with the role', async () => {
  for (const [at, change] of ['set NAME --role user', 'off NAME', 'remove NAME --files keep --yes'].entries()) {
    const admin = await ShellUser.add(cluster, `deputy${at}`);
    await root.script(`user set deputy${at} --role admin`);
    const invitation = await admin.script('invite user bob');
    await root.script(`user ${change.replace('NAME', `deputy${at}`)}`);
    await assertRefused(new ShellUser(cluster, 'kept'), 'login', /invitation is invalid/, invitation);
    assert.is((await admin.run(['user', 'add', 'mole'])).code, 6);
  }
});

test('with a second factor, a password needs a code, and each code works once', async () => {
  const { factor } = await addProtectedUser('dora');
  const [next, recovery = ''] = [codeOf(factor.secret, 1), ...factor.recoveryCodes];
  assert.is(await logIn('dora'), 'code-required');
  assert.is(await logIn('dora', next, 'wrong horse'), 'login-refused');
  assert.is(await logIn('dora', factor.code), 'code-refused');
  const racing = await Promise.all([logIn('dora', `${next.slice(0, 3)} ${next.slice(3)}`), logIn('dora', next)]);
  assert.equal(racing.sort(), ['code-refused', 'logged in']);
  assert.is(await logIn('dora', recovery.toUpperCase()), 'logged in');
  assert.is(await logIn('dora', recovery), 'code-refused');
  assert.match(await anna.script('log --admin'), 'used a recovery code of dora');
  assert.match(await anna.script('user ls --json'), /"name":"dora".*"recoveryCodesLeft":9/);
  assert.not.match(await bob.script('user ls --json'), 'recoveryCodesLeft');
});

test('guessing codes is throttled, at the login and when turning the factor off', async () => {
  const { browser, factor } = await addProtectedUser('emil');
  const turnOff = (code: string) =>
    outcomeOf(browser.call('changeAccount', { change: { kind: 'second-factor-off', code } }));
  for (const code of ['', 'abcdef', '1'.repeat(200)]) assert.is(await logIn('emil', code), 'code-refused');
  for (const code of ['', '0']) assert.is(await turnOff(code), 'code-refused');
  assert.is(await logIn('emil', codeOf(factor.secret, 1)), 'throttled');
  assert.is(await turnOff(codeOf(factor.secret, 1)), 'throttled');
});

test('a factor is turned on only with a working code, cannot be replaced, and is turned off with a code', async () => {
  const { browser, factor } = await addProtectedUser('finn');
  const change = (request: object) => outcomeOf(browser.call('changeAccount', { change: request }));
  assert.is(await change(factor), 'done');
  assert.is(await change(newFactorChange()), 'exists');
  assert.is(await change({ kind: 'second-factor-off', code: factor.recoveryCodes[0] }), 'done');
  assert.is(await change({ ...newFactorChange(), code: 'abcdef' }), 'code-refused');
  assert.is(await logIn('finn'), 'logged in');
});

test("no other user's login link bypasses a second factor, until the login is reset", async () => {
  const gus = await ShellUser.add(cluster, 'gus');
  const browser = await consoleOf(gus);
  const earlier = await anna.script('invite user gus');
  await browser.call('changeAccount', { change: newFactorChange() });
  await assertRefused(new ShellUser(cluster, 'mailbox'), 'login', /invitation is invalid/, earlier);
  for (const user of [anna, root]) await assertRefused(user, 'invite user gus', /second factor[\s\S]*user reset gus/);
  await consoleOf(gus);
  await anna.script('user reset gus');
  await new ShellUser(cluster, 'new-phone').must(['login'], { stdin: await anna.script('invite user gus') });
  assert.match(await anna.script('log --admin'), /anna.*turned off the second factor of gus/);
});

test('a new user of the same name inherits neither the role nor the factor', async () => {
  await addProtectedUser('hana');
  await root.script('user set hana --role admin\nuser remove hana --files keep --yes\nuser add hana --returning');
  assert.not.match(await root.script('user ls --json'), /"name":"hana".*"(?:role|recoveryCodesLeft)"/);
});

test('a factor survives a rotation of the secret, and is discarded with the passwords after a theft', async () => {
  const { factor } = await addProtectedUser('ida');
  await root.script('secret rotate --yes');
  assert.is(await logIn('ida'), 'code-required');
  assert.is(await logIn('ida', factor.recoveryCodes[0]), 'logged in');
  await root.script('secret rotate --stolen --yes');
  const ida = new ShellUser(cluster, 'ida-again');
  await ida.must(['login'], { stdin: await root.script('invite user ida') });
  await (await consoleOf(ida)).call('changeAccount', { change: newFactorChange() });
});

test.run();
