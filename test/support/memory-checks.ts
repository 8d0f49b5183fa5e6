// Answers of `fsck`, `explain` and `what-if` that a test has written down.

import type { ExplainEvent } from '../../src/client/health/explain.ts';
import type { CheckEvent, CheckOptions, CheckResult } from '../../src/client/health/fsck.ts';
import type { HealthChecks } from '../../src/client/health/health-checks.ts';
import type { VerifiedFile } from '../../src/client/health/verify.ts';
import type { LossEvent, LossGlance, LossResult } from '../../src/client/health/what-if.ts';

const none = { chunks: 0, bytes: 0 };

export const goodResult: CheckResult = {
  looked: { chunks: 7, bytes: 7000 }, troubles: { short: none, unreadable: none, lost: none }, elsewhere: 0, files: 0, unverifiedCopies: 0, damagedCopies: 0,
  strays: { fresh: 0, condemned: 0, unlisted: 0 }, away: [], unremembered: 0,
};

export const harmless: LossResult = { seeders: [], trackers: [], voters: { left: 3, of: 3, lossesSurvived: 1 }, repair: { bytes: 0, ms: 0, seedersNeeded: 0 } };

export class MemoryChecks implements HealthChecks {
  checked: readonly CheckEvent[] = [{ kind: 'result', result: goodResult }];
  explained: readonly ExplainEvent[] = [];
  lost: readonly LossEvent[] = [{ kind: 'result', result: harmless }];
  verified: readonly VerifiedFile[] = [];
  readonly asked: unknown[] = [];

  async *check({ signal, ...asked }: CheckOptions): AsyncGenerator<CheckEvent, void, undefined> {
    signal.throwIfAborted();
    this.asked.push(asked);
    yield* this.checked;
  }

  async *explain(path: string, signal: AbortSignal): AsyncGenerator<ExplainEvent, void, undefined> {
    signal.throwIfAborted();
    this.asked.push(path);
    yield* this.explained;
  }

  async *verify(path: string, signal: AbortSignal): AsyncGenerator<VerifiedFile, void, undefined> {
    signal.throwIfAborted();
    this.asked.push(path);
    yield* this.verified;
  }

  async glance(): Promise<LossGlance> {
    return { ...harmless, lostBytes: 0, unknownBytes: 0, losses: undefined };
  }

  async *whatIf(lose: readonly string[], signal: AbortSignal): AsyncGenerator<LossEvent, void, undefined> {
    signal.throwIfAborted();
    this.asked.push(lose);
    yield* this.lost;
  }
}
