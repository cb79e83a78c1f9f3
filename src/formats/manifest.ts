// The manifests of production that earlier releases wrote.

/**
 * Format 1 is that of 0.3.0. It is a subset of format 2, so it needs no conversion: it lists no symlinks, its files have no owners or modes,
 * and its mounts have no `nonZero`. A drill does not compare what a manifest lacks.
 */
export const OLDER_MANIFEST_FORMATS = [1] as const;
