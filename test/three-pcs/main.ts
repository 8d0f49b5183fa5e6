// `npm run prove -- three-pcs` follows docs/three-pcs.md on three simulated PCs and a laptop, each in its own network
// namespace. Chromium runs in a further one, as the owner's browser and as a phone. Each PC is powered off in turn, the
// first is replaced, and at last the cluster is restored from a USB disk.

import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { connect } from 'node:tls';
import * as assert from 'uvu/assert';
import { shellWord } from '../../src/base/shell-word.ts';
import { writeRandomFile } from '../cluster/live-cluster.ts';
import { BrowserTab, launch, phone as phoneOptions } from '../console/browser.ts';
import {
  addUsbBackup,
  createOwner,
  logInWithPassword,
  openLoginLink,
  saveSecret,
  takeLink,
} from '../serve/console-steps.ts';
import { text, toldOptions } from '../support/told-options.ts';
import type { Machine } from './home-network.ts';
import { addresses, Home, log, type Name, page, pcs } from './home.ts';
import { inIsolatedNetwork } from './isolated-network.ts';

const { program } = toldOptions(
  { name: 'three-pcs', about: `Runs the commands of ${page} on simulated machines. Requires root.` },
  {
    program: text(
      'dist/offshore-linux-x64',
      'the single executable, which is built if it is missing, or dist/offshore',
    ),
  },
);

/** Creates awkward names, 3,000 small files and a large file. Few are created through the mount, which is slower. */
const createTreeScript = `set -e
mkdir -p /tmp/tree/photos /tmp/tree/empty "/tmp/tree/ odd names"
cd /tmp/tree/photos
for folder in $(seq 30); do mkdir $folder; for file in $(seq 100); do echo "$folder $file" > $folder/$file.txt; done; done
cd "/tmp/tree/ odd names"
for name in 'with "quotes"' "it's" '-n' 'a\\b' $'tab\\there' $'line\\nbreak' 'ä ö 漢字 🎄' '*' 'trailing ' 'colon: star? <pipe|'; do echo "$name" > "./$name"; done
chmod 700 /tmp/tree
offshore sync local:/tmp/tree /home/anna
cd /cluster/home/anna
head -c 20000000 /dev/urandom > film.mp4
ln -s film.mp4 link
ln film.mp4 same-film.mp4
rm -r /tmp/tree`;

/** Covers only part of the tree: reading 3,000 small files on a mount takes minutes on a busy machine. */
const checksumScript =
  "cd /cluster/home/anna && find . -type f -not -path './photos/[123]?/*' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum";

const asFirstUser = 'setpriv --reuid=1000 --regid=1000 --clear-groups';

const [password, safe] = ['correct horse', 'All files are safe, even if 2 disks fail'];
const consoleOf = (name: Name): string => `https://${addresses[name]}:7200`;

interface Household {
  readonly home: Home;
  readonly owner: BrowserTab;
  readonly privateWindow: BrowserTab;
  readonly phone: BrowserTab;
  readonly directory: string;
}

