// `offshore csi controller` and `offshore csi node`: assemble the driver's services, and serve them until a signal.

import { once } from 'node:events';
import { resolve } from 'node:path';
import { sleep } from '../async/sleep.ts';
import { ignoreOffshoreError, OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { BindMounts } from '../csi/bind-mounts.ts';
import { controllerService } from '../csi/controller-service.ts';
import { identityService, registrationService } from '../csi/identity-services.ts';
import { nodeService } from '../csi/node-service.ts';
import { makeParent, Volumes, volumesPath } from '../csi/volumes.ts';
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
      await prepareVolumes(files, signal);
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

/** Creates `/volumes`. In a closed cluster, it also checks the key, and that other users cannot enter that directory. */
async function prepareVolumes(files: RemoteFiles, signal: AbortSignal): Promise<void> {
  const user = await files.access.me(signal);
  if (user !== undefined && (user.uid !== 0 || user.scopes.length > 0)) {
    const message = 'The controller requires a key of root without --path or --rights, because it sets quotas';
    throw new OffshoreError(
      'permission-denied',
      { hint: 'As root, run: offshore key add csi-controller' },
      { message },
    );
  }
  await files.history.runWhole([makeParent('volume')], { signal });
  const { mode } = await files.stat(volumesPath, 'never', signal);
  if (user !== undefined && (mode & 0o001) !== 0) {
    const message = `Every user of the cluster could write to the volumes in ${volumesPath}`;
    throw new OffshoreError('permission-denied', { hint: `Run: offshore chmod 700 ${volumesPath}` }, { message });
  }
}
