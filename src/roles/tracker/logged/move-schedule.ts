// Decides when the leader moves logged bodies. Large bundles are cheaper, and a body that is deleted first costs nothing.

import { limits } from '../../../base/limits.ts';

export class MoveSchedule {
  /** When the waiting bodies are moved, however few they are. */
  #dueMs: number | undefined;
  #failedUntilMs = 0;

  /** The time until the next move, or undefined if no body waits. */
  waitMs(bytes: number, nowMs: number): number | undefined {
    this.#dueMs = bytes === 0 ? undefined : (this.#dueMs ?? nowMs + limits.loggedBodyMs);
    if (this.#dueMs === undefined) return undefined;
    const dueMs = bytes < limits.loggedMoveBytesMin ? this.#dueMs : 0;
    return Math.max(0, this.#failedUntilMs - nowMs, dueMs - nowMs);
  }

  noteMove(): void {
    this.#dueMs = undefined;
  }

  noteFailure(nowMs: number): void {
    this.#failedUntilMs = nowMs + limits.loggedBodyMs;
  }
}