async function startFirstPc({ home, owner, phone, directory }: Household): Promise<void> {
  const output = await home.runStep(2, 'pc1');
  const socket = connect({ host: addresses.pc1, port: 7200, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  assert.match(output, socket.getPeerCertificate().fingerprint256);
  socket.destroy();
  await openLoginLink(owner, /https\S+setup#\S+/.exec(output)?.[0] ?? '');
  await saveSecret(owner, `${directory}/secret`);
  await createOwner(owner, 'Anna Berg', password);
  await owner.button('Log in on your phone').click();
  await openLoginLink(phone, await takeLink(owner));
  await upload(phone, `${directory}/first.bin`);
  await owner.waitForText('Every file has only one copy');
  log(`the phone is logged in at ${phone.page.url()}, and has stored a file with one copy`);
}

async function addOtherPcs({ home, owner, phone }: Household): Promise<void> {
  await owner.page.getByRole('link', { name: 'Add a machine' }).click();
  for (const name of ['pc2', 'pc3'] as const) {
    await owner.fill({ 'Machine name': name });
    await runInvitation(home, owner, name);
  }
  await owner.waitForText(safe);
  await phone.page.getByRole('link', { name: 'first.bin' }).click();
  const place = await phone.page.getByText(/^Stored on/).innerText();
  assert.equal(place.match(/pc\d/g)?.sort(), [...pcs]);
  log(`first.bin: ${place}`);
  for (const name of pcs)
    await mustBeRefused(home.machines.laptop, `offshore --tracker http://${addresses[name]}:7001 ls /`);
  log('a machine without a key is refused');
  assert.is(await home.machines.pc1.must('systemd-analyze verify /etc/systemd/system/offshore-*.service'), '');
}

async function encryptDisks({ home, privateWindow: root, directory }: Household): Promise<void> {
  await root.page.goto(`${consoleOf('pc1')}/cluster/setup`);
  await root.page.getByText('Log in as root').click();
  await root.page.locator('[type=file]').setInputFiles(`${directory}/secret`);
  await root.button('Turn on encryption').click();
  await root.button('Encrypt', root.page.getByRole('dialog')).click();
  await root.waitForText('The secret has changed');
  await saveSecret(root, `${directory}/secret`);
  await root.waitForText('Converted');
  await Promise.all(pcs.map((name) => home.machines[name].powerOff()));
  await Promise.all(pcs.map((name) => home.machines[name].powerOn()));
  await home.machines.pc1.must(
    `export XDG_CONFIG_HOME=/tmp/login
for _ in $(seq 60); do offshore login --data /srv/offshore/tracker && offshore status && exit; sleep 2; done; false`,
  );
  log('the disks are encrypted, and the PCs unlock each other after a power cut');
}

async function powerOffEachPc({ home, phone, directory }: Household): Promise<void> {
  for (const [off, other] of [
    ['pc1', 'pc2'],
    ['pc2', 'pc3'],
    ['pc3', 'pc1'],
  ] as const) {
    await home.machines[off].powerOff();
    await phone.page.goto(consoleOf(other));
    if (other !== 'pc1') await logInWithPassword(phone, 'anna', password);
    const [download] = await Promise.all([
      phone.page.waitForEvent('download'),
      phone.choose('Actions for first.bin', 'Download'),
    ]);
    assert.ok(readFileSync(await download.path()).equals(readFileSync(`${directory}/first.bin`)));
    await upload(phone, `${directory}/without-${off}.bin`);
    log(`without ${off}, the phone reads first.bin and stores a new file through ${other}`);
    await phone.navigate('/cluster/');
    await phone.waitForText('Needs attention');
    await home.machines[off].powerOn();
    await phone.page.getByRole('heading', { name: 'Healthy' }).waitFor();
  }
}

async function replaceFirstPc({ home, owner, privateWindow, directory }: Household): Promise<void> {
  const { pc1, laptop } = home.machines;
  const oldKey = (await pc1.must('cat .config/offshore/clusters/*')).trim();
  const oldSecret = readFileSync(`${directory}/secret`, 'utf8');
  await pc1.powerOff();
  pc1.wipeDisk();
  await home.bootNew('pc1');
  await owner.page.goto(consoleOf('pc2'));
  await logInWithPassword(owner, 'anna', password);
  for (const name of ['Machines', 'Replace machine']) await owner.page.getByRole('link', { name, exact: true }).click();
  await runInvitation(home, owner, 'pc1');
  await owner.page.getByRole('link', { name: 'Overview' }).click();
  await owner.page.getByRole('link', { name: 'Save the secret' }).click();
  await owner.waitForText('This requires root');
  await openLoginLink(privateWindow, /https:\S+#\S+/.exec(await home.runStep(7, 'pc2'))?.[0] ?? '');
  await privateWindow.navigate('/cluster/setup');
  await saveSecret(privateWindow, `${directory}/secret`);
  await owner.waitForText(safe);
  assert.is.not(readFileSync(`${directory}/secret`, 'utf8'), oldSecret);
  await mustBeRefused(laptop, `OFFSHORE_KEY=${shellWord(oldKey)} offshore ls /`);
  log('pc1 died and was replaced, and the root key on its old disk is refused');
}

async function mountOnLaptop({ home, owner, phone }: Household): Promise<void> {
  const { laptop, pc3 } = home.machines;
  await owner.navigate('/cluster/people');
  await owner.choose('More actions for anna', 'New login link');
  await owner.page.getByText('Log in from a terminal instead').click();
  await home.runStep(8, 'laptop', await owner.page.locator('details pre').innerText());
  await laptop.must(`${asFirstUser} cp /cluster/home/anna/first.bin /cluster/home/anna/copy.bin`);
  await laptop.must(createTreeScript);
  const checksum = await laptop.must(checksumScript);
  await laptop.must('systemctl stop offshore-mount');
  // The cluster now depends on the new PC.
  await pc3.powerOff();
  await laptop.must('systemctl start offshore-mount; until findmnt /cluster; do sleep 1; done');
  assert.is(await laptop.must(checksumScript), checksum);
  await pc3.powerOn();
  await laptop.must('systemctl stop offshore-mount');
  await phone.page.goto(`${consoleOf('pc2')}/account`);
  await phone.button('Revoke', phone.row('laptop')).click();
  await phone.button('Revoke key').click();
  await phone.waitForText('Revoked the key');
  await mustBeRefused(laptop, 'offshore ls /home/anna');
  log('the laptop wrote 3,000 files, read them without pc3, and was revoked');
}

async function continueOnOnePc({ home, directory }: Household): Promise<void> {
  const { pc1, pc2, pc3 } = home.machines;
  await Promise.all([pc2.powerOff(), pc3.powerOff()]);
  await pc1.must(`set -e; secret=${shellWord(readFileSync(`${directory}/secret`, 'utf8').trim())}
printf '%s\\ny\\n' "$secret" | sudo offshore service add --recover /srv/offshore
echo "$secret" | offshore login --tracker http://${addresses.pc1}:7001
offshore get /home/anna/first.bin /tmp/first.bin`);
  for (const machine of [pc2, pc3]) {
    await machine.powerOn();
    await machine.must("until journalctl -u offshore-serve | grep -q 'service add --join'; do sleep 1; done");
    const invitation = await pc1.must(`offshore invite machine ${machine.name} 2>/dev/null`);
    await machine.must(`mkdir -p /run/systemd/system
echo ${invitation.trim()} | sudo offshore service add --join /srv/offshore`);
  }
  await pc1.must('until offshore status | grep -q ^OK; do sleep 2; done');
  log('pc1 continued alone as a service, and the two others have rejoined');
}

async function backUp({ home, owner, phone, directory }: Household): Promise<void> {
  const { pc1, pc3 } = home.machines;
  await pc1.must('mkdir -p /media/usb');
  await home.runStep(9, 'pc1');
  await owner.page.goto(consoleOf('pc1'));
  await addUsbBackup(owner, '/media/usb/offshore');
  log('the console has added a backup, and shows it as complete');

  // The USB disk is all that is left of the cluster.
  await pc1.must(
    'systemctl stop offshore-serve; rm -r /srv/offshore /etc/systemd/system/offshore-serve.service; rm -rf ~/.config',
  );
  await Promise.all([home.machines.pc2.powerOff(), pc3.powerOff()]);
  await pc1.must(`set -e; printf %s ${shellWord(readFileSync(`${directory}/secret`, 'utf8'))} > /media/stick/offshore.secret
export TARGET=/media/usb/offshore OFFSHORE_SECRET_FILE=/media/stick/offshore.secret
offshore backup fetch "$TARGET" cluster.backup
sudo offshore service add /srv/offshore --restore cluster.backup
offshore login < cluster.backup.secret
offshore backup refill "$TARGET"`);
  await phone.page.goto(consoleOf('pc1'));
  const [download] = await Promise.all([
    phone.page.waitForEvent('download'),
    phone.choose('Actions for first.bin', 'Download'),
  ]);
  assert.ok(readFileSync(await download.path()).equals(readFileSync(`${directory}/first.bin`)));
  log('everything was restored from the USB disk as a service, and the phone reads first.bin');
  await pc1.must(
    'sudo offshore backup run --service && systemd-analyze verify /etc/systemd/system/offshore-backup.service',
  );
  await pc1.must("timeout 120 sh -c 'until grep -q Running /var/log/offshore-backup*.log; do sleep 1; done'");
  log('a separate runner starts as a service');
}

/** Runs the command that the console shows, which must be the one on the page. */
async function runInvitation(home: Home, owner: BrowserTab, name: Name): Promise<void> {
  await owner.button('Create invitation').click();
  await owner.waitForText(`Waiting for ${name}`);
  const command = await owner.page.locator('main pre').innerText();
  assert.match(readFileSync(page, 'utf8'), `\n${command.replace(/OFSM1\S+/, 'INVITATION')}\n`);
  await home.machines[name].must(command);
  await owner.waitForText(`${name} has joined`);
  log(`${name} has joined`);
}

async function upload(tab: BrowserTab, path: string): Promise<void> {
  await writeRandomFile(path, 3_000_000);
  const [chooser] = await Promise.all([tab.page.waitForEvent('filechooser'), tab.button('Upload').tap()]);
  await chooser.setFiles(path);
  await tab.waitForText('Uploaded 1 file');
}

async function mustBeRefused(machine: Machine, command: string): Promise<void> {
  const { code, text: output } = await machine.run(command);
  assert.is(code, 6, `${command} must be refused, but exits ${code}:\n${output}`);
}

await inIsolatedNetwork(
  async (directory) => {
    execFileSync('ip', ['address', 'add', '192.168.1.30/24', 'dev', 'home']);
    const [home, browser] = [new Home(directory, program), await launch('192.168.1.*')];
    // Like a person who continues past the warning. `startFirstPc` compares the fingerprint.
    const open = (options: object) =>
      BrowserTab.open(browser, consoleOf('pc1'), { ...options, ignoreHTTPSErrors: true });
    const household = {
      home,
      directory,
      owner: await open({}),
      privateWindow: await open({}),
      phone: await open(phoneOptions),
    };
    for (const name of [...pcs, 'laptop'] as const) await home.bootNew(name);
    try {
      for (const step of [
        startFirstPc,
        addOtherPcs,
        encryptDisks,
        powerOffEachPc,
        replaceFirstPc,
        mountOnLaptop,
        continueOnOnePc,
        backUp,
      ])
        await step(household);
    } catch (error) {
      for (const tab of [household.owner, household.phone]) log(JSON.stringify(await tab.page.innerText('body')));
      log(await home.logs());
      throw error;
    }
    assert.is(await home.machines.pc1.must('systemctl stop offshore-serve; cat /run/units/offshore-serve.code'), '0\n');
    log(`all steps of ${page} passed`);
  },
  () => existsSync(program) || spawnSync('npm', ['run', 'build:binary'], { stdio: 'inherit' }).status === 0,
);
