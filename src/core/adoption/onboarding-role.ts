/** @module Classifies steps by their part in a run with `-adopt` (rule C18). */
import { isLiveRead } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../values/nested-values.ts";
import { getRecordedResults, listRunConditions } from "../../values/schema/attribute-flags.ts";
import type { Value } from "../../values/value.ts";
import { leavesHostUnchanged, provesConfiguration } from "../guards/kind-safeguards.ts";

/**
 * - `read`: the step never changes its host.
 * - `once`: the step runs once, and the host cannot show whether it has run.
 * - `guarded`: the step is a command whose `creates` or `unless` shows whether it has run.
 * - `evidence`: the step's object is so specific that a host which has it must have been configured.
 * - `object`: the step manages any other object. A bare host may have it too, such as a package or a directory.
 */
type OnboardingRole = "read" | "once" | "guarded" | "evidence" | "object";

/** Checks whether the steps of a resource type run once, so that `-adopt` can record them without running them. */
export function runsOnce(type: string): boolean {
  const kind = kinds.get(type);
  return kind?.role === "step" && Object.keys(getRecordedResults(kind.schema)).length > 0;
}

/** Checks whether an object has a run condition, such as `creates`. */
export function hasRunCondition(type: string, object: Value): boolean {
  const names = runsOnce(type) ? listRunConditions(kinds.get(type)!.schema) : [];
  return names.some((name) => (getFields(object)?.get(name)?.data ?? null) !== null);
}

/** Returns the role of a step, given its planned object. */
export function getOnboardingRole(type: string, planned: Value): OnboardingRole {
  const kind = kinds.get(type);
  if (kind?.role !== "step") return "object";
  if (leavesHostUnchanged(type) || isLiveRead(kinds.get(type))) return "read";
  const fields = getFields(planned) ?? new Map<string, Value>();
  const read = (name: string) => fields.get(name)?.data ?? null;
  const showsCompletion = (name: string) =>
    kind.schema.attributes[name]!.runCondition === "done" && read(name) !== null;
  if (runsOnce(type)) return listRunConditions(kind.schema).some(showsCompletion) ? "guarded" : "once";
  // An object with ignored settings is up to date even if it only has the content that a package has installed.
  const isCompared = parseDriftPolicy(fields).ignore.size === 0;
  return isCompared && provesConfiguration(type, read) ? "evidence" : "object";
}
