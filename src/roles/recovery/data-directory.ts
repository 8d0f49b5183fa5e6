// Replaces the contents of a node's data directory, which may be a mount point. The old contents stay inside it, in
// `before-N`. Each step is a rename, and any start finishes a replacement that was interrupted.

import { existsSync, mkdirSync } from 'node:fs';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { listPrivate } from '../../platform/private-files.ts';

/** The stages of the new contents. Only the first may be incomplete. */
const [building, built, installing] = ['recovering', 'recovered', 'installing'];
/** Collects the old contents. */
const retiring = 'retiring';

/** `build` fills an empty directory. Returns where the old contents are. */
export async function replaceContents(
  data: string,
  build: (directory: string) => Promise<unknown>,
): Promise<string | undefined> {
  const files = nodeFileIo();
  await files.removeFolder(`${data}/${building}`);
  // On a full disk, the reserve may be what makes room.
  await files.removeFile(`${data}/reserve`);
  mkdirSync(`${data}/${building}`, { recursive: true, mode: 0o700 });
  await build(`${data}/${building}`);
  await files.rename(`${data}/${building}`, `${data}/${built}`);
  return finishReplacement(data);
}

export async function finishReplacement(data: string): Promise<string | undefined> {
  const files = nodeFileIo();
  const move = async (names: readonly string[], from: string, to: string): Promise<void> => {
    for (const name of names) await files.rename(`${from}/${name}`, `${to}/${name}`);
    for (const directory of [to, from]) await files.syncFolder(directory);
  };
  let aside: string | undefined;
  if (existsSync(`${data}/${built}`)) {
    const names = listPrivate(data);
    const old = names.filter((name) => !/^before-\d+$/.test(name) && name !== built && name !== 'lost+found');
    if (old.length > 0) {
      aside = `${data}/before-${1 + Math.max(0, ...names.map((name) => Number(/^before-(\d+)$/.exec(name)?.[1] ?? 0)))}`;
      mkdirSync(`${data}/${retiring}`, { recursive: true, mode: 0o700 });
      await move(
        old.filter((name) => name !== retiring),
        data,
        `${data}/${retiring}`,
      );
      await files.rename(`${data}/${retiring}`, aside);
    }
    await files.rename(`${data}/${built}`, `${data}/${installing}`);
  }
  if (existsSync(`${data}/${installing}`)) {
    await move(listPrivate(`${data}/${installing}`), `${data}/${installing}`, data);
    await files.removeFolder(`${data}/${installing}`);
  }
  return aside;
}
