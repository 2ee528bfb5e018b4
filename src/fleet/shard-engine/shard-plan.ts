/** @module The results of planning one shard, and the inputs that it needs from other shards. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { PlannedInstance } from "../../engine/plan/planned-instance.ts";
import type { Plan, PlannedChange } from "../../engine/plan.ts";
import type { DownTarget } from "../../engine/select/selection-options.ts";
import type { StateVersionIdentity } from "../../engine/state/store.ts";
import type { RecordedResponses } from "./recorded-responses.ts";

/** A planned or stored instance as other shards see it. */
export interface SharedChange extends PlannedChange {
  /** The details that matter to other instances that manage the same object, and to handlers. */
  readonly claims?: Pick<
    PlannedInstance,
    "wanted" | "realNames" | "priorPrivate" | "hasInterruptedCreate"
  > & { readonly unsettled?: true };
}

/**
 * Names a list of instances that a shard needs from the other shards: the remaining instances of a resource, all deleted
 * instances, or the instances on the machines in {@link ShardNeeds.machines}.
 */
export type ImportName = `resource ${string}` | "deletions" | "machines";

/** The imported instances of one shard. A list may include the shard's own instances, which are ignored. */
export type ShardImportLists = ReadonlyMap<ImportName, readonly SharedChange[]>;

/** The imports that planning a shard has used or missed. */
export interface ShardNeeds {
  readonly imports: readonly ImportName[];
  /** The SSH addresses of the machines that the shard changes, although they are not its hosts. */
  readonly machines: readonly string[];
}

/** The result of planning one shard. It is final only if none of its imports was missing or has changed since. */
export interface ShardPlan {
  /** The plan of the shard's own instances, or undefined after an error. */
  readonly plan: Plan | undefined;
  /** The instances that were planned before an error. The list is empty if there is a plan. */
  readonly partial: readonly PlannedChange[];
  /** The data sources. The value in `after` is unknown if the read is deferred until the apply. */
  readonly reads: readonly PlannedChange[];
  /** The values of {@link SharedChange.claims} by address. */
  readonly claims: ReadonlyMap<string, NonNullable<SharedChange["claims"]>>;
  /** The family of each resource whose changes can be part of a step batch. */
  readonly families: ReadonlyMap<string, string>;
  readonly diagnostics: readonly Diagnostic[];
  /** The errors for values of options such as `-target` that match nothing in this shard. */
  readonly unmatched: readonly Diagnostic[];
  /** The error for each step name in `-replace` that selects nothing in this shard. */
  readonly unresolvedReplacements?: ReadonlyMap<string, Diagnostic>;
  /** Whether an apply writes the state even if the plan has no action, for example to save the refresh. */
  readonly savesState: boolean;
  /** The resources of the steps that are only in the state. A partial plan omits them unless they are selected. */
  readonly removedSteps?: readonly string[];
}

/** The inputs from which a worker recomputes the plan of a shard, as it would for a saved plan. */
export interface ShardRecording {
  readonly identity: StateVersionIdentity;
  /** The state before the run, as JSON. */
  readonly state: string;
  /** The journal lines of the changes that earlier runs have left unfinished. */
  readonly journal: readonly string[];
  /** The hosts that `on_unreachable = "skip"` has excluded. */
  readonly skipped: readonly string[];
  readonly downTargets?: readonly DownTarget[];
  /** The hosts of all shards that `-keep-going` has excluded. */
  readonly failed: readonly string[];
  readonly responses: RecordedResponses;
}

/** Lists every instance that a shard has planned or loaded, including the unselected ones and the data sources. */
export const listShardChanges = ({ plan, partial, reads }: ShardPlan): readonly PlannedChange[] => [
  ...(plan?.changes ?? partial),
  ...(plan?.leftOut ?? []),
  ...reads,
];

/** Omits the content that was read from the host. It may quote a secret that only another shard knows about. */
export function withoutHostContent(change: PlannedChange): PlannedChange {
  const { fileDiffs, existing, contents, ...decision } = change.decision;
  return (fileDiffs ?? existing ?? contents) === undefined ? change : { ...change, decision };
}
