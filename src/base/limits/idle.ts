// Bounds of a cluster that has nothing to do: quiet mode, scrubbing in stretches, and memory that is given back.

import { KiB, MiB, minute, second } from './measures.ts';

export const idleLimits = {
  /** In election timeouts: how long nothing is written before quiet mode begins, and the time between its heartbeats. */
  quietAfterElections: 3,
  quietPeriodElections: 10,
  /** This share of an election timeout counts as passed when quiet mode ends. */
  quietWakeElectionShare: 0.3,
  /** A quiet leader holds its response to a seeder's heartbeat so long at most, and for at most this share of `collect-grace`. */
  heartbeatHoldMs: 20 * second,
  heartbeatHoldGraceShare: 1 / 16,
  /** A new leader calls so many seeders at once. */
  seederWakesMax: 32,
  /** A seeder that has had no news for so long checks for some only this often, instead of every second. */
  idleSeederAfterMs: 30 * second,
  idleSeederCheckMs: 5 * second,
  /** In quiet mode a seeder's duties look again after so long although nothing changed. */
  quietSafetyMs: 5 * minute,
  /** Quarantined chunks are checked for their age this many times within `quarantine`. */
  quarantineChecks: 64,
  /** A pass of scrubbing has at least this many stretches, and at least one a day. */
  scrubStretchesMin: 14,
  /** A process checks so often whether it was idle, which means that it used less than this share of a core. */
  idleCheckMs: 30 * second,
  idleCpuShare: 0.02,
  /** On a busy machine it must have been idle at so many checks in a row. */
  idleChecksOnBusyMachine: 10,
  /** An idle process releases memory if it has grown by this much since it last did. The garbage of heartbeats stays below it. */
  idleGrowthBytes: 16 * MiB,
  /** V8 shrinks its heap 8 s after a collection, if it is told to prefer memory to speed for so long. */
  heapShrinkMs: 18 * second,
  /** Buffers that sockets have read into are collected after so many bytes. Those of small requests do not count. */
  socketGarbageBytesMax: 8 * MiB,
  socketGarbagePartBytesMin: 32 * KiB,
  /** Both halves of V8's young generation together. */
  youngGenerationBytesMax: 16 * MiB,
  /** So often at most, a busy node that has grown by so much returns free pages. It collects garbage first if it moves large bodies, and its heap allows a short pause. */
  busyCheckMs: 5 * second,
  busyGrowthBytes: 16 * MiB,
  busyBufferBytesMin: 32 * MiB,
  busyHeapBytesMax: 96 * MiB,
} as const;
