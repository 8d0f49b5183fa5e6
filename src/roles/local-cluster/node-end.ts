// Why a node of the local cluster ended, read from the last lines of its log, and what a person should do about it here.

import { isErrorCode } from '../../base/error-codes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ClusterNode } from './cluster-file.ts';
import { logTail } from './node-process.ts';

const linesRead = 20;

/** The code that the node gave is the error's, and with it the exit status; `unreachable` when it said nothing. */
export function whyEnded(node: ClusterNode): OffshoreError {
  const failure = logTail(node.log, linesRead).split('\n').map(parse).findLast((record) => record?.['event'] === 'role.failed' || record?.['event'] === 'process.started');
  const { code, error } = failure ?? {};
  if (typeof code !== 'string' || !isErrorCode(code)) return new OffshoreError('unreachable', { node: node.name }, { message: `${node.name} exited; see ${node.log}\n${logTail(node.log, 5)}` });
  const cure = cures[code]?.(node) ?? `See ${node.log}`;
  return new OffshoreError(code, { node: node.name }, { message: `${node.name} exited: ${String(error).replace(/ \{.*\}/, '')}\n  ${cure}` });
}

const replaceIt = ({ name }: ClusterNode): string => `To replace it: offshore cluster start ${name} --join, then: offshore tracker replace ${name}`;

const cures: Readonly<Record<string, (node: ClusterNode) => string>> = {
  'wiped-member': replaceIt, 'log-damaged': replaceIt, 'state-damaged': replaceIt,
  'version-unsupported': () => 'Upgrade offshore, and keep the data as it is',
  'member-removed': ({ name, role }) => `To add it again: offshore cluster start ${name} --join${role === 'tracker' ? `, then: offshore tracker add ${name} URL` : ''}`,
};

function parse(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null ? { ...value } : undefined;
  } catch {
    return undefined;
  }
}
