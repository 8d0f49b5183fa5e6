// The former interface of `RecentChanges`, for the gateway's service.

import { RecentChanges, type RunKind } from './recent-changes.ts';

export class Runs extends RecentChanges {
  operationId(key: string, kind: RunKind, path: string): string {
    return this.of(key).operationId(kind, path);
  }
}
