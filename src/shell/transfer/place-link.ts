// A symbolic link that takes the place of any file or link there, in one step: whatever goes wrong, the old one or the new one has the name.

import * as fs from 'node:fs/promises';
import { OffshoreError } from '../../base/errors.ts';
import type { Rng } from '../../base/rng.ts';
import { checked, errnoOf, guarded } from '../files/local-files.ts';
import { localRules } from '../files/local-paths.ts';
import { partialPath } from './partial-file.ts';
import { mustBeReplaceable } from './place-local.ts';

export async function placeLink(path: string, target: string, rng: Rng): Promise<void> {
  // Creating one takes a privilege, and Node.js would first open its target, which can name any server.
  if (localRules === 'windows') throw new OffshoreError('not-a-file', {}, { message: 'Symbolic links are not created on Windows' });
  await guarded(path, async () => {
    try {
      await fs.symlink(checked(target), checked(path));
    } catch (error) {
      if (errnoOf(error) !== 'EEXIST') throw error;
      mustBeReplaceable(path);
      const beside = partialPath(path, rng);
      await fs.symlink(target, beside);
      await fs.rename(beside, path).catch(async (reason: unknown) => {
        await fs.rm(beside, { force: true });
        throw reason;
      });
    }
  });
}
