/**
 * @module Reads a `handler` block.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { trustSettings } from "../../host/login/index.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { checkBoolean } from "../check/literal-values.ts";
import { declareAllowances } from "./allow-findings.ts";
import { readBody } from "./body-reader.ts";
import type { HandlerDeclaration, KindRegistry } from "./declaration.ts";
import { declareDelegation, delegationArguments } from "./delegation.ts";
import { checkBlockTypes, declareHandlerChecks, isCheckBlock } from "./handler-checks.ts";
import { readNameLabel } from "./labels.ts";
import { declareKind, findKindSettingAdvice } from "./resource-type-block.ts";
import { declareSsh } from "./ssh.ts";
import { readDescription } from "./step.ts";

export const handlerArguments = [
  "description",
  "when",
  ...delegationArguments,
  "expose",
  "restore_on_failure",
  "ssh",
  "allow_findings",
  ...trustSettings,
];
export const handlerBlocks = ["ssh", ...checkBlockTypes];

/** Reads a `handler` block. Returns undefined if the block has no valid name. */
export function declareHandler(
  block: Block,
  kinds: KindRegistry,
  report: DiagnosticCallback,
): HandlerDeclaration | undefined {
  const name = readNameLabel(block, "handler", report);
  if (name === undefined) return undefined;
  const { attributes, blocks } = readBody(
    block.body,
    {
      where: "a handler",
      attributes: handlerArguments,
      nullable: handlerArguments,
      blocks: handlerBlocks,
      otherBlocks: true,
      advice: (name) => getArgumentAdvice(name) ?? findKindSettingAdvice(block, name, kinds),
    },
    report,
  );
  const when = attributes.get("when")?.expression;
  checkBoolean("when", when, report);
  const logins = blocks.filter((item) => item.type === "ssh");
  for (const item of blocks) if (stepOnlyBlocks.includes(item.type)) reportStepOnlyBlock(item, report);
  const others = blocks.filter(
    (item) => item.type !== "ssh" && !isCheckBlock(item) && !stepOnlyBlocks.includes(item.type),
  );
  const action = declareKind(block, "handler", others, kinds, report, [
    ...handlerArguments,
    ...handlerBlocks,
  ]);
  const timeout = findAttribute(action.settings?.body, "rollback_timeout")?.expression;
  const optsOut =
    attributes.has("restore_on_failure") || (timeout !== undefined && printExpression(timeout) === "0");
  const canRestore =
    !optsOut &&
    action.kind !== undefined &&
    ["restore_name", "rollback_timeout"].every((one) => one in action.kind!.schema.attributes);
  return {
    name: name.value,
    nameRange: name,
    block,
    ...action,
    description: readDescription(attributes.get("description"), report),
    allowances: declareAllowances(attributes.get("allow_findings"), report),
    ssh: declareSsh(attributes, logins, "a handler", report),
    ...declareDelegation(attributes, report),
    when,
    isExposed: readFlag("expose", attributes, report) !== undefined,
    restoreOnFailure: readFlag("restore_on_failure", attributes, report),
    restoresByDefault: canRestore && (action.kind!.name === "service" ? "files" : "network"),
    checks: declareHandlerChecks(blocks, report),
  };
}

/** The flags of a handler, each with the reason why it must be a literal and why it excludes `run_on`. */
const flags = {
  expose: {
    determines: "the interface of the module",
    conflict: "An exposed handler runs on the host of the step that notifies it.",
  },
  restore_on_failure: {
    determines: "which steps save their files",
    conflict: "A handler can restore files only on the host of the steps that notify it.",
  },
};

/** Returns the value of a flag if it is `true`. */
function readFlag(
  name: keyof typeof flags,
  attributes: ReadonlyMap<string, Attribute>,
  report: DiagnosticCallback,
): Expression | undefined {
  const range = attributes.get(name)?.expression;
  if (range === undefined) return undefined;
  if (range.kind !== "keyword") {
    const detail = `This argument determines ${flags[name].determines}, so it cannot be an expression. Use true or false.`;
    report(errorDiagnostic("literal-required", `"${name}" must be a literal value`, detail, { range }));
    return undefined;
  }
  if (range.value !== true) return undefined;
  if (!attributes.has("run_on")) return range;
  const detail = `${flags[name].conflict} Remove one of the two arguments.`;
  report(
    errorDiagnostic("conflicting-settings", `Conflicting settings "${name}" and "run_on"`, detail, { range }),
  );
  return undefined;
}

const stepOnlyBlocks: readonly string[] = ["drift", "retries", "lifecycle"];

const reportStepOnlyBlock = ({ type, typeRange }: Block, report: DiagnosticCallback): void =>
  report(
    errorDiagnostic(
      "misplaced-setting",
      `Misplaced setting "${type}"`,
      "This block is supported only in steps, not in handlers. Remove it.",
      {
        range: typeRange,
      },
    ),
  );

function getArgumentAdvice(name: string): string | undefined {
  switch (name) {
    case "for_each":
      return "A handler has one instance per host. To run it on several other hosts, list them in run_on.";
    case "notify":
      return "Only steps can notify handlers. To run a step after a handler, add depends_on = [handler.NAME] to the step.";
    case "run_once":
      return "A handler runs on each host where a notifying step made a change. To run it once, select a host with run_on.";
    case "ignore_errors":
    case "on_remove":
      return "This argument is available only in steps.";
    case "depends_on":
      return "A handler runs after all steps and earlier handlers of its circuit. To run the handler before a particular step, add the handler to that step's depends_on.";
    case "tags":
      return "A handler runs whenever a selected step notifies it. Set the tags on the notifying steps instead.";
    default:
      return undefined;
  }
}
