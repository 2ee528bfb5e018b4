/**
 * @module Refuses a plan that would change more hosts of a `rollout` than its first batch has, because OpenTofu and
 * Terraform change all hosts at once. The `login` of an instance names its circuit and its host.
 */
import { isDelegated } from "../../src/core/index.ts";
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { isModuleLogin, parseLoginName } from "../../src/host/login/index.ts";
import { parseHostCount } from "../../src/host/rollout/host-batches.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { detectDestroy } from "./engine-command.ts";
import type { PlanCheck } from "./plan-check.ts";

/** The instances of one circuit that have been planned so far. */
interface PlannedCircuit {
  readonly configured: Set<string>;
  readonly changing: Set<string>;
  readonly stored: Set<string>;
  /** The changing hosts that are both stored and configured. A new host is not in service, and a removal is like a destroy. */
  readonly counted: Set<string>;
}

export function createRolloutCheck(config: Value): PlanCheck {
  if (getFields(config)?.get("ignore_rollouts")?.data === true || detectDestroy()) return () => undefined;
  const circuits = new Map<string, PlannedCircuit>();
  return ({ ssh, object, prior, planned, changesHost }) => {
    const { circuit: name, host, member } = parseLoginName(ssh);
    if (host === undefined) return;
    const size = findBatchSize(config, name);
    if (size === undefined) return;
    // A delegated step without an entry of its own has the login of its target.
    if (isDelegated(object) && member === undefined) return;
    const circuit = circuits.getOrInsertComputed(name, () => ({
      configured: new Set(),
      changing: new Set(),
      stored: new Set(),
      counted: new Set(),
    }));
    if (!isNull(prior)) circuit.stored.add(host);
    if (!isNull(planned)) circuit.configured.add(host);
    if (changesHost) circuit.changing.add(host);
    const isInService = circuit.stored.has(host) && circuit.configured.has(host);
    if (isInService && circuit.changing.has(host)) circuit.counted.add(host);
    if (circuit.counted.size <= size) return;
    return errorDiagnostic(
      "rollout-requires-conn3x",
      "Plan would ignore a rollout",
      `Circuit "${name.split(" ").at(-1)}" starts its rollout with ${size === 1 ? "1 host" : `${size} hosts`}, but OpenTofu and Terraform would change more hosts at once, including ${[...circuit.counted].sort().join(", ")}. To change one batch at a time, run "conn3x apply -engine=tofu" or "conn3x apply -engine=terraform". To accept that all hosts change at once, set ignore_rollouts = true in the provider "conn3x" block.`,
    );
  };
}

/** Returns the size of a circuit's first batch, or undefined if it has only one batch. A size that is not known counts as 1. */
function findBatchSize(config: Value, circuit: string): number | undefined {
  if (isModuleLogin(circuit)) return 1;
  const rollouts = getFields(config)?.get("circuit_rollouts");
  const rollout = rollouts && getFields(rollouts)?.get(circuit);
  const read = (name: string) => getFields(rollout!)?.get(name)?.data;
  if (rollout === undefined || read("batch") === "100%") return undefined;
  return parseHostCount(String(read("batch")), Number(read("hosts")) || 0, 1) ?? 1;
}
