// What a directory keeps of the past, in the words of `retention` and `stat`.

import { exactMillis } from '../../base/units.ts';
import type { Retention } from '../../model/retention.ts';
import { counted } from '../core/format.ts';

export function retentionText({ ageMs, versions }: Retention): string {
  return [...(ageMs === undefined ? [] : [exactMillis(ageMs)]), ...(versions === undefined ? [] : [counted(versions, 'version', 'versions')])].join(', ') || 'inherited';
}
