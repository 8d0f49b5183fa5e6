// The way to a broken property, told in the words of the conformance files: what happened to whom, what was sent, how it ended.

import { describeChanges, describeEntry, describeMessage, describeRole } from '../../src/raft/core/describe.ts';
import { observeNode } from '../doubles/raft/observed-node.ts';
import type { Configuration } from './configuration.ts';
import type { Event } from './explore.ts';
import { startMembers } from './group.ts';
import type { Act, Member } from './member.ts';

export function tell(configuration: Configuration, events: readonly Event[], act: Act): string {
  const members = [...startMembers(configuration)];
  const lines: string[] = [];
  for (const [i, { node, input }] of events.entries()) {
    const member = members[node - 1] as Member;
    lines.push(`${String(i + 1).padStart(3)}  ${describeEvent({ node, input })}`);
    try {
      const outcome = act(member, input);
      members[node - 1] = outcome.member;
      lines.push(...outcome.sent.map((message) => `       ${describeMessage(message).replaceAll('\n', '\n       ')}`));
    } catch {
      // The last event is the one that broke the property.
    }
  }
  return [...lines, ...members.map(describeMember)].join('\n');
}

function describeEvent({ node, input }: Event): string {
  switch (input.kind) {
    case 'deliver': return `deliver-msgs ${node}: ${describeMessage(input.message)}`;
    case 'tick': return `tick-heartbeat ${node}`;
    case 'ready': return `process-ready ${node}`;
    case 'append': return `process-append-thread ${node}`;
    case 'apply': return `process-apply-thread ${node}`;
    case 'transfer': return `transfer-leadership from=${node} to=${input.to}`;
    case 'reconfigure': return `propose-conf-change ${node} ${describeChanges(input.change.changes)}`;
    case 'read': return `read-index ${node}, after index ${input.acknowledged} was committed`;
    case 'report': return `report-snapshot ${node} to=${input.about} ${input.outcome}`;
    default: return `${input.kind} ${node}`;
  }
}

function describeMember({ id, raw, storage }: Member): string {
  const { role, term, commit, log, durable } = observeNode(raw, storage);
  const entries = log.entries.map(describeEntry).join(', ');
  return `${id}: ${describeRole(role)} Term:${term} Commit:${commit} Log:[${entries}] on disk Term:${durable.term} Vote:${durable.vote} ${durable.log.entries.length} entries`;
}
