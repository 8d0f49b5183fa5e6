// `mount -o as=caller`: each kernel request is sent to the trackers as the uid of the calling process. The mount's own
// work, such as following changes, runs as root.

import { AsyncLocalStorage } from 'node:async_hooks';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { callerOf } from '../../mount/core/request.ts';
import type { KernelDevice } from '../../mount/device.ts';

export class CallerClients {
  /** The client of the request that is being served. */
  readonly remote: RemoteFiles;
  readonly #connect: (uid: number) => RemoteFiles;
  readonly #clients = new Map<number, RemoteFiles>();
  readonly #caller = new AsyncLocalStorage<number>();

  constructor(rootClient: RemoteFiles, connect: (uid: number) => RemoteFiles) {
    this.#connect = connect;
    this.remote = new Proxy(rootClient, {
      get: (_, name: keyof RemoteFiles) => {
        const uid = this.#caller.getStore();
        const client = uid === undefined ? rootClient : this.#clientOf(uid);
        const member = client[name];
        return typeof member === 'function' ? member.bind(client) : member;
      },
    });
  }

  wrapDevice(device: KernelDevice): KernelDevice {
    return {
      receive: (onMessage) =>
        device.receive((message) => {
          const uid = callerOf(message.bytes);
          if (uid === undefined) this.#caller.exit(onMessage, message);
          else this.#caller.run(uid, onMessage, message);
        }),
      answer: (parts) => device.answer(parts),
      notify: (message) => device.notify(message),
      processOf: (thread) => device.processOf(thread),
      isDying: (thread) => device.isDying(thread),
    };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }

  #clientOf(uid: number): RemoteFiles {
    const cached = this.#clients.get(uid);
    if (cached !== undefined) return cached;
    if (this.#clients.size >= limits.usersAndGroupsMax)
      throw new OffshoreError('overloaded', { users: this.#clients.size });
    const client = this.#connect(uid);
    this.#clients.set(uid, client);
    return client;
  }
}
