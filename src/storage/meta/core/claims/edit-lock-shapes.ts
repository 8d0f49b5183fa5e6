// The encoding of the steps of the edit-lock operation.

import { count, hexOf, kinds, listOf, oneOf, text } from '../../../../base/shape.ts';
import type { EditLockStep } from '../../../../model/edit-lock.ts';
import { lockModes } from '../records/records-locks.ts';

export const editLockFields = {
  token: hexOf(16),
  mode: oneOf(lockModes),
  depth: oneOf(['itself', 'tree']),
  lastsMs: count(),
  note: text,
};

export const editLockStepShape = kinds<EditLockStep>({
  take: editLockFields,
  drop: { token: hexOf(16) },
  break: {},
  heed: { change: oneOf(['node', 'name']), tokens: listOf(hexOf(16)) },
});
