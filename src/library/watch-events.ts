// Turns the changes in the log into events of the form that `node:fs` has.

import type { LogIndex } from '../base/ids.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { WatchEvent, WatchOptions } from './api.ts';

export async function* watchEvents(
  files: RemoteFiles,
  path: string,
  { recursive, after }: WatchOptions,
  signal: AbortSignal,
): AsyncGenerator<WatchEvent> {
  const start = (after as LogIndex | undefined) ?? (await files.history.indexOf({ kind: 'now' }, signal));
  // A watch that resumes must report the removal of its path.
  if (after === undefined) await files.stat(path, 'never', signal);
  const options = { scope: recursive ? 'below' : 'itself', signal, after: start } as const;
  const prefix = path === '/' ? '/' : `${path}/`;
  for await (const { changes } of files.watch(path, options)) {
    for (const { what, paths, index } of changes) {
      const eventType = what === 'publish' || what.startsWith('set-') ? 'change' : 'rename';
      // The source of a copy or a link has not changed.
      for (const changed of what === 'copy' || what === 'link' ? paths.slice(-1) : paths) {
        if (prefix.startsWith(`${changed}/`)) yield { eventType, filename: '', index };
        const filename = changed.slice(prefix.length);
        if (changed.startsWith(prefix) && (recursive || !filename.includes('/'))) yield { eventType, filename, index };
      }
    }
  }
}
