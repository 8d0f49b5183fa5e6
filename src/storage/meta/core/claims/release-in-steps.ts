// Releases the pages of a large content as a closed upload, which the leader empties in bounded steps
// (`../content/uploads.ts`).

import { mustExist } from '../../../../base/assert.ts';
import type { Context } from '../context.ts';
import { type StagedPage, stagedTable, uploadTable } from '../records/records-data.ts';
import { countsFact } from '../records/records-facts.ts';

/**
 * Releases the pages incrementally, like the pages of a closed upload. `holder` is the number of the content that held
 * them, which is never reused.
 */
export function releaseInSteps(context: Context, holder: number, pages: readonly StagedPage[]): void {
  const { draft } = context;
  const upload = unusedUploadId(context, holder);
  for (const [i, page] of pages.entries()) draft.put(stagedTable, { upload, page: i }, page);
  draft.put(uploadTable, upload, { state: 'closed', pages: pages.length, renewed: context.age });
  const counts = mustExist(draft.get(countsFact, 'only'), 'an initialized state has counts');
  draft.put(countsFact, 'only', { ...counts, uploads: counts.uploads + 1 });
}

/** Finds an unused upload id. Clients normally generate random ids, but nothing enforces that. */
function unusedUploadId(context: Context, holder: number): string {
  for (let attempt = 0; ; attempt += 1) {
    const upload = attempt.toString(16).padStart(16, '0') + holder.toString(16).padStart(16, '0');
    if (context.draft.get(uploadTable, upload) === undefined) return upload;
  }
}
