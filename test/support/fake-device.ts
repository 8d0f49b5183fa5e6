// A kernel that sends no requests and ignores all answers, for tests that call the parts of a mount directly.

import type { KernelDevice } from '../../src/mount/device.ts';

/** Each thread is a process of its own. */
export const fakeDevice: KernelDevice = {
  receive: async () => undefined,
  answer: () => undefined,
  notify: async () => undefined,
  processOf: (thread) => thread,
  isDying: () => false,
};
