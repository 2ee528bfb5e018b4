/** @module Formats the drift, changes, summary and outputs of a plan as lines of OpenTofu's machine-readable UI. */
import type { OutputChange, Plan, PlannedChange } from "../../engine/index.ts";
import { getUiReason, plainJson, reasonData, uiActionNames } from "../../engine/json/index.ts";
import type { UrnResolver } from "../../values/urn.ts";
import type { Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { getResourceFields, type JsonLineFormatter } from "./ui-line.ts";

export function formatPlanLines(plan: Plan, line: JsonLineFormatter, urnOf: UrnResolver): string {
  return [
    ...plan.changes.flatMap((one) => formatDriftLine(one, line, urnOf)),
    ...plan.changes.flatMap((one) => formatChangeLine(one, line, urnOf)),
    formatSummaryLine(plan, line),
    ...(plan.outputs.length === 0
      ? []
      : [
          line("info", `Outputs: ${plan.outputs.length}`, "outputs", {
            outputs: formatOutputChanges(plan.outputs),
          }),
        ]),
  ].join("");
}

function formatDriftLine(one: PlannedChange, line: JsonLineFormatter, urnOf: UrnResolver): readonly string[] {
  const gone = one.decision.reasons.some(({ kind }) => kind === "gone");
  if (one.decision.drift.length === 0 && !gone) return [];
  const action = gone ? "delete" : "update";
  const change = { resource: getResourceFields(one, urnOf), action, conn3x: reasonData(one) };
  const message = `${one.address}: Drift detected (${action})`;
  return [line("info", message, "resource_drift", { change: plainJson(change) })];
}

function formatChangeLine(
  one: PlannedChange,
  line: JsonLineFormatter,
  urnOf: UrnResolver,
): readonly string[] {
  const action = getActionName(one);
  if (action === undefined) return [];
  const { movedFrom, importing } = one;
  const reason = getUiReason(one);
  const change = {
    resource: getResourceFields(one, urnOf),
    ...(movedFrom === undefined
      ? {}
      : { previous_resource: getResourceFields({ ...one, address: movedFrom }, urnOf) }),
    action,
    ...(reason === undefined ? {} : { reason }),
    ...(importing === undefined ? {} : { importing: { id: importing } }),
    conn3x: reasonData(one),
  };
  return [line("info", `${one.address}: Plan to ${action}`, "planned_change", { change: plainJson(change) })];
}

/** Returns the action name for a planned change, or undefined if the instance is not changed, imported or moved. */
function getActionName({ decision, movedFrom, importing }: PlannedChange): string | undefined {
  if (decision.action !== "none") return uiActionNames[decision.action];
  if (importing !== undefined) return "import";
  return movedFrom === undefined ? undefined : "move";
}

function formatSummaryLine(plan: Plan, line: JsonLineFormatter): string {
  const counts = countChanges(plan);
  const imports = counts.import === 0 ? "" : `${counts.import} to import, `;
  const text = `Plan: ${imports}${counts.add} to add, ${counts.change} to change, ${counts.remove} to destroy.`;
  const { skipped, failed } = plan.coverage ?? {};
  const conn3x = { ...(skipped && { skipped_hosts: skipped }), ...(failed && { failed_hosts: failed }) };
  return line("info", text, "change_summary", {
    changes: plainJson({ ...counts, operation: "plan", ...((skipped ?? failed) && { conn3x }) }),
  });
}

function countChanges({ changes }: Plan) {
  const count = (...actions: readonly string[]): number =>
    changes.filter(({ decision }) => actions.includes(decision.action)).length;
  const kept = changes.filter(
    ({ decision }) => decision.action === "delete" && decision.keeps !== undefined,
  ).length;
  return {
    add: count("create", "replace"),
    change: count("update"),
    import: changes.filter(({ importing }) => importing !== undefined).length,
    remove: count("delete", "replace") - kept,
    forget: kept,
  };
}

const formatOutputChanges = (outputs: readonly OutputChange[]): string =>
  plainJson(
    Object.fromEntries(
      outputs.map(({ name, before, after, sensitive }) => [
        name,
        { sensitive, action: getOutputAction(before, after) },
      ]),
    ),
  );

function getOutputAction(before: Value | undefined, after: Value | undefined): string {
  if (before === undefined) return "create";
  if (after === undefined) return "delete";
  return before === after || valuesEqual(before, after) ? "noop" : "update";
}
