/** @module Records the instances that a run has seen on one host. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Transition } from "../../model/transition.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { MachineKey } from "../../values/host-identifiers.ts";
import type { Value } from "../../values/value.ts";
import type { HostDeliveries } from "../later-edits/host-deliveries.ts";
import { HostOwners, type RecordedInstance } from "../ownership/host-owners.ts";
import type { ApplyRequest } from "../provider.ts";
import { EarlierChanges } from "./earlier-changes.ts";

interface StepObject {
  readonly kind: StepKind;
  readonly object: Value;
}

/** A stored step, with its last applied object. */
export type RefreshedStep = Pick<RecordedInstance, "kind" | "planned">;

/** The changes that the apply has begun on a host. See `applied-changes.ts`. */
interface AppliedChanges {
  readonly machine: Promise<MachineKey | undefined>;
  readonly transitions: Transition[];
  /** Whether a change can have had effects that no claim names, as a package, a command or a handler can. */
  isUnlimited: boolean;
}

/** The instances of one host. Recording is cheap, because most hosts of a large plan have no change that needs them. */
export class HostRecord {
  readonly changes = new EarlierChanges();
  /** The instances in the order of the provider's calls. An instance appears once for each call. */
  readonly instances: RecordedInstance[] = [];
  /** The steps whose refresh an external engine has started. With `-engine`, all of them start before the first plan. */
  readonly refreshed: RefreshedStep[] = [];
  /** The paths of the directories that Conn3x created. Every apply needs them, and finding them takes no claims. */
  readonly createdDirectories = new Set<string>();
  /** The paths of the directories whose own step this run has deleted. They remain if they were not empty yet. */
  readonly releasedDirectories = new Set<string>();
  /** The paths of the files to which a planned step writes a secret (rule P9). */
  readonly secretFiles = new Set<string>();
  /** The sessions through which this run has deleted the expired copies. */
  readonly sessionsWithExpiry = new WeakSet<object>();
  /** The claim keys of the objects that a removal has created ahead of their own steps (rule X7). */
  readonly successors = new Set<string>();
  /** The functions that continue the removals whose grants wait for another step, with the IDs of their objects. */
  readonly deferredRemovals = new Map<(request: ApplyRequest) => Promise<readonly Diagnostic[]>, string>();
  /** The objects that stay missing, each with the held step that is the cause (rule D1). */
  readonly heldMissing: (StepObject & { readonly held: StepObject })[] = [];
  /** The steps with the drift mode `warn`. Their planned objects have the values that the hold keeps on the host. */
  readonly held: (StepObject & { readonly config: Value })[] = [];
  /** Whether this process has refreshed an instance of the host, so that it will also plan all of them. */
  wasRefreshed = false;
  deliveries: HostDeliveries | undefined;
  applied: AppliedChanges | undefined;
  #owners: HostOwners | undefined;

  /** Returns the model of the recorded instances, which is only built on demand. */
  buildOwners(realNames: RealNames): HostOwners {
    this.#owners ??= new HostOwners();
    return this.#owners.update(this.instances, realNames);
  }
}
