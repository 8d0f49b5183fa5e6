// `offshore serve` runs all roles of one machine in one process. `offshore service add DIRECTORY…` installs the same as a
// systemd service.

import { isOffshoreError } from '../../base/errors.ts';
import { runDaemon } from '../daemon/daemon.ts';
import { type Service, serviceText } from '../join/service-unit.ts';
import { giveToServiceUser, prepareServiceUser, startService, waitUntilReady, whileStopped } from '../join/systemd.ts';
import { ownProgram } from '../local-cluster/node-process.ts';
import { surveyDirectories } from './machine-directory.ts';
import { type Machine, prepareMachine } from './prepare-machine.ts';
import { parseServeOptions, serviceArguments } from './serve-options.ts';
import { updatePublicUrl, welcomeText } from './welcome.ts';

export async function serve(argv: readonly string[]): Promise<number> {
  const options = parseServeOptions(argv);
  const machine = await prepareMachine(options);
  for (const warning of machine.warnings) warn(warning);
  const announce = async (): Promise<void> => {
    await updatePublicUrl(machine, options);
    process.stdout.write(await welcomeText(machine, options));
  };
  // A closed pipe must not stop the server.
  process.stdout.on('error', () => undefined);
  const onReady = () =>
    announce().catch((error: unknown) => (isOffshoreError(error) ? warn(error.message) : Promise.reject(error)));
  return runDaemon({ logLevel: options['log-level'], roles: machine.roles }, { onReady });
}

export async function addServeService(argv: readonly string[]): Promise<number> {
  const options = parseServeOptions(argv.filter((word) => word !== '--dry-run'));
  const { home, file } = surveyDirectories(options);
  const service: Service = {
    name: options['base-port'] === 7000 ? 'offshore-serve.service' : `offshore-serve-${options['base-port']}.service`,
    description: 'OFFSHORE',
    words: serviceArguments(options),
    required: [home],
    optional: options.directories.filter((directory) => directory !== home),
    hasLowPort: options['base-port'] < 1024,
  };
  if (argv.includes('--dry-run')) {
    process.stdout.write(serviceText(service, ownProgram()));
    return 0;
  }
  prepareServiceUser(options.certificate);
  const prepare = (): Promise<Machine> => prepareMachine(options);
  const machine = await (file === undefined ? prepare() : whileStopped(service.name, prepare));
  for (const warning of machine.warnings) warn(warning);
  for (const { directory } of machine.disks) giveToServiceUser(directory);
  startService(service);
  await waitUntilReady(
    service.name,
    machine.roles.flatMap(({ role, options: { advertise } }) => (role === 'seeder' ? [] : [advertise])),
  );
  process.stdout.write(`Started ${service.name}, which also starts at boot.\n${await welcomeText(machine, options)}`);
  return 0;
}

function warn(text: string): void {
  process.stderr.write(`offshore: warning: ${text}\n`);
}
