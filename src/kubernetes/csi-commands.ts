// `offshore csi controller` and `offshore csi node`: assemble the driver's services, and serve them until a signal.

import { once } from 'node:events';
import { resolve } from 'node:path';
import { sleep } from '../async/sleep.ts';
import { ignoreOffshoreError, OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import { BindMounts } from '../csi/bind-mounts.ts';
import { controllerService } from '../csi/controller-service.ts';
import { identityService, registrationService } from '../csi/identity-services.ts';
import { nodeService } from '../csi/node-service.ts';
import { makeParent, Volumes } from '../csi/volumes.ts';
import { serveGrpc } from '../csi/wire/server.ts';
import { openClient } from '../library/open-client.ts';
import { nodeClock } from '../platform/node-clock.ts';
import type { Command } from './command.ts';

const commonOptions = {
  socket: { value: 'PATH', about: 'the Unix socket to listen on' },
  name: { value: 'NAME', about: 'the name of the driver', default: 'csi.offshore' },
};

export const csiController: Command<'socket' | 'name'> = {
  about: "manage volumes, with root's key in OFFSHORE_KEY",
  options: commonOptions,
  async run({ socket, name }, { version, signal, log }) {
    const stopped = once(signal, 'abort');
    const { files, close } = await openClient({}, signal);
    try {
      const user = await files.access.me(signal);
      if (user !== undefined && (user.uid !== 0 || user.scopes.length > 0))
        throw new OffshoreError(
          'permission-denied',
          { hint: 'As root, run: offshore key add csi-controller' },
          { message: 'The controller requires a key of root without --path or --rights, because it sets quotas' },
        );
      await files.history.runWhole([makeParent('volume')], { signal });
      const services = {
        'csi.v1.Identity': identityService({ name, version }),
        'csi.v1.Controller': controllerService(new Volumes(files, signal)),
      };
      using _server = await serveGrpc(resolve(socket), services, log);
      log(`Listening on ${socket}`);
      await stopped;
    } finally {
      await close();
    }
  },
};

export const csiNode: Command<'socket' | 'name' | 'node' | 'mount'> = {
  about: 'bind volumes into pods',
  options: {
    ...commonOptions,
    node: { value: 'NAME', about: 'the name of this Kubernetes node' },
    mount: { value: 'DIR', about: 'where /volumes is mounted with -o root=/volumes,allow_other' },
  },
  async run({ socket, name, node, mount }, { version, signal, log }) {
    if (process.getuid?.() !== 0)
      throw new OffshoreError('permission-denied', {}, { message: 'Bind mounts require root' });
    const mounts = new BindMounts(resolve(mount));
    const services = {
      'csi.v1.Identity': identityService({ name, version }),
      'csi.v1.Node': nodeService(node, mounts),
      'pluginregistration.Registration': registrationService(name, log),
    };
    using _server = await serveGrpc(resolve(socket), services, log);
    log(`Listening on ${socket}`);
    while (!signal.aborted) {
      await mounts.rebind(name, log);
      await sleep(limits.rebindPollMs, nodeClock, signal).catch(ignoreOffshoreError);
    }
  },
};
