// The entry point of the package.

import type { Connect } from './api.ts';
import { Calls } from './calls.ts';
import { fileSystemOf } from './file-system.ts';
import { openClient } from './open-client.ts';

export const connect: Connect = (options = {}) =>
  new Calls().run(
    { name: 'connect', options, supported: ['trackers', 'key', 'gateway', 'profile', 'timeout'] },
    async (signal) => fileSystemOf(await openClient(options, signal)),
  );
