// How changes of the namespace are told to people: with the words of the commands that make them.

import type { LoggedChange } from '../../model/history.ts';
import type { OperationKind } from '../../model/operation.ts';

const words: Readonly<Record<OperationKind, string>> = {
  'make-directory': 'mkdir', publish: 'put', rename: 'mv', copy: 'cp', symlink: 'ln -s', link: 'ln', remove: 'rm', 'set-attributes': 'attributes', 'set-policy': 'policy',
  'make-snapshot': 'snapshot create', 'drop-snapshot': 'snapshot rm', 'take-back': 'undo', attach: 'restore', 'copy-node': 'cp', 'set-quota': 'quota', 'set-retention': 'retention', 'set-extended': 'xattr', 'take-lock': 'lock', 'drop-lock': 'lock', 'edit-lock': 'lock', 'take-lease': 'lease', 'renew-lease': 'lease', 'drop-lease': 'lease', journal: 'lease', 'open-upload': 'upload', stage: 'upload', 'close-upload': 'upload', together: 'changes',
};

/** `mv /a -> /b`, `mkdir /d, and 2,812 more changes`. `safe` makes a name fit for the output. */
export function changeText(change: Pick<LoggedChange, 'what' | 'paths' | 'changes'>, safe: (name: string) => string): string {
  const more = (change.changes ?? 1) - 1;
  const rest = more === 0 ? '' : `, and ${more.toLocaleString('en')} more ${more === 1 ? 'change' : 'changes'}`;
  // The reader cannot list the directory that it came from.
  const source = change.what === 'rename' && change.paths.length === 1 ? '(elsewhere) -> ' : '';
  return `${words[change.what]} ${source}${change.paths.map(safe).join(' -> ')}${rest}`;
}
