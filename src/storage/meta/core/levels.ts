// Format levels: which behaviour of `apply` the trackers agreed on. The level is in the state, so that old and new programs apply one log alike until
// the owner raises it; docs/formats.md says what each level added.

import { levelOfOperation } from '../../../model/operation.ts';
import type { Command } from './command.ts';
import { levelOfSetting } from './settings.ts';

/** Level of clusters and programs from before levels were told. */
export const firstLevel = 1;

/** Newest level this program can apply. */
export const supportedLevel = 5;

/** The level that a state must have before its log may hold the command: at a lower one there may be trackers that stop at it. */
export function levelOf(command: Command): number {
  switch (command.kind) {
    case 'batch':
      return command.operations.reduce(
        (highest, operation) => Math.max(highest, levelOfOperation(operation)),
        command.by !== undefined ? 4 : command.holder === undefined ? firstLevel : 3,
      );
    case 'set-config':
      return levelOfSetting(command.setting.name);
    case 'thin':
    case 'relocate':
      return 2;
    case 'recall-leases':
    case 'expire-leases':
      return 3;
    case 'recover-stream':
      return 5;
    case 'access':
      return command.change.kind === 'reserve-ids' ? 5 : 4;
    default:
      return firstLevel;
  }
}
