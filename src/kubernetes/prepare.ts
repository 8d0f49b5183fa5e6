// `offshore kubernetes prepare`: the chart's Job. It creates the missing keys, and invites the nodes that have never
// joined. It can be repeated, and never replaces a node or raises the format level.

import { sleep } from '../async/sleep.ts';
import { OffshoreError } from '../base/errors.ts';
import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { type NodeRole, nodeRoles } from '../model/access.ts';
import { nodeClock } from '../platform/node-clock.ts';
import { readSecret, writeSecretEntry } from './api-secret.ts';
import type { Command, CommandContext } from './command.ts';
import { createdEntry, foundingOptions } from './founding.ts';
import { ensureKeys } from './job-keys.ts';

interface PodNode {
  readonly role: NodeRole;
  readonly name: string;
}

export const prepare: Command<'keys' | 'invitations' | 'nodes' | 'trackers' | 'secret'> = {
  about: 'create keys, and invite new nodes',
  options: {
    keys: { value: 'NAME', about: 'the Secret for the keys of the Job and the driver' },
    invitations: { value: 'NAME', about: 'the Secret for invitations' },
    nodes: { value: 'ROLE=NAME,…', about: 'all nodes of the cluster' },
    ...foundingOptions,
  },
  async run({ keys, invitations, nodes, trackers, secret }, context) {
    const wanted = nodes.split(',').map(parseNode);
    const { files, close } = await ensureKeys({ keys, secret, trackers: trackers.split(',') }, context);
    try {
      await writeSecretEntry(invitations, createdEntry, 'true');
      await admit(files, { wanted, invitations }, context);
      context.log('All nodes have joined');
    } finally {
      await close();
    }
  },
};

async function admit(
  files: RemoteFiles,
  { wanted, invitations }: { readonly wanted: readonly PodNode[]; readonly invitations: string },
  { signal, log }: CommandContext,
): Promise<void> {
  const endMs = nodeClock.monotonicMs() + limits.joinWaitMsMax;
  // The initial trackers list themselves, with the secret.
  const members = (await files.status(signal)).trackers;
  for (;;) {
    // In this order, a node that joins meanwhile is in at least one of the two lists.
    const stored = await readSecret(invitations);
    const pending = await files.access.invitations(signal);
    const listed = (await files.access.nodes(signal)).filter(({ state }) => state !== 'removed');
    const missing: string[] = [];
    for (const { role, name } of wanted) {
      const isIn = (list: readonly { readonly name: string }[]): boolean => list.some((each) => each.name === name);
      if (isIn(listed) || isIn(members)) {
        // An emptied volume must not find the used invitation.
        if (name in stored && !isIn(pending)) await writeSecretEntry(invitations, name, undefined);
        else if (name in stored) missing.push(name);
        continue;
      }
      missing.push(name);
      if (name in stored && isIn(pending)) continue;
      const { invitation } = await files.access.invite({ role, name, lastsMs: limits.podInvitationMs }, signal);
      await writeSecretEntry(invitations, name, invitation);
      log(`Invited ${name}`);
    }
    if (missing.length === 0) return;
    if (nodeClock.monotonicMs() > endMs)
      throw new OffshoreError(
        'timeout',
        { hint: 'Run kubectl describe on their pods.' },
        { message: `These nodes have not joined: ${missing.join(', ')}` },
      );
    await sleep(limits.setupPollMs, nodeClock, signal);
  }
}

function parseNode(text: string): PodNode {
  const [prefix, name] = text.split('=');
  const role = nodeRoles.find((each) => each === prefix);
  if (role !== undefined && name) return { role, name };
  throw new OffshoreError('bad-option', {}, { message: `--nodes must be a list of ROLE=NAME, but contains "${text}"` });
}
