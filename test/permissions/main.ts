// `npm run prove -- permissions` runs random operations as three users and root, on a local disk and in a closed
// cluster. It exits with 0 if both allow and deny the same operations.

import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { comparePermissions, missingForComparison } from './compare.ts';

const name = 'permissions';
const options = toldOptions(
  { name, about: 'Compares permission checks in a cluster and on a local file system. Requires root.' },
  { steps: whole(10_000, 'number of random steps'), seed: whole(1, 'random seed') },
);
const missingReason = missingForComparison()?.reason;
if (missingReason !== undefined) wrongUse(name, missingReason);
const { done, denied, differences } = await comparePermissions(options);
for (const difference of differences) process.stdout.write(`${difference}\n\n`);
process.stdout.write(
  `${options.steps} steps: ${done} succeeded, ${denied} denied, ${differences.length} differences\n`,
);
process.exitCode = differences.length === 0 ? 0 : 1;
