// `npm run prove -- fixture`: the present version's disks, for all later versions to read. Run it when a version is released; docs/releasing.md says when.

import { existsSync } from 'node:fs';
import { copyFile, cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { toBase64 } from '../../src/base/base64.ts';
import type { Operation } from '../../src/model/operation.ts';
import { supportedLevel } from '../../src/storage/meta/core/levels.ts';
import { ShellUser } from '../access/shell-user.ts';
import { saveSecret } from '../backup/targets.ts';
import { withCluster } from '../cluster/live-cluster.ts';
import { writePins } from '../formats/write-pins.ts';
import { processClient } from '../support/process-client.ts';
import { storeSecrets } from './accounts.ts';
import { writeDomainFixture } from './domain-fixture.ts';
import { writeEncryptedFixture } from './encrypted-fixture.ts';
import { fixturesFolder, pack, partsOf, shape } from './fixture.ts';
import { journaled, leaveJournal, leaveWitnessedJournal } from './journal.ts';
import { FixtureLeaseHolder } from './fixture-lease-holder.ts';
import { writeLoggedFixture } from './logged-fixture.ts';
import { writeStandbyFixture } from './standby-fixture.ts';
import { fillBucket, fillDenyingBucket } from './bucket.ts';

const { version } = JSON.parse(await readFile('package.json', 'utf8')) as { version: string };
const fixture = join(fixturesFolder, `v${version}-level-${supportedLevel}`);
const parts = partsOf(fixture);
if (existsSync(fixture)) {
  process.stderr.write(`${fixture} already exists. A released fixture must not change: raise the version in package.json, or delete the fixture if it is unreleased.\n`);
  process.exit(1);
}

// Something of each kind that is stored: inline files and chunks, both kinds of links, attributes, versions, what was removed, a snapshot, settings. Leases come last.
const write = `
mkdir -p /tree/deep
put numbers /tree/numbers
put numbers /tree/deep/again
echo first > offshore:/tree/small
ln /tree/small /tree/deep/other-name
ln -s ../numbers /tree/deep/link
chmod 600 /tree/numbers
chown 1000:1000 /tree/numbers
touch -t 202601021504 /tree/deep/again
xattr set /tree/small user.colour green
quota set /tree --space 1G
retention set /tree --age 36500d --versions 100
policy set copies=2 /tree/deep
snapshot create before
echo second > offshore:/tree/small
truncate -s 100000 /tree/deep/again
rm /tree/numbers
config set history-age 36500d
config set history-thinning 1h/10m,1d/1d
mkdir /tree/team
chgrp 70 /tree/team
chmod 2775 /tree/team
mkdir -p /tree/team/deep
rm -r /tree/team/deep
undo -y
put -r together /tree/together
cp /tree/together/3 /tree/copied
rm /tree/together/5
user add alice --group staff
user add bob
user off bob
chown alice:staff /tree/copied
config set gateway http://127.0.0.1:1
share /tree/small
mkdir -p /brief /granted/deep
retention set /brief --age 1d --yes
echo carried > offshore:/tree/carried
mv /tree/carried /brief/carried
key add granted --path /granted/deep
share --expires 30d /granted
snapshot create granted
rm -r /granted/deep
restore /granted --at granted
mkdir /home/bob/shared
echo granted > offshore:/home/bob/shared/note
grant view /home/bob/shared staff
user set alice --display-name 'Alice Berg' --quota 1G --purge allowed
user add carol
user remove carol --files trash --yes
trash purge /home/carol --yes
secret rotate --yes
webhook add primary http://127.0.0.1:1/events
backup skip /granted/deep
config set degraded-writes on
config set s3-cors https://app.example.org
truncate -s 9M /sparse
clock confirm
mkdir -p /home/alice/team/trip
echo photo > offshore:/home/alice/team/trip/photo
`;

/** What the shell does not ask for in one operation. */
const together: Operation = {
  kind: 'together',
  operations: [
    { kind: 'edit-lock', path: '/tree/small', step: { kind: 'take', token: 'ab'.repeat(16), mode: 'shared', depth: 'itself', lastsMs: 1000, note: '' } },
    { kind: 'rename', from: '/tree/team/deep', to: '/tree/team/moved', replace: 'never', follow: 'none' },
    {
      kind: 'publish', path: '/tree/team/deep', content: { kind: 'inline', bytes: new TextEncoder().encode('in its place\n') }, attributes: {}, parents: 'must-exist', expect: { kind: 'absent' },
      extended: [{ name: 'user.large', value: toBase64(new TextEncoder().encode('0123456789'.repeat(1000))) }],
    },
  ],
};

const read = `
config get degraded-writes
config get s3-cors
checksum /sparse
find /tree
find /tree --at before
cat /tree/small
cat /tree/deep/other-name
cat /tree/small --at before
checksum /tree/deep/again
checksum /tree/deep/again --at before
checksum /tree/numbers --at before
stat -c '%n %s %F %a %u:%g %h %Y %C %S %N' /tree/small /tree/deep /tree/deep/again /tree/deep/link
stat -c '%n %s %F %a %u:%g %h %Y %C %S' /tree/numbers --at before
xattr get /tree/small user.colour
quota /tree
policy show /tree /tree/deep
config get history-age
config get history-thinning
config get format-level
snapshot diff before /tree
cat /tree/team/deep
xattr get /tree/team/deep user.large
stat -c '%n %F %a %g' /tree/team /tree/team/moved /tree/team/deep
ls /tree/together
checksum /tree/together/0 /tree/together/3 /tree/together/9 /tree/copied
cat /tree/together/7
user ls | grep -v root
stat -c '%n %U:%G %a' /home/alice /tree/copied
grant ls
user usage
stat -c '%n %U' /home/dave/trip/photo /home/alice/team/left
s3 ls
webhook ls
backup ls | grep skipped
cat /brief/carried
find /granted
cat /s3/denying/by-shell
xattr ls /s3/denying/by-shell
cat /told/told
stat -c '%n %i %Y' /told /told/told
`;

await withCluster({ ...shape, s3: 1, gateways: 1 }, async (cluster) => {
  // Two chunks that pack well.
  await writeFile(cluster.path('numbers'), Array.from({ length: 5000 }, (_, i) => `${i}`.padEnd(1024, '.')).join('\n'));
  // Files that share a chunk.
  await mkdir(cluster.path('together'));
  for (let i = 0; i < 10; i += 1) await writeFile(cluster.path(`together/${i}`), `file ${i}\n`.repeat(800 + i));
  await writeFile(cluster.path('write.txt'), write.trimStart());
  await writeFile(cluster.path('read.txt'), read.trimStart());
  await cluster.must(['shell', '--fail-fast', '-f', 'write.txt']);
  // A move across a boundary, and a former editor whose file counts against the folder's owner.
  const dave = await ShellUser.add(cluster, 'dave');
  await cluster.must(['shell', '--fail-fast', '-c', 'user usage; grant edit /home/alice/team dave']);
  await dave.script('mv /home/alice/team/trip /home/dave\necho left > offshore:/home/alice/team/left');
  await cluster.must(['grant', 'remove', '/home/alice/team', 'dave']);
  const { files, close } = processClient(cluster.trackerUrls);
  const [done] = await files.run([together], { signal: new AbortController().signal });
  await close();
  if (done?.ok !== true) throw new Error(JSON.stringify(done));
  const s3 = await fillBucket(cluster);
  await fillDenyingBucket(cluster, s3.key);
  const link = await storeSecrets(cluster);
  const holder = new FixtureLeaseHolder(cluster.trackerUrls);
  const told = await holder.acquire('/told');
  await holder.flushNewFile(told, 'told', Date.now());
  await holder.release(told);
  const secret = await saveSecret(cluster);
  await cluster.must(['shell', '--fail-fast', '-c', 'backup add usb off-site; backup now; secret rotate --yes']);
  await cluster.must(['backup', 'now']);
  const { stdout } = await cluster.must(['shell', '--fail-fast', '-f', 'read.txt']);
  // One holder comes back, and one does not.
  const leases = [await holder.acquire('/held'), await holder.acquire('/left')];
  for (const lease of leases) await holder.flushNewFile(lease, 'before', Date.now());
  await leaveJournal(holder);
  await cluster.must(['tracker', 'backup', 'state.backup']);
  // A backup would take these records into the log.
  await leaveWitnessedJournal(holder);
  holder.close();
  await cluster.cluster('stop', 'seeder-1', 'tracker-1');
  await mkdir(fixture);
  await pack(cluster.dir, parts.disks);
  await writeEncryptedFixture(fixture);
  await copyFile(cluster.path('state.backup'), parts.backup);
  await copyFile(cluster.path('read.txt'), parts.commands);
  await writeFile(parts.printed, stdout);
  await cp(cluster.path('off-site'), parts.offSite, { recursive: true });
  await writeFile(parts.secret, secret);
  await writeFile(parts.link, link);
  await writeFile(parts.s3, `${JSON.stringify(s3, undefined, 2)}\n`);
  await writeFile(parts.leases, `${JSON.stringify(leases, undefined, 2)}\n`);
  await writeFile(parts.journaled, `${JSON.stringify(journaled, undefined, 2)}\n`);
});
await writeLoggedFixture(fixture);
await writeDomainFixture(fixture);
await writeStandbyFixture(fixture);
// Pins close a level.
if (!version.endsWith('-dev')) await writePins(fixture);
process.stdout.write(`${fixture}: review printed.txt, then commit the fixture\n`);
