/** @module Describes the applies that every engine runs on the same hosts. */
import type { Snapshot } from "../oracle/snapshot.ts";
import type { Stage } from "../stage.ts";
import type { Theme } from "../themes/theme.ts";
import type { Fault } from "./faults.ts";

/** A change of the configuration that an error advises. It stays in all later applies. */
export type Remedy = "depends_on" | "moved";

export interface ScenarioApply {
  readonly description: string;
  /** Returns the files by their paths. `directory` has the state of the earlier applies. */
  render(remedies: ReadonlySet<Remedy>, directory: string): Readonly<Record<string, string>>;
  /** Reads a host after the apply. Its `events` are those since the previous call. */
  observe(stage: Stage): Promise<Observation>;
  /** The fault, and the index of the host that has it during this apply. */
  readonly fault?: { readonly name: Fault; readonly host: number } | undefined;
  /** Whether the configuration fails on every host that it reaches. */
  readonly isBad?: boolean;
}

export interface Scenario {
  readonly theme: Theme;
  readonly applies: readonly ScenarioApply[];
}

/** The state of one host. */
export interface Observation {
  readonly files: Snapshot;
  /** The configuration that each running service has loaded, by the service's name. */
  readonly loaded: Readonly<Record<string, string>>;
  /** The values of `loaded` that a needless restart would produce. */
  readonly current: Readonly<Record<string, string>>;
  /** The starts and reloads, such as `shop reload`. */
  readonly events: readonly string[];
}
