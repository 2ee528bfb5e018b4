/** @module Formats the summary and outputs of an apply as lines of OpenTofu's machine-readable UI. */
import { type ApplyOutcome, isComplete, listFrozenHosts, type Plan } from "../../engine/index.ts";
import { exactJson, objectJson, plainJson } from "../../engine/json/index.ts";
import { typeToJson } from "../../values/json/json.ts";
import { isMarked, type Value } from "../../values/value.ts";
import type { JsonLineFormatter } from "./ui-line.ts";

export function formatOutcomeLines(plan: Plan, outcome: ApplyOutcome, line: JsonLineFormatter): string {
  const operation = plan.mode === "destroy" ? "destroy" : "apply";
  const summary = formatSummaryLine(operation, plan, outcome, line);
  if (operation === "destroy" || !isComplete(outcome)) return summary;
  const { outputs } = outcome;
  return `${summary}${line("info", `Outputs: ${outputs.size}`, "outputs", { outputs: formatOutputs(outputs) })}`;
}

function formatSummaryLine(
  operation: "apply" | "destroy",
  plan: Plan,
  outcome: ApplyOutcome,
  line: JsonLineFormatter,
): string {
  const { created, updated, replaced, deleted, kept = 0, imported = 0, failed, notDone } = outcome;
  const counts = {
    add: created + replaced,
    change: updated,
    import: imported,
    remove: deleted + replaced,
    forget: kept,
  };
  const title = `${operation === "destroy" ? "Destroy" : "Apply"} ${isComplete(outcome) && !plan.coverage?.failed ? "complete!" : "incomplete:"}`;
  const imports = imported === 0 ? "" : `${imported} imported, `;
  const text = `${title} Resources: ${imports}${counts.add} added, ${counts.change} changed, ${counts.remove} destroyed.`;
  const frozen = listFrozenHosts(outcome.diagnostics);
  const conn3x = {
    created,
    updated,
    replaced,
    deleted,
    kept,
    failed: failed.map(({ address }) => address),
    not_done: notDone,
    ...(plan.procedure !== undefined && { procedure: plan.procedure }),
    ...(outcome.inMaintenance && { in_maintenance: outcome.inMaintenance.hosts }),
    ...(plan.coverage?.skipped && { skipped_hosts: plan.coverage.skipped }),
    ...(plan.coverage?.failed && { failed_hosts: plan.coverage.failed }),
    ...(frozen.length > 0 && { frozen_hosts: frozen }),
  };
  return line("info", text, "change_summary", { changes: plainJson({ ...counts, operation, conn3x }) });
}

/** Formats the outputs as a JSON object. As in OpenTofu, the values of sensitive outputs are omitted. */
function formatOutputs(outputs: ReadonlyMap<string, Value>): string {
  const members = [...outputs].map(([name, value]) => {
    const sensitive = isMarked(value, "sensitive");
    const type = plainJson(typeToJson(value.type));
    const shown = { sensitive: String(sensitive), type, value: sensitive ? undefined : exactJson(value) };
    return [name, objectJson(shown)] as const;
  });
  return objectJson(Object.fromEntries(members));
}
