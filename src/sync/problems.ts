// The words for what keeps a folder or a file from being synced, each with its remedy.

import type { ErrorCodeName } from '../base/error-codes.ts';
import { hintOf, isOffshoreError, type OffshoreError } from '../base/errors.ts';
import { countText } from '../base/human-format.ts';
import { shellWord } from '../base/shell-word.ts';
import type { FolderNote, FolderSettings, Problem } from '../model/synced-folder.ts';
import type { Item, Side } from './core/item.ts';
import type { Failure } from './core/trees.ts';

const offlineCodes: readonly ErrorCodeName[] = [
  'no-tracker',
  'no-leader',
  'not-leader',
  'unreachable',
  'timeout',
  'starting',
  'stopping',
  'overloaded',
  'outcome-unknown',
  'session-expired',
  'sessions-full',
  'ticket-refused',
  'bad-answer',
  'leased',
  'pruned',
];

export function isOffline(error: unknown): boolean {
  return isOffshoreError(error) && offlineCodes.includes(error.code);
}

/** It is not about one file. */
export function isOutage(error: unknown): boolean {
  return isOffline(error) || isOffshoreError(error, 'key-refused') || isOffshoreError(error, 'wrong-cluster');
}

/** The folder's disk or its state cannot be used. */
export function isLocalProblem({ code, details }: OffshoreError): boolean {
  return (details['errno'] ?? details['marker'] ?? details['folder']) !== undefined || code === 'local-io';
}

export function isLackOfSpace(error: unknown): boolean {
  return isOffshoreError(error, 'disk-full') || isOffshoreError(error, 'quota-exceeded');
}

const retried = 'It is tried again by itself; to try now: offshore folder sync';

export function folderProblem(error: OffshoreError, { local, remote }: FolderSettings): Problem {
  const again = `run: offshore folder remove ${shellWord(local)}, and add it again. That deletes nothing`;
  if (isOffline(error))
    return { text: `The cluster is not responding (${error.message})`, remedy: 'Changes are synced when it is back' };
  if (error.details['marker'] !== undefined)
    return { text: error.message, remedy: `Connect its disk, or move it back. If it is gone, ${again}` };
  if (isLackOfSpace(error)) return { text: 'The disk of this computer is full', remedy: `Free some space. ${retried}` };
  if (error.code === 'busy') return { text: 'Another process is syncing it', remedy: 'Stop that process' };
  if (isLocalProblem(error))
    return {
      text: `${local} cannot be read or written: ${error.message}`,
      remedy: `Check its permissions. ${retried}`,
    };
  if (error.code === 'key-refused')
    return { text: 'The key of this computer is revoked or has expired', remedy: 'Log in again: offshore login URL' };
  if (error.code === 'wrong-cluster')
    return { text: 'Another cluster responds at these addresses', remedy: `To sync with that one, ${again}` };
  if (error.code === 'permission-denied')
    return {
      text: `You have no access to ${remote}`,
      remedy: 'Ask its owner to share it again, or log in: offshore login URL',
    };
  if (['not-found', 'not-a-directory', 'symlink-in-path'].includes(error.code))
    return { text: `${remote} was moved, deleted or replaced in the cluster`, remedy: `Move it back. Or ${again}` };
  return { text: error.message, remedy: hintOf(error) ?? retried };
}

export function failureProblem({ side, error }: Failure, item: Item): Problem {
  const isLocal = side === 'local';
  switch (error.code) {
    case 'disk-full':
    case 'quota-exceeded':
      if (isLocal) return { text: 'The disk of this computer is full', remedy: `Free some space. ${retried}` };
      if (error.code === 'disk-full')
        return { text: 'The cluster is full', remedy: `Tell its administrator. ${retried}` };
      return { text: 'Your quota in the cluster is full', remedy: `Delete files, or ask for more space. ${retried}` };
    case 'permission-denied':
      if (isLocal)
        return {
          text: 'It cannot be read or changed on this computer',
          remedy: `Check its permissions, and that no program locks it. ${retried}`,
        };
      return item.local === undefined || item.local === item.baseLocal
        ? { text: 'You may not read it in the cluster', remedy: 'Ask its owner for access' }
        : {
            text: 'You may not write here in the cluster, so this change stays on this computer',
            remedy: 'Move it out of the folder, or ask the owner for write access',
          };
    case 'exists':
      if (isLocal)
        return {
          text: 'This disk does not distinguish its name from another one',
          remedy: 'Rename one of them in the console',
        };
      break;
    case 'invalid-name':
    case 'path-too-long':
      return {
        text: error.message.replace(/\. Rename it$/, ''),
        remedy: isLocal ? 'Rename it in the console' : 'Rename it',
      };
    default:
  }
  return { text: error.message, remedy: retried };
}

export function skipProblem({ key, local }: Item): Problem {
  if (key.endsWith('\0'))
    return { text: 'Its name differs from another one only in Unicode form', remedy: 'Rename one of them' };
  if (local?.kind === 'foreign')
    return {
      text: 'It is another file system, or its name is not valid UTF-8 of at most 255 bytes',
      remedy: 'Rename it, or add it to .offshoreignore',
    };
  return {
    text: 'Symbolic links and special files are not synced',
    remedy: 'To hide this note, add it to .offshoreignore',
  };
}

export const conflictProblem: Problem = {
  text: 'Two versions were saved at once, and this is one of them',
  remedy: 'Compare it with the file beside it, then delete or rename it',
};

export const busyProblem: Problem = {
  text: 'A program keeps writing it',
  remedy: 'It is synced when the program pauses. To leave it out, add it to .offshoreignore',
};

export const unwatchedNote: FolderNote = {
  kind: 'skipped',
  path: '',
  text: 'The system does not report changes in all directories, so they are noticed up to a minute late',
  remedy: 'On Linux, as root: sysctl fs.inotify.max_user_watches=1000000',
};

export function deletionsProblem(side: Side, files: number, { local }: FolderSettings): Problem {
  const [where, folder] = [side === 'remote' ? 'on this computer' : 'in the cluster', shellWord(local)];
  return {
    text: `${countText(files, 'file was', 'files were')} deleted ${where}`,
    remedy: `To delete them ${side === 'remote' ? 'in the cluster' : 'here'} too: offshore folder confirm ${folder}. To get them back: offshore folder keep ${folder}`,
  };
}
