/** @module Defines the result of `conn3x health` for one host. Its strings come from the host, and are not escaped. */

/** The checks in the order of the report. */
export const healthChecks = [
  "security_update",
  "reboot",
  "outdated_service",
  "failed_unit",
  "file_system",
  "clock",
  "certificate",
] as const;

export type HealthCheck = (typeof healthChecks)[number];

/** A condition that needs attention. It is plain JSON. */
export interface HealthFinding {
  readonly check: HealthCheck;
  /** The package, unit, mount point or file. */
  readonly name?: string | undefined;
  readonly detail?: string | undefined;
  /** The step that manages a certificate. */
  readonly step?: string | undefined;
  /** The RFC 3339 time at which a certificate expires. */
  readonly expires?: string | undefined;
  readonly remedy: string;
}

/** The reason why a check may have missed findings. */
export interface HealthGap {
  readonly check: HealthCheck;
  readonly reason: string;
}

export interface HostHealth {
  readonly findings: readonly HealthFinding[];
  readonly unchecked: readonly HealthGap[];
  /** The age of the package lists in seconds, if the host has any. */
  readonly listsAge?: number | undefined;
}

/** The result of one check. */
export type CheckResults = readonly (HealthFinding | HealthGap)[];
