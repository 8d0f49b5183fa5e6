// Format levels: the behavior of `apply` that the trackers have agreed on. The level is stored in the state, so that
// old and new programs apply the same log identically until the owner raises it. docs/formats.md lists what each level
// added.

import { levelOfOperation } from '../../../model/operation.ts';
import { levelOfAccessChange } from './access/change.ts';
import type { Command } from './command.ts';
import { levelOfSetting } from './settings.ts';
import { fromLog } from './content/logged-bodies.ts';

/** The level of clusters and programs that predate format levels. */
export const firstLevel = 1;

/** Newest level this program can apply. */
export const supportedLevel = 6;

/**
 * The level that the state must have before its log may contain the command. At a lower level, some trackers might be
 * unable to apply it and stop.
 */
export function levelOf(command: Command): number {
  switch (command.kind) {
    case 'batch':
      return command.operations.reduce(
        (highest, operation) => Math.max(highest, levelOfOperation(operation)),
        command.inspections !== undefined
          ? 6
          : command.by !== undefined
            ? 4
            : command.holder === undefined
              ? firstLevel
              : 3,
      );
    case 'set-config':
      return levelOfSetting(command.setting.name);
    case 'thin':
      return 2;
    case 'relocate':
      return command.files.some(({ from }) => from === fromLog) ? 6 : 2;
    case 'recall-leases':
    case 'expire-leases':
      return 3;
    case 'backup':
      return ['risk', 'standby', 'forget-standby'].includes(command.change.kind) ? 6 : 5;
    case 'events':
      return command.change.kind === 'discard' ? 6 : 5;
    case 'recover-stream':
    case 'encryption':
      return 5;
    case 'clock':
      return 6;
    case 'access':
      return levelOfAccessChange(command.change);
    default:
      return firstLevel;
  }
}
