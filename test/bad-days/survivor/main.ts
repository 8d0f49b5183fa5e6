// `npm run prove -- survivor` measures a recovery under load, a new router, and idle machines. Requires root.

import { resolve } from 'node:path';
import { text, toldOptions, whole } from '../../support/told-options.ts';
import { inIsolatedNetwork } from '../../three-pcs/isolated-network.ts';
import { Home } from '../home.ts';
import { proveIdle } from './idle.ts';
import { proveNewRouter } from './new-router.ts';
import { proveRecovery } from './recovery.ts';

const options = toldOptions(
  { name: 'survivor', names: ['recovery', 'new-router', 'idle'], about: 'Measures how encrypted machines come back.' },
  {
    files: whole(100_000, 'recovery: number of small files'),
    megabytes: whole(1500, 'recovery: size of the large files'),
    seconds: whole(120, 'idle: duration of the measurement'),
    program: text('dist/offshore', 'the executable'),
  },
);

await inIsolatedNetwork(async (directory) => {
  const parts = [
    { name: 'recovery', disks: [1, 1, 1], prove: (home: Home) => proveRecovery(home, options) },
    { name: 'new-router', disks: [1, 1, 1], prove: proveNewRouter },
    { name: 'idle', disks: [2], prove: (home: Home) => proveIdle(home, options.seconds) },
    { name: 'idle', disks: [2, 2, 2], prove: (home: Home) => proveIdle(home, options.seconds) },
  ].filter(({ name }) => options.names.some((each) => each === name));
  for (const [at, { name, disks, prove }] of parts.entries()) {
    const network = { directory: `${directory}/${at}`, bridge: `home${at}`, program: resolve(options.program ?? '') };
    const home = new Home(
      { ...network, diskSize: '8g' },
      { encrypted: true, unlockFile: disks.length === 1, backup: false, asService: true },
    );
    try {
      await home.setUp(disks);
      await home.waitUntilHealthy();
      process.stdout.write(`ok ${name}: ${await prove(home)}\n`);
    } catch (error) {
      for (const machine of home.machines)
        home.note(`${machine.name} printed:\n${machine.process?.text().slice(-3000)}`);
      throw Object.assign(error as Error, { details: home.transcript.join('\n') });
    } finally {
      await home.close();
    }
  }
  process.stdout.write(`${parts.length} passed, 0 failed\n`);
});
