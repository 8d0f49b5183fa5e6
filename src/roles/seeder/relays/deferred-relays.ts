// A write is acknowledged before its last copy is stored. While small chunks arrive in quick succession, the
// coordinator relays them immediately only to the seeders that the acknowledgement needs, and to the others in packs: a
// pack costs its seeder one wake-up and one sync (docs/decisions/0293). If a buffered copy is lost, its seeder fetches
// it like any other missing copy.

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import type { SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';

export class DeferredRelays<Relay> {
  readonly #clock: Clock;
  readonly #packs = new Map<string, { readonly relays: Relay[]; readonly flush: () => void }>();
  #lastWriteMs = Number.NEGATIVE_INFINITY;
  #lastRaceMs = Number.NEGATIVE_INFINITY;
  /** The seeder that won the last race. */
  #quickest: SeederId | undefined;

  constructor(deps: { readonly clock: Clock }) {
    this.#clock = deps.clock;
  }

  /** Called for each small write. After a pause, and periodically, a write goes to all seeders to find the fastest. */
  plan(): 'all' | 'needed' {
    const nowMs = this.#clock.monotonicMs();
    const isInBurst = nowMs - this.#lastWriteMs < limits.deferredRelayMs;
    this.#lastWriteMs = nowMs;
    if (isInBurst && nowMs - this.#lastRaceMs < limits.relayProbeIntervalMs) return 'needed';
    this.#beginRace();
    return 'all';
  }

  quickestFirst<Share extends { readonly seeder: { readonly id: SeederId } }>(
    shares: readonly Share[],
  ): readonly Share[] {
    const quickest = shares.find(({ seeder }) => seeder.id === this.#quickest);
    return quickest === undefined ? shares : [quickest, ...shares.filter((share) => share !== quickest)];
  }

  /**
   * Starts a timer for the seeders that were tried first. Unless it is cancelled, `sendToOthers` lets the others race them.
   */
  scheduleHedge(sendToOthers: () => void): CancelTimer {
    return this.#clock.schedule(limits.relayHedgeMs, () => {
      this.#beginRace();
      sendToOthers();
    });
  }

  /** The seeder has stored a copy that an acknowledgement was waiting for. */
  noteStored(seeder: SeederId): void {
    this.#quickest ??= seeder;
  }

  /** Relays with the same `name` can share a request. The first relay's `send` receives them all. */
  defer(name: string, relay: Relay, send: (relays: readonly Relay[]) => void): void {
    const pack = this.#packs.get(name) ?? this.#open(name, send);
    if (pack.relays.push(relay) >= limits.deferredRelaysMax) pack.flush();
  }

  #beginRace(): void {
    this.#lastRaceMs = this.#clock.monotonicMs();
    this.#quickest = undefined;
  }

  #open(
    name: string,
    send: (relays: readonly Relay[]) => void,
  ): { readonly relays: Relay[]; readonly flush: () => void } {
    const relays: Relay[] = [];
    const flush = (): void => {
      cancel();
      this.#packs.delete(name);
      send(relays);
    };
    const cancel = this.#clock.schedule(limits.deferredRelayMs, flush);
    this.#packs.set(name, { relays, flush });
    return { relays, flush };
  }
}
