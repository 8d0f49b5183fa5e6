// The node list. A node is identified by its key, and removing the key from the list revokes it. Removed keys are kept
// for a while, so that their nodes learn why they are rejected. Each address belongs to one node, so that a client
// knows which key to expect there.

import { limits } from '../../../../base/limits.ts';
import { isLoopbackUrl, type TrustedNode, isFrontendRole, machineNamePattern } from '../../../../model/access.ts';
import { type Context, refusal } from '../context.ts';
import { seederNameTable, seederTable } from '../records/records-cluster.ts';
import type { ChangeOf } from './change.ts';
import { updateAccessFact, mustAccessFact } from './fact.ts';
import { admit } from './invitations.ts';
import { nodesFact } from './records.ts';
import type { NodeName } from '../../../../base/ids.ts';
import type { SeederInfo } from '../../../../model/layout.ts';
import { machineNameOf } from '../../../../model/machine-name.ts';
import { seederRows, bumpVersion } from '../placement/layout.ts';

export function join(context: Context, { admission, node }: ChangeOf<'join'>): void {
  const nodes = nodesOf(context);
  const existing = nodes.find(({ key }) => key === node.key);
  if (existing?.state === 'removed') throw refusal('member-removed', { name: existing.name });
  // From level 6, its machine may have been renamed.
  if (
    existing?.role === node.role &&
    (existing.name === node.name || context.level >= 6) &&
    existing.incarnation === node.incarnation
  ) {
    if (context.level >= 5) changeAddress(context, existing, node.url);
    return;
  }
  if (existing !== undefined) throw refusal('invitation-refused');
  admit(context, admission, node);
  checkTransport(context, node);
  if (nodes.filter(isActive).length >= limits.nodesMax)
    throw refusal('too-many', { hint: `A cluster cannot have more than ${limits.nodesMax} nodes.` });
  const others = nodes.map((other): TrustedNode => {
    const hasSameName = other.role === node.role && other.name === node.name;
    // A node that lost its key, or a gateway that lost its data directory, replaces its old entry.
    if (hasSameName && other.incarnation === node.incarnation) return { ...other, state: 'removed' };
    if (hasSameName || other.url !== node.url || !isActive(other) || isFrontendRole(node.role)) return other;
    if (other.role === 'tracker' && node.role !== 'tracker') throw addressTaken(other);
    return { ...other, url: '' };
  });
  saveNodes(context, [...others, { ...node, state: 'joined' }]);
}

/** A listed tracker, gateway or S3 role that joins again has changed its address. Seeders use `recordSeederAddress`. */
function changeAddress(context: Context, own: TrustedNode, url: string): void {
  if (own.role === 'seeder' || own.url === url) return;
  const isDisplaced = (node: TrustedNode): boolean =>
    own.role === 'tracker' && node.url === url && isActive(node) && !isFrontendRole(node.role);
  saveNodes(
    context,
    nodesOf(context).map((node) =>
      node.key === own.key ? { ...node, url } : isDisplaced(node) ? { ...node, url: '' } : node,
    ),
  );
}

/** Members of the Raft group must be removed with `tracker remove` instead. */
export function removeNode(context: Context, { name, role }: ChangeOf<'remove-node'>): void {
  const named = nodesOf(context).filter((node) => node.name === name && (role === undefined || node.role === role));
  if (named.length === 0) throw refusal('no-such-node', { name });
  const removed = named.filter(({ state }) => state === 'joined');
  if (removed.length === 0 && named.some(isActive))
    throw refusal('unsafe-change', {
      name,
      hint: `${name} is a tracker of the cluster. Remove it with: tracker remove ${name}`,
    });
  revokeNodes(context, (node) => removed.some(({ key }) => key === node.key));
}

/** Renames all nodes of a machine of `serve`. They are identified by their keys, so they need not know yet. */
export function renameMachine(context: Context, { from, to }: ChangeOf<'rename-machine'>): void {
  const { draft } = context;
  const [nodes, seeders] = [nodesOf(context), seederRows(context)];
  const isPartOf = (machine: string) => (node: TrustedNode | SeederInfo) =>
    node.state !== 'removed' && machineNameOf(node.name) === machine;
  if (![...nodes, ...seeders].some(isPartOf(from))) throw refusal('no-such-node', { name: from });
  if (!machineNamePattern.test(to) || [...nodes, ...seeders].some(isPartOf(to))) throw refusal('exists', { name: to });
  const renamed = (name: string): NodeName => (to + name.slice(from.length)) as NodeName;
  for (const seeder of seeders.filter(isPartOf(from))) {
    draft.remove(seederNameTable, seeder.name);
    draft.put(seederNameTable, renamed(seeder.name), seeder.id);
    draft.put(seederTable, seeder.id, { ...seeder, name: renamed(seeder.name) });
  }
  bumpVersion(context);
  saveNodes(
    context,
    nodes.map((node) => (isPartOf(from)(node) ? { ...node, name: renamed(node.name) } : node)),
  );
}

