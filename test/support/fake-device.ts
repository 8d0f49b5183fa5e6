// A FUSE device that sends no requests and discards all replies, for tests that call mount components directly.

import type { KernelDevice } from '../../src/mount/device.ts';

/** Treats each thread as a separate process. */
export const fakeDevice: KernelDevice = {
  receive: async () => undefined,
  answer: () => undefined,
  notify: async () => undefined,
  processOf: (thread) => thread,
  isDying: () => false,
};
