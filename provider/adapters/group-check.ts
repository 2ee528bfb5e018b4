/**
 * @module Refuses removals while a circuit tests a group that its inventory does not have. OpenTofu and Terraform do not
 * report the circuit of an instance, so the groups of all circuits count.
 */
import { removesObject } from "../../src/core/index.ts";
import { checkGroupsExist } from "../../src/host/inventory/check-groups-exist.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { isPlainObject, toPlain } from "../../src/values/plain-data.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { detectDestroy } from "./engine-command.ts";
import type { PlanCheck } from "./plan-check.ts";

export function createGroupCheck(config: Value): PlanCheck {
  const usages = toPlain(getFields(config)?.get("circuit_groups") ?? config);
  const circuits = isPlainObject(usages) ? Object.entries(usages) : [];
  return ({ type, decision, prior, planned: after }) => {
    if (!isNull(after) && !isSkipped(after)) return undefined;
    const removes =
      getFields(prior)?.has("on_remove") && removesObject({ type, decision, before: prior, after }) === "yes";
    if (!removes || decision.keeps || detectDestroy()) return undefined;
    const argument = isNull(after) ? "hosts" : "when";
    return circuits.flatMap(([name, usage]) => checkGroupsExist(name, usage, argument))[0];
  };
}