export function markTracker(context: Context, { incarnation, state }: ChangeOf<'mark-tracker'>): void {
  const isTarget = (node: TrustedNode): boolean =>
    node.role === 'tracker' && node.incarnation === incarnation && isActive(node);
  if (state === 'removed') revokeNodes(context, isTarget);
  else
    context.draft.put(
      nodesFact,
      'only',
      nodesOf(context).map((node) => (isTarget(node) ? { ...node, state } : node)),
    );
}

/** Revokes the key of a seeder that leaves the cluster permanently. */
export function revokeSeederKey(
  context: Context,
  { name, incarnation }: Pick<TrustedNode, 'name' | 'incarnation'>,
): void {
  if (context.level >= 4)
    revokeNodes(context, (node) => node.role === 'seeder' && node.name === name && node.incarnation === incarnation);
}

/** Records a seeder's address when it registers. It cannot take the address of a tracker, or of a seeder that is up. */
export function recordSeederAddress(
  context: Context,
  { name, incarnation, url }: Pick<TrustedNode, 'name' | 'incarnation' | 'url'>,
): void {
  const nodes = context.level < 4 ? [] : nodesOf(context);
  const own = nodes.find(
    (node) => node.role === 'seeder' && node.name === name && node.incarnation === incarnation && isActive(node),
  );
  if (own === undefined || own.url === url) return;
  checkTransport(context, { ...own, url });
  const hasAddress = (node: TrustedNode): boolean => node.url === url && isActive(node) && !isFrontendRole(node.role);
  const other = nodes.find((node) => hasAddress(node) && (node.role === 'tracker' || isUp(context, node)));
  if (other !== undefined) throw addressTaken(other);
  saveNodes(
    context,
    nodes.map((node) => (node === own ? { ...node, url } : hasAddress(node) ? { ...node, url: '' } : node)),
  );
}

function isUp({ draft }: Context, { name }: TrustedNode): boolean {
  const id = draft.get(seederNameTable, name as NodeName);
  return id !== undefined && draft.get(seederTable, id)?.state === 'up';
}

/** A retryable error, because the other node may be about to leave. */
function addressTaken({ name, url }: TrustedNode): Error {
  return refusal('starting', { name, hint: `The address ${url} is in use by ${name}.` });
}

function checkTransport(context: Context, { role, url }: TrustedNode): void {
  if (mustAccessFact(context).chunks !== 'local' || isFrontendRole(role) || isLoopbackUrl(url)) return;
  throw refusal('unsafe-change', {
    url,
    hint: 'This cluster sends chunks unencrypted, so nodes must be on 127.0.0.1. To allow other addresses: offshore config set chunks tls',
  });
}

/** Removing a tracker exposes the secret on its disk, unless the administrator has declared the disk erased. */
function revokeNodes(context: Context, isTarget: (node: TrustedNode) => boolean): void {
  const nodes = nodesOf(context);
  const removed = nodes.filter((node) => isActive(node) && isTarget(node));
  if (removed.length === 0) return;
  saveNodes(context, [
    ...nodes.filter((node) => !removed.includes(node)),
    ...removed.map((node) => ({ ...node, state: 'removed' as const })),
  ]);
  if (removed.some(({ role, state }) => role === 'tracker' && state !== 'erased'))
    updateAccessFact(context, { secret: 'exposed' });
}

function saveNodes(context: Context, nodes: readonly TrustedNode[]): void {
  const pruned = new Set(nodes.filter((node) => !isActive(node)).slice(0, -limits.removedNodesMax));
  context.draft.put(
    nodesFact,
    'only',
    nodes.filter((node) => !pruned.has(node)),
  );
  updateAccessFact(context, { changed: context.index });
}

function nodesOf({ draft }: Context): readonly TrustedNode[] {
  return draft.get(nodesFact, 'only') ?? [];
}

function isActive({ state }: TrustedNode): boolean {
  return state !== 'removed';
}
