// `offshore kubernetes init`: gives a node's empty data directory the secret or an invitation. A tracker gets the secret
// only while no cluster exists, so an emptied volume never creates a second one.

import { sleep } from '../async/sleep.ts';
import { OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import { nodeRoles } from '../model/access.ts';
import { invitationString } from '../model/access-strings.ts';
import { nodeClock } from '../platform/node-clock.ts';
import { readPrivate, writePrivate } from '../platform/private-files.ts';
import { hasNodeKey, saveInvitation } from '../roles/access/node-identity.ts';
import type { Command } from './command.ts';
import { createdEntry, foundingOptions, mustReadSecret, probeTrackers } from './founding.ts';

export const initNode: Command<'role' | 'id' | 'disk' | 'invitations' | 'trackers' | 'secret'> = {
  about: "prepare a node's first start",
  options: {
    role: { value: 'ROLE', about: nodeRoles.join(', ') },
    id: { value: 'NAME', about: 'the name of the node' },
    disk: { value: 'DIR', about: 'its volume; the node must use DIR/data, and --join if DIR/join exists' },
    invitations: { value: 'DIR', about: 'where the Secret with the invitations is mounted' },
    ...foundingOptions,
  },
  async run({ role, id, disk, invitations, trackers, secret }, { signal, log }) {
    if (!nodeRoles.some((each) => each === role))
      throw new OffshoreError('bad-option', {}, { message: `--role must be one of ${nodeRoles.join(', ')}` });
    const data = `${disk}/data`;
    if (role === 'tracker' && !hasNodeKey(data)) {
      const exists = [`${disk}/join`, `${invitations}/${createdEntry}`].some((path) => readPrivate(path) !== undefined);
      if (!exists && (await probeTrackers(trackers.split(','))).length === 0)
        return writePrivate(`${data}/secrets/1`, `${mustReadSecret(secret, 1).reveal()}\n`);
      writePrivate(`${disk}/join`, 'This tracker starts with --join.\n');
    }
    // A node with a key still has its invitation if that expired before the node could join.
    if (hasNodeKey(data) && readPrivate(`${data}/invitation`) === undefined) return;
    log(
      `Waiting for an invitation for ${id}. If its volume was emptied, see "Replace a lost disk" in docs/kubernetes.md`,
    );
    for (;;) {
      const invitation = invitationString.parse(readPrivate(`${invitations}/${id}`) ?? '');
      if (invitation !== undefined) return saveInvitation(data, invitation);
      if (hasNodeKey(data)) return;
      await sleep(limits.setupPollMs, nodeClock, signal);
    }
  },
};
