/**
 * @module Converts filters such as `-limit` and `-step` to `-target` addresses for OpenTofu or Terraform. To list the
 * available instances, it first runs a plan of the whole configuration without connecting to any host.
 */
import { runsOnce } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { noChangeDecision } from "../../../revision/decide-instance-action.ts";
import { isNull } from "../../../values/value.ts";
import type { Inventory } from "../../evaluate/hosts/inventory.ts";
import { checkMissedNotifications } from "../../plan/unapplied-instances.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { isSelective, type RunFilterOptions } from "../../select/selection-options.ts";
import { isStepName, resolveReplacements } from "../../select/step-reference.ts";
import type { EngineSession } from "../program/engine-session.ts";
import {
  convertEnginePlan,
  type ExternalRunOptions,
  readPlanJson,
  runEnginePlan,
  type SharedEngineCommandSettings,
} from "../run/run-engine.ts";
import { createSubjectResolver } from "./instance-identities.ts";
import { loadEngineInventory } from "./resolve-host-groups.ts";
import type { StaticallyKnownConfiguration } from "./static-configuration.ts";
import { buildTargets, type TargetAddresses } from "./targets.ts";

/**
 * The result of matching filters such as `-limit` and `-step` against the instances in the configuration and the state.
 */
export interface ResolvedTargetSelection {
  /** The `-target` addresses to pass to OpenTofu or Terraform, or undefined if the run is not filtered. */
  readonly targets?: TargetAddresses;
  /** The preliminary plan for the whole configuration. It is present only if a filter such as `-limit` is used. */
  readonly fullPlan?: Plan;
  /** The hosts and groups that `-limit` and `-exclude` were matched against. */
  readonly inventory?: Inventory;
  /** The addresses for `-replace`, with step names resolved. It is absent if no preliminary plan was needed. */
  readonly replace?: readonly string[];
  readonly problems: readonly Diagnostic[];
}

/**
 * Converts filters such as `-limit` and `-step` to `-target` addresses. If any filter is set, or if `-replace` has a step
 * name, this runs a preliminary plan without a refresh to list the instances.
 *
 * @param getKnown is called only if there is a preliminary plan, so that other runs can start the engine first
 * @param lock whether to lock the state during the preliminary plan
 */
export async function resolveSelection(
  { attached, engine, file }: EngineSession,
  getKnown: () => StaticallyKnownConfiguration,
  options: RunFilterOptions &
    SharedEngineCommandSettings &
    Pick<ExternalRunOptions, "mode"> & { readonly replace?: readonly string[] },
  lock: "locked" | "unlocked" = "locked",
): Promise<ResolvedTargetSelection> {
  const { replace = [] } = options;
  if (!isSelective(options) && !replace.some(isStepName)) return { problems: [] };
  const mode: Plan["mode"] = options.mode === "destroy" ? "destroy" : "normal";
  const planOptions = { mode, refresh: false, replace: [], targets: undefined };
  const path = file("everything");
  const streamed = await attached.withoutHosts(() =>
    runEnginePlan(engine, path, planOptions, options, () => undefined, lock),
  );
  if (streamed.status !== 0) return { problems: streamed.diagnostics };
  const { json, problems } = await readPlanJson(engine, path, mode);
  if (problems !== undefined) return { problems };
  const { loaded } = getKnown();
  const facts = { mode, refresh: false, isPartial: false, diagnostics: [] };
  const fullPlan = convertEnginePlan(json, facts, attached.log, loaded);
  const replaceable = fullPlan.changes.filter(isReplaceable);
  if (!isSelective(options)) {
    const { addresses, problems } = resolveReplacements(replace, replaceable, () => true);
    return { replace: addresses, problems };
  }
  const subjects = createSubjectResolver(options.configuration);
  const inventory = await loadEngineInventory(engine, loaded, options);
  const targets = buildTargets(options, json, {
    configured: loaded,
    inventory,
    subjects,
    mode: options.mode,
  });
  const replaced = resolveReplacements(replace, replaceable, ({ address }) => targets.includes(address));
  return {
    targets,
    inventory,
    fullPlan,
    replace: replaced.addresses,
    problems: targets.problems.length > 0 ? targets.problems : replaced.problems,
  };
}

/** Checks whether `-replace` may name an instance: one that is in the state, or a new command. */
export const isReplaceable = ({ type, before }: PlannedChange): boolean => !isNull(before) || runsOnce(type);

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
 * Returns an error for each handler in the plan that would miss a notification, because a filter such as `-step`
 * excludes the deletion that notifies it.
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
