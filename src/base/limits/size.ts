// The size that one cluster is for (docs/limits.md, "The size of a cluster"). Nothing is refused beyond it.

export const sizeLimits = {
  statedInodes: 100e6,
  statedBytes: 400e12,
  statedSeeders: 200,
  statedChangesPerDay: 100e6,
  /** `status` warns from this share of any of them. */
  statedWarningShare: 0.8,
} as const;
