// `npm run prove -- other-machines` tests a closed cluster on three machines simulated with namespaces. The owner
// starts it with the command from the README, and a seeder and a second user join by invitation. A tcpdump capture
// checks that no names, data or keys are sent in plaintext.

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { toldOptions } from '../support/told-options.ts';
import { Machine } from '../three-pcs/home-network.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';

toldOptions(
  {
    name: 'other-machines',
    about: 'A seeder and a user join a closed cluster from other machines. Requires root and tcpdump.',
  },
  {},
);

const project = resolve('.');
const address = '192.168.1.11';
const randomMarker = (): string => randomBytes(8).toString('hex');
/** Markers that must not appear in the capture. */
const hidden = {
  name: randomMarker(),
  small: randomMarker(),
  large: randomMarker(),
  ofAlice: randomMarker(),
  nameOfAlice: randomMarker(),
  byMount: randomMarker(),
};
/** A positive control, deliberately sent in plaintext to show that the search works. */
const visible = randomMarker();

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function mustBeDenied(machine: Machine, command: string): Promise<void> {
  const { code, text } = await machine.run(command);
  assert.ok(
    code !== 0 && /Permission denied|Operation not permitted|403/.test(text),
    `${command}: exit ${code}: ${text}`,
  );
  print(`  refused: ${command}`);
}

async function mustPrint(machine: Machine, command: string, expected: string): Promise<void> {
  assert.is(await machine.must(command), expected, command);
}

async function waitUntil(machine: Machine, command: string): Promise<void> {
  await machine.must(
    `for i in $(seq 180); do if ${command}; then exit 0; fi; sleep 1; done; tail /var/log/offshore*; exit 1`,
  );
}

async function createCluster(owner: Machine): Promise<void> {
  const started = await owner.must(
    `cd ${project}; echo whoami | ./scripts/start --disks /root/disks --address ${address}`,
  );
  assert.match(started, /^root$/m);
  print("the README's command creates a closed cluster and opens a root shell");
  await owner.must(`offshore cluster up --detach --dir /root/disks
offshore config local set tracker http://${address}:7001
offshore mkdir /public /private
offshore chmod 700 /private
echo ${hidden.small} | offshore put - /public/${hidden.name}
yes ${hidden.large} | head -c 9000000 | offshore put - /public/large
echo closed | offshore put - /private/plan`);
}

async function addSeeder(owner: Machine, attic: Machine): Promise<void> {
  const invitation = await owner.must('offshore invite seeder attic 2>/dev/null');
  await attic.must(`set -e; mkdir -p /run/systemd/system; offshore service add --capacity=256M <<< ${invitation.trim()}
systemd-analyze verify /etc/systemd/system/offshore-seeder-attic.service`);
  await waitUntil(owner, "offshore seeder ls | grep -q 'attic *up'");
  await owner.must(
    `set -e; offshore policy set copies=4 /public; yes ${hidden.large}2 | head -c 9000000 | offshore put - /public/four; offshore repair --wait`,
  );
  await attic.must(`grep -rqF ${hidden.large}2 /var/lib/offshore/attic`);
  print('a seeder joins by invitation, runs as a service, and receives its copies');
}

async function addUser(owner: Machine, laptop: Machine): Promise<void> {
  await mustBeDenied(laptop, `offshore --tracker http://${address}:7001 ls /`);
  await laptop.must(`offshore login <<< ${(await owner.must('offshore user add alice 2>/dev/null')).trim()}`);
  await mustPrint(laptop, `offshore whoami; offshore cat /public/${hidden.name}`, `alice\n${hidden.small}\n`);
  await mustPrint(laptop, `offshore cat /public/four | grep -cx ${hidden.large}2`, '500000\n');
  await laptop.must(`yes ${hidden.ofAlice} | head -c 5000000 | offshore put - /home/alice/${hidden.nameOfAlice}`);
  for (const command of ['cat /private/plan', 'ls /private', 'rm /public/large', 'mkdir /mine', 'user add eve'])
    await mustBeDenied(laptop, `offshore ${command}`);
  print('shell: the second user can access only the files that their modes permit');

  await laptop.must('mkdir /cluster; offshore mount --detach /cluster');
  await mustPrint(laptop, `cat /cluster/public/${hidden.name}`, `${hidden.small}\n`);
  await laptop.must(
    `set -e; cd /cluster/home/alice; mkdir -p a/b; yes ${hidden.byMount} | head -c 300000 > a/b/c; mv a/b/c a/d; sync a/d`,
  );
  await mustPrint(owner, "offshore stat -c '%U %s' /home/alice/a/d", 'alice 300000\n');
  for (const command of [
    'cat /cluster/private/plan',
    'ls /cluster/private',
    'rm -f /cluster/public/large',
    'touch /cluster/public/mine',
    'echo x >> /cluster/public/large',
  ])
    await mustBeDenied(laptop, command);
  await laptop.must('offshore umount /cluster');
  print('mount: the same permissions apply');

  await mustBeDenied(laptop, 'offshore share /private/plan');
  await laptop.must(
    `set -e; echo ${visible} | offshore put - /home/alice/shared; offshore share /home/alice/shared > link`,
  );
  await mustPrint(laptop, 'curl -sSf "$(cat link)"', `${visible}\n`);
  assert.not.match((await laptop.run('curl -sS --path-as-is "$(cat link)/../../../private/plan"')).text, 'closed');
  await owner.must('offshore chown root /home/alice/shared; offshore chmod 600 /home/alice/shared');
  await mustBeDenied(laptop, 'curl -sSf "$(cat link)"');
  print('link: it serves only what its creator can currently read');
}

await inIsolatedNetwork(async (directory) => {
  const capture = join(directory, 'network.pcap');
  const tcpdump = spawn('tcpdump', ['-i', 'home', '-Z', 'root', '-U', '-B', '65536', '-w', capture], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  await new Promise((resolve, reject) => tcpdump.once('error', reject).stderr.once('data', resolve));
  const owner = new Machine('owner', address, directory);
  const attic = new Machine('attic', '192.168.1.12', directory);
  const laptop = new Machine('laptop', '192.168.1.20', directory);
  for (const machine of [owner, attic, laptop]) {
    await machine.powerOn();
    await machine.must(`cp -r ${project}/dist /opt/offshore; ln -s /opt/offshore/offshore /usr/local/bin/offshore`);
  }
  await createCluster(owner);
  await addSeeder(owner, attic);
  await addUser(owner, laptop);
  await new Promise((resolve) => setTimeout(resolve, 2000));
  tcpdump.kill('SIGTERM');
  await new Promise((resolve) => tcpdump.once('close', resolve));
  const bytes = readFileSync(capture);
  assert.ok(bytes.length > 20e6, `the capture has only ${bytes.length} bytes`);
  assert.ok(bytes.includes(visible), 'the capture must contain the file that a link served over HTTP');
  assert.equal(
    [...Object.values(hidden), 'OFSK1', 'OFSJ1', 'Bearer'].filter((text) => bytes.includes(text)),
    [],
  );
  print(
    `${Math.round(bytes.length / 1e6)} MB of traffic contain no plaintext names, data or keys, except the file that a link served over HTTP`,
  );
  print('1 passed, 0 failed');
});
