// `offshore serve` runs all roles of one machine in one process. `offshore service add DIRECTORY…` installs the same as a
// systemd service.

import { rm } from 'node:fs/promises';
import { mustExist } from '../../base/assert.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { shellWord } from '../../base/shell-word.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import type { FoundTracker } from '../access/find-trackers.ts';
import { runDaemon, type MachineHooks, restartCode } from '../daemon/daemon.ts';
import { type Service, serviceText } from '../join/service-unit.ts';
import { giveToServiceUser, prepareServiceUser, startService, waitUntilReady, whileStopped } from '../join/systemd.ts';
import { ownProgram } from '../local-cluster/node-process.ts';
import { provisionS3, readS3Provision, type S3Provision } from './first-buckets.ts';
import { withMachineAdvice } from './machine-advice.ts';
import { runMachineBackups } from './machine-backups.ts';
import { readMachineFile, surveyDirectories } from './machine-directory.ts';
import { watchNetwork } from './machine-network.ts';
import { removePendingRestore, unlockRestoredService } from './machine-restore.ts';
import { type Machine, prepareMachine } from './prepare-machine.ts';
import { parseServeOptions, serveError, serviceArguments, type ServeOptions } from './serve-options.ts';
import { openStandby } from './standby/open-standby.ts';
import { runStandby } from './standby/run-standby.ts';
import { StandbyFiles } from './standby/standby-files.ts';
import { updatePublicUrl, welcomeText } from './welcome.ts';

export async function serve(argv: readonly string[]): Promise<number> {
  const options = parseServeOptions(argv);
  const provision = readS3Provision(process.env);
  // A closed pipe must not stop the server.
  process.stdout.on('error', () => undefined);
  const standby = await openStandby(options);
  if (standby === undefined && options.standby !== undefined)
    warn('--standby is ignored, because this machine was promoted.');
  const first = await (standby === undefined ? prepareMachine(options) : runStandby(standby, options));
  if (typeof first === 'number') return first;
  let machine = first;
  for (const warning of machine.warnings) warn(warning);
  for (;;) {
    const end = await runMachine(machine, options, provision);
    if (typeof end === 'number') return end;
    const again = { ...options, join: false, recover: false, restore: undefined };
    machine = { ...(await prepareMachine(again, end.found)), unlockSecret: end.unlockSecret };
  }
}

/** Resolves with the exit code, or with what the next start needs after an address has changed or a disk was full. */
async function runMachine(machine: Machine, options: ServeOptions, provision: S3Provision | undefined) {
  let onProvisioned = (): void => undefined;
  const provisioned =
    provision &&
    new Promise<void>((resolve) => {
      onProvisioned = resolve;
    });
  const announce = async (): Promise<void> => {
    removePendingRestore(machine.home);
    if (provision !== undefined) await provisionS3(machine, provision).catch(warnOf).finally(onProvisioned);
    await updatePublicUrl(machine, options);
    if (readMachineFile(machine.home)?.standby === 'promoted')
      await rm(new StandbyFiles(machine.home).directory, { recursive: true, force: true });
    process.stdout.write(await welcomeText(machine, options));
  };
  let restart:
    | { readonly found: readonly FoundTracker[]; readonly unlockSecret: ClusterSecret | undefined }
    | undefined;
  // Until the roles are ready, the cluster may not have recorded these addresses.
  let unrecorded = machine.found ?? [];
  const hooks: MachineHooks = {
    provisioned,
    onReady: () => {
      unrecorded = [];
      return announce().catch(warnOf);
    },
    background: (log, signal) => runMachineBackups(machine, log, signal),
    advise: (role, error) => withMachineAdvice(error, { role, name: machine.name, options }),
    // LevelDB reports a compaction that found no space with the next write, which may come long after space was freed.
    restartsAfter: (error, tracker) => {
      if (!isOffshoreError(error, 'store-closed') || !/No space left on device|ENOSPC/.test(String(error.cause)))
        return false;
      restart = { found: [], unlockSecret: tracker?.secret() ?? machine.unlockSecret };
      return true;
    },
    watch: async (tracker, log, signal) => {
      const found = await watchNetwork(machine, { options, tracker, log }, signal);
      restart = { found: [...found, ...unrecorded], unlockSecret: tracker?.secret() ?? machine.unlockSecret };
    },
  };
  const { roles, unlockSecret } = machine;
  const end = await runDaemon({ logLevel: options['log-level'], roles }, { machine: hooks, unlockSecret });
  return end === restartCode ? mustExist(restart, 'only the hooks restart the roles') : end;
}

export async function addServeService(argv: readonly string[]): Promise<number> {
  const options = parseServeOptions(argv.filter((word) => word !== '--dry-run'));
  const provision = readS3Provision(process.env);
  const { home, file } = surveyDirectories(options);
  const service: Service = {
    name: options['base-port'] === 7000 ? 'offshore-serve.service' : `offshore-serve-${options['base-port']}.service`,
    description: 'OFFSHORE',
    words: serviceArguments(options),
    required: [home],
    optional: options.directories.filter((directory) => directory !== home),
    backupDirectories: [],
    hasLowPort: options['base-port'] < 1024,
  };
  if (argv.includes('--dry-run')) {
    process.stdout.write(serviceText(service, ownProgram()));
    return 0;
  }
  prepareServiceUser(options.certificate);
  if ((file === undefined ? options.standby : file.standby) !== undefined && file?.standby !== 'promoted')
    return addStandbyService(service, options);
  if (options.standby !== undefined)
    throw serveError(`--standby requires empty directories, but ${home} already has a cluster`);
  const prepare = (): Promise<Machine> => prepareMachine(options);
  const machine = await (file === undefined && !options.recover && !options.join
    ? prepare()
    : whileStopped(service.name, prepare));
  for (const warning of machine.warnings) warn(warning);
  for (const { directory } of machine.disks) giveToServiceUser(directory);
  startService(service);
  await unlockRestoredService(machine, options);
  await waitUntilReady(
    service.name,
    machine.roles.flatMap(({ role, options: { advertise } }) => (role === 'seeder' ? [] : [advertise])),
  );
  if (provision !== undefined) await provisionS3(machine, provision);
  process.stdout.write(`Started ${service.name}, which also starts at boot.\n${await welcomeText(machine, options)}`);
  return 0;
}

/** The unit does not name the target, so the same unit runs the cluster after a promotion. */
async function addStandbyService(service: Service, options: ServeOptions): Promise<number> {
  await whileStopped(service.name, async () => {
    const standby = await openStandby(options);
    await standby?.kv.close();
    if (standby?.state.startsUnattended === false)
      throw serveError('The standby of an encrypted cluster requires --unlock-file to run as a service');
  });
  for (const directory of options.directories) giveToServiceUser(directory);
  startService(service);
  const command = `sudo offshore standby ${shellWord(service.required[0] ?? '')}`;
  process.stdout.write(`Started ${service.name} as a standby, which also starts at boot. To check it: ${command}\n`);
  return 0;
}

function warnOf(error: unknown): void {
  if (!isOffshoreError(error)) throw error;
  warn(error.message);
}

function warn(text: string): void {
  process.stderr.write(`offshore: warning: ${text}\n`);
}
