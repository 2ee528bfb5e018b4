/** @module The data with which one provider continues the apply of another. See `resume-apply.ts`. */
import type { Route } from "../../values/host-identifiers.ts";
import type { Value } from "../../values/value.ts";
import type { HostRestartHistory } from "../handlers/restart-tracker.ts";
import type { HostDeliveries } from "../later-edits/host-deliveries.ts";
import type { RestoreProgress } from "../restore/restore-progress.ts";

/** The records of an apply that cannot be derived from the state. They consist of plain data, maps and sets. */
export interface ApplyMemory {
  readonly changeCounters: ReadonlyMap<Route, number>;
  readonly restarts: ReadonlyMap<Route, HostRestartHistory>;
  /** The progress of each handler that has any, by host and directory. */
  readonly restores: ReadonlyMap<Route, readonly (readonly [string, RestoreProgress])[]>;
  readonly deliveries: ReadonlyMap<Route, HostDeliveries>;
  readonly hostsWithNewKeys: ReadonlySet<Route>;
  readonly supersededRevisions: ReadonlySet<unknown>;
}

/** An instance as an earlier part of the apply has stored it. */
export interface AppliedInstance {
  readonly type: string;
  readonly state: Value;
  readonly private: Uint8Array;
}
