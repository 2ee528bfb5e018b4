/** @module Resolves the `watch` argument of a `maintenance` block to the revisions that trigger its actions. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { buildCallChanges, buildHandlerRevisions } from "../calls/notify-triggers.ts";
import {
  type CircuitDeclaration,
  type HandlerDeclaration,
  listStepsAndCalls,
  type MaintenanceDeclaration,
  type StepOrModuleCall,
} from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { mayHaveSkippedMembers } from "../source/syntax-error-ranges.ts";
import { buildStepTriggers } from "./step-instances.ts";
import { buildAt } from "./syntax-builder.ts";

/**
 * Builds the elements of a maintenance action's `triggers`, which refer to the instances on the host `each.key`.
 * Invalid entries of `watch` are reported and omitted.
 */
export function buildWatchedRevisions(
  block: MaintenanceDeclaration,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): readonly Expression[] {
  const build = buildAt(block.watch?.range ?? block.nameRange);
  const host = build.path("each", "key");
  const listed = findWatchedMembers(block, circuit, report);
  const steps = listStepsAndCalls(circuit).filter((step) => listed?.has(step) ?? true);
  const handlers = circuit.handlers.filter((handler) => listed?.has(handler) ?? true);
  return [
    ...steps.flatMap((step) => {
      if (!("call" in step)) return buildStepTriggers(step, { circuit }, build)?.revisions ?? [];
      const { revisions, handlers } = buildCallChanges(host, step, circuit, build);
      return [revisions, handlers];
    }),
    ...buildHandlerRevisions(host, { ...circuit, handlers }, build),
  ];
}

type WatchedMember = StepOrModuleCall | HandlerDeclaration;

/** Returns the members that `watch` lists, or undefined if it is not set. Invalid entries are reported and omitted. */
export function findWatchedMembers(
  { watch }: MaintenanceDeclaration,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): ReadonlySet<WatchedMember> | undefined {
  if (watch?.range.kind === "tuple" && watch.range.items.length === 0) report(emptyWatchError(watch.range));
  return watch && new Set(watch.items.flatMap((item) => findMember(item, circuit, report) ?? []));
}

function findMember(
  item: Expression,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): WatchedMember | undefined {
  const [root = "", name] = getReferencePath(item)!;
  const members = new Map<string, readonly WatchedMember[]>([
    ["step", circuit.steps],
    ["handler", circuit.handlers],
    ["module", circuit.calls],
  ]).get(root);
  if (members === undefined || name === undefined || !isWholeMember(item)) {
    const detail =
      "Each element must refer to a whole step, handler or module of this circuit, such as step.unit, handler.restart or module.nginx.";
    report(errorDiagnostic("invalid-watch", 'Invalid reference in "watch"', detail, { range: item }));
    return undefined;
  }
  const member = members.find((one) => one.name === name);
  if (root === "handler" && circuit.handlers.some((one) => one === member && one.runOn !== undefined)) {
    const detail = `Handler ${quoted(name)} has run_on, so it does not change the host that is taken out of service. Watch the steps that notify it instead.`;
    report(errorDiagnostic("invalid-watch", 'Invalid reference in "watch"', detail, { range: item }));
    return undefined;
  }
  if (member !== undefined || mayHaveSkippedMembers(circuit)) return member;
  const choices = suggestOrListChoices(
    name,
    members.map((one) => one.name),
  );
  const detail = `Circuit "${circuit.name}" has no ${root} with this name. ${choices}`;
  report(errorDiagnostic("invalid-watch", `Unknown ${root} ${quoted(name)}`, detail, { range: item }));
  return undefined;
}

const isWholeMember = (item: Expression): boolean =>
  item.kind === "attributeAccess" && item.object.kind === "variable";

const emptyWatchError = (range: Expression) =>
  errorDiagnostic(
    "invalid-watch",
    'Empty "watch" list',
    "The actions would never run for a change. List at least one step, handler or module, or remove the argument to watch all of them.",
    { range },
  );
