/** @module Renders the next step for a failure that the order of steps and handlers would repeat in every apply. */

import { splitResourceName } from "../../compiler/index.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { sanitizeText, wrapToString } from "../../diagnostics/terminal-text.ts";
import { type ApplyOutcome, type Plan, type PlannedChange, parseStepPath } from "../../engine/index.ts";
import { quote } from "../../host/shell/script.ts";
import { formatMemberPath, stepPath } from "../../values/step-name.ts";
import { collectHosts } from "./unrefreshed-hosts.ts";

/**
 * Suggests the command that applies the steps which may repair a failed step, or else adding `depends_on` to it. Each
 * suggestion is printed only once, even if the step failed on several hosts.
 */
export function renderPendingHandlerAdvice(
  plan: Plan,
  { pendingHandlers = [] }: ApplyOutcome,
  width: number,
): string {
  if (pendingHandlers.length === 0) return "";
  const changes = new Map(plan.changes.map((change) => [change.address, change]));
  const get = (address: string): PlannedChange => changes.get(address)!;
  const advice = [...Map.groupBy(pendingHandlers, ({ step }) => stepPath(get(step))).values()].flatMap(
    (all) => {
      const repairs = all.flatMap(({ repairs = [] }) => repairs.map(get));
      return repairs.length > 0
        ? suggestRepair(plan, get(all[0]!.step), repairs, width)
        : all.map(({ step, handler }) => wrapToString(suggestDependency(get(step), get(handler)), width));
    },
  );
  return `\n${[...new Set(advice)].join("\n")}\n`;
}

const formatName = ({ member }: PlannedChange): string => `"${sanitizeText(formatMemberPath(member!))}"`;

function suggestRepair(
  plan: Plan,
  failed: PlannedChange,
  repairs: readonly PlannedChange[],
  width: number,
): string {
  const hosts = collectHosts(repairs);
  // `-step` takes the name of a circuit without its module path.
  const circuit = failed.circuit!.split(".").at(-1);
  const steps = new Set(repairs.map(({ member }) => `${circuit}/${member}`));
  // Another host may not have reached the failed step, and would then lack the steps before it.
  const isEveryHost = !plan.isPartial && hosts.size === collectHosts(plan.changes).size;
  const options = [
    ...(circuit === failed.circuit ? [] : [`-circuit=${quote(failed.circuit!)}`]),
    ...[...steps].map((step) => `-step=${quote(step)}`),
    ...(isEveryHost ? [] : [`-limit=${quote([...hosts].join(","))}`]),
  ];
  const names = formatNameList([...new Set(repairs.map(formatName))]);
  // An external engine would include the failed step, because it precedes the selected ones.
  const text = `Step ${formatName(failed)} failed before ${names}, which may repair it. Run this command with the same variables and without -engine, and then repeat the full apply:`;
  // The command is not wrapped, so that it can be copied.
  return `${wrapToString(text, width)}\n  conn3x apply ${sanitizeText(options.join(" "))}`;
}

function suggestDependency(step: PlannedChange, handler: PlannedChange): string {
  const [path, handlerPath] = [parseStepPath(step.member!), parseStepPath(handler.member!)];
  const { name } = handlerPath.at(-1)!;
  // A step in a module cannot refer to a handler of the calling circuit, so `depends_on` belongs on the module block.
  const where =
    path.length > handlerPath.length ? `module "${path[handlerPath.length - 1]!.name}"` : "the step";
  // The copy of a module's handler is named like a resource, with the module in place of the circuit.
  const copy = splitResourceName(name);
  const own = copy?.member ?? name;
  const reference = `${copy ? `module.${copy.circuit}.` : ""}handler.${own}`;
  return `Step ${formatName(step)} failed before handler "${own}" had run. If the step needs the handler, add depends_on = [${reference}] to ${where}.`;
}
