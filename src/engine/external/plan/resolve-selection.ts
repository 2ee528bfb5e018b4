/**
 * @module Converts the user's selection to targets for an external engine. Only the engine can enumerate all instances,
 * so it first plans the whole configuration without contacting any host.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { isNull } from "../../../values/value.ts";
import type { Inventory } from "../../evaluate/hosts/inventory.ts";
import { checkMissedNotifications } from "../../plan/unapplied-instances.ts";
import type { Plan } from "../../plan.ts";
import { isSelective, type RunFilterOptions } from "../../select/selection-options.ts";
import type { EngineSession } from "../program/engine-session.ts";
import {
  convertEnginePlan,
  type ExternalRunOptions,
  type RunSettings,
  readPlanJson,
  runEnginePlan,
} from "../run/plan-and-apply.ts";
import { noChangeDecision } from "./change-reasons.ts";
import { loadEngineInventory } from "./engine-inventory.ts";
import { createSubjectResolver } from "./instance-identities.ts";
import type { StaticallyKnownConfiguration } from "./static-configuration.ts";
import { buildTargets, type TargetAddresses } from "./targets.ts";

/** The user's selection, resolved against the instances in the configuration and the state. */
export interface ResolvedSelection {
  /** The targets to pass to the engine, or undefined if the whole configuration is selected. */
  readonly targets?: TargetAddresses;
  /** The plan for the whole configuration. It is only present if the selection is partial. */
  readonly fullPlan?: Plan;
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
export async function resolveSelection(
  { attached, engine, file }: EngineSession,
  { loaded }: StaticallyKnownConfiguration,
  options: RunFilterOptions & RunSettings & Pick<ExternalRunOptions, "mode">,
  lock: "locked" | "unlocked" = "locked",
): Promise<ResolvedSelection> {
  if (!isSelective(options)) return { problems: [] };
  const mode: Plan["mode"] = options.mode === "destroy" ? "destroy" : "normal";
  const planOptions = { mode, refresh: false, replace: [], targets: undefined };
  const path = file("everything");
  const streamed = await attached.withoutHosts(() =>
    runEnginePlan(engine, path, planOptions, options, () => undefined, lock),
  );
  if (streamed.status !== 0) return { problems: streamed.diagnostics };
  const { json, problems } = await readPlanJson(engine, path, mode);
  if (problems !== undefined) return { problems };
  const subjects = createSubjectResolver(options.configuration);
  const inventory = await loadEngineInventory(engine, loaded, options);
  const targets = buildTargets(options, json, {
    configured: loaded,
    inventory,
    subjects,
    mode: options.mode,
  });
  const facts = { mode, refresh: false, isPartial: false, diagnostics: [] };
  return {
    targets,
    inventory,
    fullPlan: convertEnginePlan(json, facts, attached.log, loaded),
    problems: targets.problems,
  };
}

/**
 * Returns a no-op change for each instance in the state that options such as `-limit` or `-step` exclude from the run.
 */
export function listUnselectedInstances(
  { changes, mode }: Plan,
  fullPlan: Plan | undefined,
): Plan["changes"] {
  if (fullPlan === undefined || mode !== "normal") return [];
  const planned = new Set(changes.map(({ address }) => address));
  return fullPlan.changes
    .filter(({ address, before }) => !planned.has(address) && !isNull(before))
    .map(({ movedFrom: _, ...change }) => ({ ...change, decision: noChangeDecision, after: change.before }));
}

/**
 * Returns an error for each planned handler that is notified by a deletion which options such as `-step` exclude from
 * the run.
 */
export function checkUnselectedRemovals(
  { changes }: Plan,
  fullPlan: Plan | undefined,
): readonly Diagnostic[] {
  const planned = new Set(changes.map(({ address }) => address));
  const removals = fullPlan?.changes.filter(
    ({ address, decision }) => decision.action === "delete" && !planned.has(address),
  );
  return checkMissedNotifications(changes, removals ?? []);
}
