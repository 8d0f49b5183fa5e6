// The Node service of CSI: translates its calls into bind mounts. It has no key, and sees the cluster only through the mount.

import { isAbsolute } from 'node:path';
import type { BindMounts } from './bind-mounts.ts';
import { CsiError, mustBeSet } from './csi-error.ts';
import { mustSupport } from './requests.ts';
import { accessModes, nodeCapabilities, type Service, usageUnits } from './wire/services.ts';

export function nodeService(nodeId: string, mounts: BindMounts): Service<'csi.v1.Node'> {
  return {
    NodeGetCapabilities: async () => ({
      capabilities: Object.values(nodeCapabilities).map((type) => ({ rpc: { type } })),
    }),
    NodeGetInfo: async () => ({ id: nodeId }),
    async NodePublishVolume({ id, target, capability, isReadOnly }) {
      const { mount, access } = mustBeSet(capability, 'A volume capability');
      mustSupport([{ mount, access }]);
      const isReader = access?.mode === accessModes.nodeReader || access?.mode === accessModes.manyReaders;
      await mounts.publish({
        id: mustBeSet(id, 'The volume id'),
        target: parseTarget(target),
        flags: [...(mount?.flags ?? []), ...(isReadOnly || isReader ? ['ro'] : [])],
        gid: mount?.group ? Number(mount.group) : undefined,
        isExclusive: access?.mode === accessModes.podWriter,
      });
      return {};
    },
    async NodeUnpublishVolume({ id, target }) {
      await mounts.unpublish({ id: mustBeSet(id, 'The volume id'), target: parseTarget(target) });
      return {};
    },
    async NodeGetVolumeStats({ id, target }) {
      const { bsize, blocks, bfree, bavail, files, ffree } = await mounts.statistics({
        id: mustBeSet(id, 'The volume id'),
        target: mustBeSet(target, 'The volume path'),
      });
      return {
        usage: [
          { unit: usageUnits.bytes, total: bsize * blocks, used: bsize * (blocks - bfree), available: bsize * bavail },
          { unit: usageUnits.inodes, total: files, used: files - ffree, available: ffree },
        ],
      };
    },
  };
}

function parseTarget(target: string): string {
  if (isAbsolute(target)) return target;
  throw new CsiError('INVALID_ARGUMENT', 'The target path must be absolute');
}
