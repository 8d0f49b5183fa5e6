// The Controller service of CSI: translates its calls into changes of volumes and snapshots.

import { CsiError, mustBeSet } from './csi-error.ts';
import { mustSupport, parseCapacity, parseName, parseParameters, parseSettings, whyUnsupported } from './requests.ts';
import type { TreeRef, Volumes } from './volumes.ts';
import { controllerCapabilities, type Service } from './wire/services.ts';

export function controllerService(volumes: Volumes): Service<'csi.v1.Controller'> {
  return {
    ControllerGetCapabilities: async () => ({
      capabilities: Object.values(controllerCapabilities).map((type) => ({ rpc: { type } })),
    }),
    async CreateVolume({ name, range, capabilities, parameters, source, mutableParameters }) {
      const id = parseName(name);
      mustSupport(capabilities);
      parseParameters(mutableParameters, []);
      const kind = source?.snapshot ? 'snapshot' : 'volume';
      const from = source === null ? undefined : refOf(kind, source[kind]?.id);
      const bytes = (await volumes.create(id, parseCapacity(range), parseSettings(parameters), from)).quota?.bytes ?? 0;
      if (bytes < (range?.requiredBytes ?? 0) || bytes > (range?.limitBytes || Infinity))
        throw new CsiError('ALREADY_EXISTS', `The volume ${id} already exists with a size of ${bytes} bytes`);
      return { volume: { id, bytes, source } };
    },
    DeleteVolume: async ({ id }) => volumes.remove(refOf('volume', id)).then(() => ({})),
    async ValidateVolumeCapabilities({ id, capabilities }) {
      const problem = whyUnsupported(capabilities);
      await volumes.mustFind(refOf('volume', id));
      return problem === undefined ? { confirmed: { capabilities }, problem: '' } : { confirmed: null, problem };
    },
    ControllerExpandVolume: async ({ id, range }) => ({
      bytes: await volumes.expand(
        mustBeSet(id, 'The volume id'),
        parseCapacity(mustBeSet(range, 'The capacity range')),
      ),
    }),
    async CreateSnapshot({ name, volumeId, parameters }) {
      parseParameters(parameters, []);
      const { treeBytes = 0, ctimeMs } = await volumes.snapshot(parseName(name), refOf('volume', volumeId));
      return {
        snapshot: {
          id: name,
          volumeId,
          bytes: treeBytes,
          created: { seconds: Math.floor(ctimeMs / 1000) },
          isReady: true,
        },
      };
    },
    DeleteSnapshot: async ({ id }) => volumes.remove(refOf('snapshot', id)).then(() => ({})),
  };
}

function refOf(kind: TreeRef['kind'], id: string | undefined): TreeRef {
  return { kind, id: mustBeSet(id, `The ${kind} id`) };
}
