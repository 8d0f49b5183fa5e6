// `npm run prove -- undo [--files N]`: removing a large tree and making it are taken back, and a copy of it. Exit 0: everything was as it should be; 1: not.

import { setMaxListeners } from 'node:events';
import { toldOptions, whole } from '../support/told-options.ts';
import { tryLargeTree } from './large-tree.ts';

setMaxListeners(0);
const { files } = toldOptions({ name: 'undo', about: 'Removes a large tree, undoes the removal, and verifies the result.' }, { files: whole(100_000, 'files in the tree') });
process.stdout.write(`${JSON.stringify({ files, ms: await tryLargeTree(files, () => performance.now()) }, undefined, 2)}\n`);
process.exit(0);
