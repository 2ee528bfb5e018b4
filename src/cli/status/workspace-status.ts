/** @module The data that all formats of `conn3x status` show. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { HostsStatus } from "../../engine/history/index.ts";
import type { CheckStatus } from "../../fleet/index.ts";

export interface WorkspaceStatus extends HostsStatus {
  readonly workspace: string;
  /** The list is empty without a fleet. */
  readonly schedules: readonly CheckStatus[];
  /** The reasons why the states of the hosts may be incomplete. */
  readonly diagnostics: readonly Diagnostic[];
}
