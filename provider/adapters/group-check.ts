/**
 * @module Refuses removals while a circuit tests a group that its inventory does not have. OpenTofu and Terraform do not
 * report the circuit of an instance, so the groups of all circuits count.
 */
import { type Provider, removesObject } from "../../src/core/index.ts";
import { checkGroupsExist } from "../../src/host/inventory/check-groups-exist.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { isPlainObject, type Plain, toPlain } from "../../src/values/plain-data.ts";
import { isNull } from "../../src/values/value.ts";
import { detectApplyPhase, detectDestroy } from "./engine-command.ts";

export function withGroupCheck(provider: Provider): Provider {
  let circuits: readonly (readonly [string, Plain])[] = [];
  // The command `apply` also plans, which a refresh reveals.
  let isApplying = detectApplyPhase() === "yes";
  return {
    ...provider,
    readResource(request) {
      isApplying = false;
      return provider.readResource(request);
    },
    configure(config, ...rest) {
      const usages = toPlain(getFields(config)?.get("circuit_groups") ?? config);
      circuits = isPlainObject(usages) ? Object.entries(usages) : [];
      return provider.configure(config, ...rest);
    },
    async planResource(request) {
      const response = await provider.planResource(request);
      const { decision, planned: after } = response;
      const argument = isNull(after) ? "hosts" : isSkipped(after) ? "when" : undefined;
      const removes =
        getFields(request.prior)?.has("on_remove") &&
        removesObject({ type: request.type, decision, before: request.prior, after }) === "yes";
      if (!argument || !removes || decision.keeps || isApplying || detectDestroy()) return response;
      // One instance is enough to fail the plan.
      const errors = circuits.flatMap(([name, usage]) => checkGroupsExist(name, usage, argument));
      if (errors.length > 0) circuits = [];
      return { ...response, diagnostics: [...errors, ...response.diagnostics] };
    },
  };
}
