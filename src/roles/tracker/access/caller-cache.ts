// Caches the caller of each recent credential. The cache is cleared every second, and when any key, user or secret
// changes.

import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import { second } from '../../../base/limits/measures.ts';
import {
  accessFact,
  keyTable,
  s3KeyFact,
  s3SecretTable,
  userTable,
} from '../../../storage/meta/core/access/records.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import type { RouteCaller } from '../../http/gate.ts';

const accessTables = [keyTable, userTable, s3SecretTable, s3KeyFact, accessFact];

export class CallerCache {
  readonly #clock: Pick<Clock, 'wallMs'>;
  #version: { readonly machine: MetaMachine; readonly second: number; readonly changes: number } | undefined;
  #callers = new Map<string, RouteCaller>();

  constructor({ clock }: { readonly clock: Pick<Clock, 'wallMs'> }) {
    this.#clock = clock;
  }

  get(machine: MetaMachine, credential: string): RouteCaller | undefined {
    const current = {
      machine,
      second: Math.floor(this.#clock.wallMs() / second),
      changes: machine.changeCounts.of(accessTables),
    };
    const cached = this.#version;
    if (cached?.machine === machine && cached.second === current.second && cached.changes === current.changes)
      return this.#callers.get(credential);
    this.#version = current;
    this.#callers = new Map();
    return undefined;
  }

  /** Call this after a `get` that missed, and before the next `await`. */
  set(credential: string, caller: RouteCaller): void {
    if (this.#callers.size < limits.s3TicketsMax) this.#callers.set(credential, caller);
  }
}
