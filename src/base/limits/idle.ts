// Limits of an idle cluster: quiet mode, scrubbing in stretches, and the release of memory.

import { KiB, MiB, minute, second } from './measures.ts';

export const idleLimits = {
  /** In election timeouts: the time without writes before quiet mode begins, and its heartbeat interval. */
  quietAfterElections: 3,
  quietPeriodElections: 10,
  /** This share of an election timeout counts as elapsed when quiet mode ends. */
  quietWakeElectionShare: 0.3,
  /**
   * A quiet leader holds its response to a seeder's heartbeat for at most this long, and at most this share of
   * `collect-grace`.
   */
  heartbeatHoldMs: 20 * second,
  heartbeatHoldGraceShare: 1 / 16,
  /** Seeders that a new leader wakes concurrently. */
  seederWakesMax: 32,
  /** A seeder that has seen no change for this long polls at the second interval, instead of every second. */
  idleSeederAfterMs: 30 * second,
  idleSeederCheckMs: 5 * second,
  /** In quiet mode, a seeder's duties run again after this time even if nothing has changed. */
  quietSafetyMs: 5 * minute,
  /** The age of quarantined chunks is checked this many times within `quarantine`. */
  quarantineChecks: 64,
  /** A pass of scrubbing has at least this many stretches, and at least one a day. */
  scrubStretchesMin: 14,
  /** How often a process checks whether it was idle, which means that it used less than this share of a core. */
  idleCheckMs: 30 * second,
  idleCpuShare: 0.02,
  /** On a busy machine, it must have been idle at this many consecutive checks. */
  idleChecksOnBusyMachine: 10,
  /** An idle process releases memory if it has grown by this much since it last did. The garbage of heartbeats stays below it. */
  idleGrowthBytes: 16 * MiB,
  /** V8 shrinks its heap 8 s after a collection, provided that it is set to prefer memory to speed for this long. */
  heapShrinkMs: 18 * second,
  /** Socket read buffers are collected after this many bytes. Buffers of small requests do not count. */
  socketGarbageBytesMax: 8 * MiB,
  socketGarbagePartBytesMin: 32 * KiB,
  /** Both halves of V8's young generation together. */
  youngGenerationBytesMax: 16 * MiB,
  /**
   * At most this often, a busy node that has grown by this much returns free pages. It collects garbage first if it
   * transfers large bodies and its heap is small enough for a short pause.
   */
  busyCheckMs: 5 * second,
  busyGrowthBytes: 16 * MiB,
  busyBufferBytesMin: 32 * MiB,
  busyHeapBytesMax: 96 * MiB,
} as const;
