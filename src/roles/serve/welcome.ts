// What `serve` does once it is ready: it points links at this machine's current address, saves root's key for the local
// shell, and tells the owner where to go next.

import { X509Certificate } from 'node:crypto';
import { sleep } from '../../async/sleep.ts';
import { mustExist } from '../../base/assert.ts';
import { ignoreOffshoreError, isOffshoreError } from '../../base/errors.ts';
import { countText } from '../../base/human-format.ts';
import { limits } from '../../base/limits.ts';
import { ClusterAccess } from '../../client/admin/access-admin.ts';
import { ClusterSettings } from '../../client/admin/settings-admin.ts';
import { publicUrlOf, toBaseUrl } from '../../config/core/address.ts';
import { invitationString } from '../../model/access-strings.ts';
import { isLocalUrl, nobody, rootUser } from '../../model/access.ts';
import { toLoginCode } from '../../model/console.ts';
import { domainNameOf } from '../../model/domain.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import type { NamedCertificate } from '../../protocol/domain-api.ts';
import { certifiedAddressOf, lacksAddress } from '../../security/certificate.ts';
import { readTrustFile } from '../access/node-identity.ts';
import { readTrackerSecret } from '../access/tracker-secret.ts';
import { readSavedCertificate } from '../gateway/domain-certificate.ts';
import { updateGatewaySetting } from '../local-cluster/gateway-setting.ts';
import { storeRootKey } from '../local-cluster/node-keys.ts';
import { userKeyStore } from '../shell/find-key.ts';
import { asRoot, trackerUrlsOf } from './cluster-connection.ts';
import { readMachineFile, writeMachineFile } from './machine-directory.ts';
import { machinePublicUrl } from './machine-roles.ts';
import type { Machine } from './prepare-machine.ts';
import type { ServeOptions } from './serve-options.ts';

/** Changes the `gateway` setting if it names this machine's previous URL. */
export async function updatePublicUrl(machine: Machine, options: ServeOptions): Promise<void> {
  const file = mustExist(readMachineFile(machine.home), 'the machine was prepared');
  const publicUrl = machinePublicUrl(machine, options);
  if (file.publicUrl === publicUrl) return;
  if (file.publicUrl !== undefined)
    await asRoot(machine, (trackers, signal) =>
      updateGatewaySetting({ from: [file.publicUrl ?? ''], to: publicUrl }, trackers, signal),
    );
  writeMachineFile(machine.home, { ...file, publicUrl });
}

export async function welcomeText(machine: Machine, options: ServeOptions): Promise<string> {
  const url = machinePublicUrl(machine, options);
  const named = await certificateOfName(machine, options);
  const code = options.unattended ? undefined : await prepareOwner(machine);
  const s3 = publicUrlOf({ host: machine.address, port: options['base-port'] + 100 }, options);
  const lines = [
    `OFFSHORE is running on ${machine.name}, with ${countText(machine.disks.length, 'disk')}.`,
    '',
    `  Console  ${url}/`,
    ...(named?.key === undefined || named.name === domainNameOf(url)
      ? []
      : [`           ${publicUrlOf({ host: named.name, port: options['base-port'] + 200 }, {})}/`]),
    `  WebDAV   ${url}/dav/`,
    `  S3       ${s3}`,
    `  Shell    offshore shell --tracker ${trackerUrlsOf(machine)[0]}`,
    '',
  ];
  if (options.restore !== undefined && machine.unlockSecret === undefined)
    lines.push('To bring back the file contents: offshore backup refill TARGET', '');
  if (code !== undefined)
    lines.push(
      'To finish the setup, open this link. It works once, within a day:',
      '',
      `  ${url}/cluster/setup#${code}`,
      '',
    );
  const shown = named?.name === domainNameOf(url) ? named : undefined;
  if (isLocalUrl(url))
    lines.push('These links work on this machine only. For other devices, start again with --address IP.');
  else if (options.certificate === undefined && shown?.key === undefined)
    lines.push(
      `${named?.key === undefined ? 'Your' : 'Without the name, your'} browser will warn about the certificate, which is the cluster's own. Continue if its SHA-256 fingerprint is:`,
      '',
      `  ${shown ? new X509Certificate(shown.chain).fingerprint256 : await gatewayFingerprint(machine)}`,
    );
  return `${lines.join('\n').trimEnd()}\n`;
}

/** Returns root's login code while the cluster has no people yet. */
async function prepareOwner(machine: Machine): Promise<string | undefined> {
  const secret = await readTrackerSecret(`${machine.home}/tracker`);
  try {
    if (secret !== undefined) storeRootKey(userKeyStore(process.env), secret, trackerUrlsOf(machine), 'keep');
  } catch (error) {
    if (!isOffshoreError(error, 'local-io')) throw error;
    process.stderr.write(`offshore: warning: cannot save root's key for the shell: ${error.message}\n`);
  }
  if (machine.tracker !== 'found') return undefined;
  return asRoot(machine, async (trackers, signal) => {
    const access = new ClusterAccess({ hasKey: true }, { trackers });
    if ((await access.users(signal)).users.some(({ uid }) => uid !== rootUser.uid && uid !== nobody.uid))
      return undefined;
    const { invitation } = await access.invite(
      { role: 'user', name: rootUser.name, lastsMs: limits.userInvitationMsDefault },
      signal,
    );
    return toLoginCode(mustExist(invitationString.parse(invitation), 'the leader formats invitations'));
  });
}

/** If `--domain` is the name of the cluster's links, the gateway gets a certificate for it a moment after it starts. */
async function certificateOfName(machine: Machine, options: ServeOptions): Promise<NamedCertificate | undefined> {
  const name = options.certificate === undefined ? domainNameOf(machinePublicUrl(machine, options)) : undefined;
  const saved = (): NamedCertificate | undefined => readSavedCertificate(`${machine.home}/gateway`).certificate;
  if (name === undefined || saved()?.name === name) return saved();
  const settings = await asRoot(machine, (trackers, signal) => new ClusterSettings({ trackers }).list(signal)).catch(
    ignoreOffshoreError,
  );
  const isExpected = domainNameOf(settings?.find((each) => each.name === 'gateway')?.value ?? '') === name;
  for (let waitedMs = 0; isExpected && saved()?.name !== name && waitedMs < limits.requestTimeoutMs; waitedMs += 20)
    await sleep(20, nodeClock, new AbortController().signal);
  return saved();
}

/** A gateway that is new or has moved gets its certificate from the leader a moment after it starts. */
async function gatewayFingerprint({ home, address }: Machine): Promise<string> {
  const certified = certifiedAddressOf({ role: 'gateway', url: toBaseUrl({ host: address, port: 1 }) });
  for (let waitedMs = 0; ; waitedMs += 20) {
    const { number = 0, pem = '' } = readTrustFile(`${home}/gateway/trust.json`)?.certificate ?? {};
    if ((number > 0 && !lacksAddress(pem, certified)) || waitedMs > limits.requestTimeoutMs)
      return new X509Certificate(pem).fingerprint256;
    await sleep(20, nodeClock, new AbortController().signal);
  }
}
