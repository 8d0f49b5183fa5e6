// The one port for traffic between parts: a message goes out, an answer comes back.
// platform/http-send maps it to sockets, test/support/in-process-send to a role's handler without any.

import type { PageConnection } from './page-frame.ts';

/** Lower-case header names, as Node gives them. */
export type Headers = Readonly<Record<string, string>>;

export interface Message {
  /** Base URL of the node asked, `http://127.0.0.1:7001`. */
  readonly to: string;
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';
  /** Path with query, encoded. */
  readonly path: string;
  readonly headers: Headers;
  readonly body: readonly Uint8Array[];
  /** This process has computed the chunk id in the path from the body. It never reaches another process. */
  readonly isHashed?: true;
}

export interface Answer {
  readonly status: number;
  /** The connection, if the node has upgraded it to page frames. */
  readonly line?: PageConnection;
  /** A seeder of this process has verified the chunk in the body, and keeps no reference to it. */
  readonly isVerified?: true;
  readonly headers: Headers;
  readonly body: readonly Uint8Array[];
}

/**
 * Throws OffshoreError `unreachable` when no answer can come, `timeout` when nothing has moved for too long, `aborted` when `signal` says so.
 * Bytes that move before the answer is complete are added to the progress of `signal` (`async/progress.ts`).
 * Every status is an answer, errors included (`protocol/problem.ts` reads those).
 */
export type Send = (message: Message, signal: AbortSignal) => Promise<Answer>;
