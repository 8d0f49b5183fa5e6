// What a link to a gateway allows whoever has it, and nothing else.

import type { ContentId, LogIndex } from '../base/ids.ts';

export type Share =
  /** Reading a file, or everything in a directory. With `contentId` only as long as the file has these bytes. */
  | { readonly kind: 'read'; readonly path: string; readonly contentId?: ContentId }
  /** Writing a file once: it must have the version `replaces`, or not be there without it. So a link that is used again changes nothing. */
  | { readonly kind: 'write'; readonly path: string; readonly replaces?: LogIndex }
  /** Any number of new files in a directory; what is there stays as it is. */
  | { readonly kind: 'add'; readonly path: string };

/** `user` created the link; absent for a signed link, and from older trackers. */
export type OpenedShare = Share & { readonly user?: string; readonly displayName?: string };
