/** @module The options of a sharded run. They are part of the signed bundle, and never reach Temporal. */

import type { Plan, RunFilterOptions } from "../../engine/index.ts";
import type { RunOnceHosts } from "../../engine/plan/stored/run-once-hosts.ts";
import type { UnmanagedCheckRequest } from "../../survey/report/host-findings.ts";
import type { Shard } from "../shard.ts";

/** Describes a run. It contains only JSON data. */
export interface FleetRunRequest {
  /** The ID of the run: 12 hexadecimal digits, as in the history. */
  readonly id: string;
  /** The user who started the run, as `USER@MACHINE`, for locks and the system logs of the hosts. */
  readonly user: string;
  readonly workspace: string;
  /** Whether the run ends with its plan, or continues with an apply once the plan has been approved. */
  readonly operation: "plan" | "apply";
  /** Set if the plan compares the hosts with the last applied values, and takes no lease. */
  readonly isDriftCheck?: true;
  /** Set if a drift check also surveys its hosts for unmanaged objects. */
  readonly survey?: UnmanagedCheckRequest | undefined;
  /** The name of the schedule whose drift checks or procedure the bundle permits. Such a bundle permits no other run. */
  readonly schedule?: string;
  /** Set if workers record the apply in the backend's history when its client does not. */
  readonly history?: HistoryPolicy | undefined;
  /** Set if the apply waits for a further approval after the first batch of each rollout. */
  readonly confirmsCanary?: true;
  /** The name of the procedure to run instead of the circuits. */
  readonly procedure?: string;
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  readonly replace: readonly string[];
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** Whether frozen hosts are changed like any other (`-include-frozen`). */
  readonly includesFrozen?: boolean | undefined;
  /** Whether to continue without the hosts that cause errors (`-keep-going`). The default is false. */
  readonly keepsGoing?: boolean | undefined;
  readonly selection: RunFilterOptions;
  /** The hosts on which the shards store the `run_once` steps. */
  readonly runOnceHosts?: RunOnceHosts | undefined;
  /** The time to wait for a shard that another run has reserved, in milliseconds. */
  readonly lockTimeout: number;
  /** The maximum number of concurrent operations in each shard. */
  readonly parallelism: number;
  /** The value of `plantimestamp()` in all shards, in RFC 3339 format. */
  readonly planTime: string;
  /** The shards that the run opens. */
  readonly shards: readonly Shard[];
}

export interface HistoryPolicy {
  /** See `retention_days` in the history's settings. */
  readonly retentionDays?: number | undefined;
  /** The value of `-reason`. */
  readonly reason?: string | undefined;
}

export const isScheduledCheck = ({ schedule, procedure }: FleetRunRequest): boolean =>
  schedule !== undefined && procedure === undefined;
