/** @module Reads a `procedure` block, which has the members of a circuit and also `on_error` and `finally` steps. */

import { type DiagnosticCallback, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type Attribute, type Block, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import type { Configuration } from "../model.ts";
import { getItemName } from "../overrides/merge-block.ts";
import type { ProcedureSummary } from "../procedure-model.ts";
import { declareCircuit } from "./circuit.ts";
import type { CircuitDeclaration, KindRegistry, StepDeclaration } from "./declaration.ts";
import { readNameLabel, removeDuplicateNames } from "./labels.ts";
import { readLiteralString } from "./literal-arguments.ts";
import { declareStep } from "./step.ts";

/** Reads the name and description of a procedure, but not its members. Returns undefined if the name is invalid. */
export function summarizeProcedure(block: Block, report: DiagnosticCallback): ProcedureSummary | undefined {
  const label = readNameLabel(block, "procedure", report);
  const description = readLiteralString(findAttribute(block.body, "description"), report);
  return label && { name: label.value, nameRange: label, description, block };
}

/** Returns the procedures that can be run. Reports duplicate names, and procedures in a child module. */
export function listProcedures(
  declared: readonly ProcedureSummary[],
  isModule: boolean,
  report: DiagnosticCallback,
): readonly ProcedureSummary[] {
  if (!isModule) return removeDuplicateNames(declared, "procedure", report);
  const detail =
    "Only the procedures of the root module can be run. Write the steps as a circuit without hosts, and call the module from a procedure in the root module.";
  for (const { block } of declared)
    report(
      warningDiagnostic("procedure-in-module", "A procedure in a module has no effect", detail, {
        range: block.header,
      }),
    );
  return [];
}

export const cleanupPhases = ["on_error", "finally"] as const;

/** The members of a circuit that a procedure does not support, each with the reason. */
export const unsupportedMembers: ReadonlyMap<string, string> = new Map([
  ["depends_on", "A procedure runs on its own, without the circuits and resources of the configuration."],
  ["moved", "A procedure has no state, so there is nothing to rename."],
  ["on_host_removed", "A procedure has no state, so it never removes a host."],
]);

/** Reads a procedure as a circuit whose last steps are the `on_error` and `finally` steps. */
export function declareProcedure(
  block: Block,
  kinds: KindRegistry,
  modules: ReadonlyMap<string, Configuration>,
  report: DiagnosticCallback,
): CircuitDeclaration | undefined {
  const { items } = block.body;
  const isOwnItem = (item: Attribute | Block): boolean =>
    item.kind === "block" ? cleanupPhases.some((phase) => phase === item.type) : item.name === "description";
  for (const item of items) reportIfUnsupported(item, report);
  const shared = items.filter((item) => !isOwnItem(item) && !unsupportedMembers.has(getItemName(item)));
  const hasHosts = block.body.gaps !== undefined || items.some((item) => getItemName(item) === "hosts");
  if (!hasHosts) {
    const detail = 'A procedure needs its own hosts, such as hosts = { web1 = "192.0.2.5" }.';
    report(errorDiagnostic("procedure-without-hosts", "Missing hosts", detail, { range: block.header }));
    return undefined;
  }
  const circuit = declareCircuit(
    { ...block, body: { ...block.body, items: shared } },
    kinds,
    modules,
    report,
  );
  if (circuit === undefined) return undefined;
  for (const { restoreOnFailure: range } of circuit.handlers) {
    const summary = 'Unsupported "restore_on_failure" in a procedure';
    const detail =
      "A procedure has no state, so it cannot track restored files. Undo its changes in an on_error step instead.";
    if (range) report(errorDiagnostic("unsupported-in-procedure", summary, detail, { range }));
  }
  const cleanup = cleanupPhases.flatMap((phase) =>
    items.flatMap((item): readonly StepDeclaration[] => {
      const step = item.kind === "block" && item.type === phase && declareStep(item, kinds, report);
      return step ? [{ ...withoutNotifications(step, report), procedure: { phase } }] : [];
    }),
  );
  return { ...circuit, steps: removeDuplicateNames([...circuit.steps, ...cleanup], "step", report) };
}

function reportIfUnsupported(item: Attribute | Block, report: DiagnosticCallback): void {
  const name = getItemName(item);
  const reason = unsupportedMembers.get(name);
  if (reason === undefined) return;
  const range = item.kind === "block" ? item.typeRange : item.nameRange;
  report(
    errorDiagnostic(
      "unsupported-in-procedure",
      `Unsupported "${name}" in a procedure`,
      `${reason} Remove it.`,
      {
        range,
      },
    ),
  );
}

function withoutNotifications(step: StepDeclaration, report: DiagnosticCallback): StepDeclaration {
  const { type } = step.block;
  for (const { range } of step.notify) {
    const detail = `The ${type} steps run after the handlers. Perform the handler's action in another ${type} step instead.`;
    report(errorDiagnostic("unsupported-in-procedure", `Unsupported "notify" in ${type}`, detail, { range }));
  }
  return { ...step, notify: [] };
}
