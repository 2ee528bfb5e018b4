/**
 * @module Reads a `handler` block.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { declareAllowances } from "./allow-findings.ts";
import { readBody } from "./body-reader.ts";
import type { HandlerDeclaration, KindRegistry } from "./declaration.ts";
import { readNameLabel } from "./labels.ts";
import { declareKind } from "./resource-type-block.ts";
import { declareSsh } from "./ssh.ts";
import { declareVerification, isVerifyBlock } from "./verify.ts";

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
      attributes: ["ssh", "allow_findings"],
      nullable: ["ssh", "allow_findings"],
      blocks: ["ssh", "verify"],
      otherBlocks: true,
      advice: getArgumentAdvice,
    },
    report,
  );
  const logins = blocks.filter((item) => item.type === "ssh");
  for (const item of blocks) if (stepOnlyBlocks.includes(item.type)) reportStepOnlyBlock(item, report);
  const others = blocks.filter(
    (item) => item.type !== "ssh" && !isVerifyBlock(item) && !stepOnlyBlocks.includes(item.type),
  );
  return {
    name: name.value,
    nameRange: name,
    block,
    ...declareKind(block, "handler", others, kinds, report),
    allowances: declareAllowances(attributes.get("allow_findings"), report),
    ssh: declareSsh(attributes.get("ssh"), logins, "a handler", report),
    runOn: undefined,
    verify: declareVerification(blocks, report),
  };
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
      return "A handler has one instance per host.";
    case "notify":
      return "Only steps can notify handlers. To run a step after a handler, add depends_on = [handler.NAME] to the step.";
    case "when":
      return "A handler runs only on hosts where a step notifies it. Set the condition on the notifying steps instead.";
    case "run_once":
    case "run_on":
      return "A handler runs on each host where a notifying step made a change.";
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
