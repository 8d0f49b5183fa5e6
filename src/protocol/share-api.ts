// The routes about links to files. A token travels in bodies only, between shell, trackers and gateways: paths end up in logs.

import * as v from 'valibot';
import type { LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { OpenedShare, Share } from '../model/share.ts';
import { password } from './account-api.ts';
import { pathTo } from './routes.ts';
import { kindsOf, typedAs, type TypeOf } from './schema/typed.ts';
import { contentId, logIndex, path, wallMs, whole } from './schema/values.ts';

export const makeShareRequest = v.object({
  share: kindsOf<Share>({
    read: { path, contentId: v.exactOptional(contentId) },
    write: { path, replaces: v.exactOptional(typedAs<LogIndex>(v.pipe(whole, v.minValue(1)))) },
    add: { path },
  }),
  lastsMs: v.pipe(whole, v.minValue(1), v.maxValue(limits.shareMsMax)),
  password: v.exactOptional(password),
});
export type MakeShareRequest = TypeOf<typeof makeShareRequest>;

export const makeShareAnswer = v.object({
  token: v.string(),
  /** Of its row, in a closed cluster. */
  id: v.exactOptional(v.string()),
  /** Confirms the password, which an older tracker would ignore. */
  hasPassword: v.exactOptional(v.boolean()),
  /** When it ends, by the leader's clock. */
  endsMs: wallMs,
  /** Base URL of a gateway; absent when the cluster knows none. */
  gateway: v.exactOptional(v.string()),
});
export type MakeShareAnswer = TypeOf<typeof makeShareAnswer>;

/** The URL for people. `name` is what they call it; the token alone says what is meant. */
export function shareUrl({ gateway, token }: { readonly gateway: string; readonly token: string }, name: string): string {
  return gateway + pathTo('shared', { token }).replace('*', encodeURIComponent(name).replaceAll("'", '%27'));
}

export const openShareRequest = v.object({ token: v.pipe(v.string(), v.maxLength(limits.headersBytesMax)) });
export type OpenShareRequest = TypeOf<typeof openShareRequest>;

export const openShareAnswer = v.object({
  share: typedAs<OpenedShare>(v.object({
    kind: v.picklist(['read', 'write', 'add']), path: v.string(), contentId: v.exactOptional(contentId), replaces: v.exactOptional(logIndex),
    user: v.exactOptional(v.string()), displayName: v.exactOptional(v.string()),
  })),
});
export type OpenShareAnswer = TypeOf<typeof openShareAnswer>;
