/**
 * @module Converts the user's selection to targets for an external engine. Only the engine can enumerate all instances,
 * so it first plans the whole configuration without contacting any host.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { isNull } from "../../../values/value.ts";
import type { Inventory } from "../../evaluate/hosts/inventory.ts";
import { lostNotifications } from "../../plan/left-out.ts";
import type { Plan } from "../../plan.ts";
import { isSelective, type SelectionNames } from "../../select/names.ts";
import type { EngineSession } from "../program/session.ts";
import {
  type ExternalRunOptions,
  enginePlan,
  planFrom,
  planJsonOf,
  type RunSettings,
} from "../run/plan-run.ts";
import { nothing } from "./decision.ts";
import { engineInventory } from "./engine-inventory.ts";
import type { KnownConfiguration } from "./known-configuration.ts";
import { subjectsOf } from "./subjects.ts";
import { type Targets, targetsOf } from "./targets.ts";

/** The user's selection, resolved against the instances in the configuration and the state. */
export interface Chosen {
  /** The targets to pass to the engine, or undefined if the whole configuration is selected. */
  readonly targets?: Targets;
  /** The plan for the whole configuration. It is only present if the selection is partial. */
  readonly everything?: Plan;
  /** The inventory that the hosts were selected from. */
  readonly inventory?: Inventory;
  readonly problems: readonly Diagnostic[];
}

/**
 * Resolves the selection options to engine targets. If the selection is partial, this runs a preliminary plan without a
 * refresh.
 *
 * @param lock whether to lock the state during the preliminary plan
 */
export async function chosenTargets(
  { attached, engine, file }: EngineSession,
  { loaded }: KnownConfiguration,
  options: SelectionNames & RunSettings & Pick<ExternalRunOptions, "mode">,
  lock: "locked" | "unlocked" = "locked",
): Promise<Chosen> {
  if (!isSelective(options)) return { problems: [] };
  const mode: Plan["mode"] = options.mode === "destroy" ? "destroy" : "normal";
  const wanted = { mode, refresh: false, replace: [], targets: undefined };
  const path = file("everything");
  const streamed = await attached.withoutHosts(() =>
    enginePlan(engine, path, wanted, options, () => undefined, lock),
  );
  if (streamed.status !== 0) return { problems: streamed.diagnostics };
  const { json, problems } = await planJsonOf(engine, path, mode);
  if (problems !== undefined) return { problems };
  const subjects = subjectsOf(options.configuration);
  const inventory = await engineInventory(engine, loaded, options);
  const targets = targetsOf(options, json, { configured: loaded, inventory, subjects, mode: options.mode });
  const facts = { mode, refresh: false, isPartial: false, diagnostics: [] };
  return {
    targets,
    inventory,
    everything: planFrom(json, facts, attached.log, loaded),
    problems: targets.problems,
  };
}

/** Returns a no-op change for every stored instance that is outside the selection. */
export function leftOut({ changes, mode }: Plan, everything: Plan | undefined): Plan["changes"] {
  if (everything === undefined || mode !== "normal") return [];
  const planned = new Set(changes.map(({ address }) => address));
  return everything.changes
    .filter(({ address, before }) => !planned.has(address) && !isNull(before))
    .map(({ movedFrom: _, ...change }) => ({ ...change, decision: nothing, after: change.before }));
}

/** Returns errors for the handlers in the plan that are notified by a deletion outside the selection. */
export function missedRemovals({ changes }: Plan, everything: Plan | undefined): readonly Diagnostic[] {
  const planned = new Set(changes.map(({ address }) => address));
  const removals = everything?.changes.filter(
    ({ address, decision }) => decision.action === "delete" && !planned.has(address),
  );
  return lostNotifications(changes, removals ?? []);
}
