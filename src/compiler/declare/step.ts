/**
 * @module Reads a `step` block.
 */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { trustSettings } from "../../host/login/index.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { isLiveRead } from "../../resources/framework/kind.ts";
import { checkAttempts, checkBoolean, checkDuration } from "../check/literal-values.ts";
import { resourceName } from "../generated-names.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { RetrySettings } from "../model.ts";
import { declareAllowances } from "./allow-findings.ts";
import { taskKeywordAdvice } from "./ansible-keywords.ts";
import { type BlockBodySchema, readBody, readSingleBlock } from "./body-reader.ts";
import { checkLifecycle } from "./conditions.ts";
import type { HandlerNotification, KindRegistry, StepDeclaration } from "./declaration.ts";
import { declareDelegation, delegationArguments } from "./delegation.ts";
import { restoreAdvice } from "./handler-checks.ts";
import { readNameLabel } from "./labels.ts";
import { readReferenceList } from "./reference-list.ts";
import { declareKind, findKindSettingAdvice } from "./resource-type-block.ts";
import { declareSsh } from "./ssh.ts";
import { declareTags } from "./tags.ts";

export const stepArguments = [
  "description",
  "for_each",
  "when",
  "sequential",
  "run_once",
  ...delegationArguments,
  "notify",
  "on_remove",
  "ignore_errors",
  "depends_on",
  "tags",
  "allow_findings",
  "ssh",
  ...trustSettings,
];
export const retrySettings = ["attempts", "interval"];
export const stepBlocks = ["ssh", "drift", "retries", "lifecycle"];

/** Reads a `step` block. Returns undefined if the block has no valid name. */
export function declareStep(
  block: Block,
  kinds: KindRegistry,
  report: DiagnosticCallback,
): StepDeclaration | undefined {
  const name = readNameLabel(block, "step", report);
  if (name === undefined) return undefined;
  const { attributes, blocks } = readBody(block.body, createStepRules(block, kinds), report);
  const ofType = (type: string) => blocks.filter((candidate) => candidate.type === type);
  const [forEach, notify, dependsOn] = ["for_each", "notify", "depends_on"].map((key) => attributes.get(key));
  const [lifecycle, drift, retries] = ["lifecycle", "drift", "retries"].map((type) =>
    readSingleBlock(ofType(type), "a step", report),
  );
  if (lifecycle !== undefined) checkLifecycle(lifecycle, "hosts", report);
  const sequential = attributes.get("sequential");
  const ignoreErrors = attributes.get("ignore_errors")?.expression;
  checkBoolean("ignore_errors", ignoreErrors, report);
  const action = declareKind(
    block,
    "step",
    blocks.filter((candidate) => !stepBlocks.includes(candidate.type)),
    kinds,
    report,
    [...stepArguments, ...stepBlocks],
  );
  if (notify !== undefined && isLiveRead(action.kind)) report(notifyingReadError(notify));
  const delegation = declareDelegation(attributes, report);
  return {
    name: name.value,
    nameRange: name,
    block,
    ...action,
    description: readDescription(attributes.get("description"), report),
    allowances: declareAllowances(attributes.get("allow_findings"), report),
    ssh: declareSsh(attributes, ofType("ssh"), "a step", report),
    forEach: forEach?.expression ?? delegation.targets,
    when: attributes.get("when"),
    runOnce: readLiteralFlag(attributes.get("run_once"), report),
    ...(sequential && { isSequential: readLiteralFlag(sequential, report) }),
    ...delegation,
    drift,
    retries: retries === undefined ? undefined : declareRetries(retries, report),
    ignoreErrors,
    notify: notify === undefined ? [] : readNotifications(notify, report),
    onRemove: attributes.get("on_remove"),
    dependsOn: dependsOn === undefined ? [] : readReferenceList(dependsOn, report),
    tags: declareTags(attributes.get("tags"), report),
    lifecycle,
  };
}

const notifyingReadError = ({ nameRange }: Attribute) =>
  errorDiagnostic(
    "invalid-notify",
    "A read cannot notify handlers",
    "This step never changes the host. Remove the argument. To run a command when the result changes, use the result in the triggers of a command step.",
    { range: nameRange },
  );

function createStepRules(block: Block, kinds: KindRegistry): BlockBodySchema {
  return {
    where: "a step",
    attributes: stepArguments,
    // A null `for_each` is an error, not the same as omitting the argument.
    nullable: stepArguments.filter((name) => name !== "for_each"),
    blocks: stepBlocks,
    otherBlocks: true,
    advice: (name) => {
      if (Object.hasOwn(restoreAdvice, name)) return restoreAdvice[name as keyof typeof restoreAdvice];
      const move = findKindSettingAdvice(block, name, kinds);
      if (move !== undefined) return move;
      if ([...kinds.values()].some((kind) => kind.role === "step" && kind.name === name))
        return `Write the step's action as a nested block, without an equals sign: ${name} { … }.`;
      if (name === "count") return "To create multiple instances on a host, use for_each.";
      return taskKeywordAdvice.get(name);
    },
  };
}

/** Reads `run_once` or `sequential`, which must be literals because the compiler needs their values. */
export function readLiteralFlag(attribute: Attribute | undefined, report: DiagnosticCallback): boolean {
  if (attribute === undefined) return false;
  const { expression } = attribute;
  if (expression.kind === "keyword" && expression.value !== null) return expression.value;
  report(
    errorDiagnostic(
      "literal-required",
      `"${attribute.name}" must be a literal value`,
      `This argument determines ${attribute.name === "run_once" ? "which instances exist" : "how the instances run"}, so it cannot be an expression. Use true or false.`,
      {
        range: expression,
      },
    ),
  );
  return false;
}

/** Reads the `description` of a step or handler. It is a literal, so that it cannot contain a secret or depend on a host. */
export function readDescription(
  attribute: Attribute | undefined,
  report: DiagnosticCallback,
): string | undefined {
  const text = attribute && literalString(attribute.expression);
  if (attribute === undefined || text !== undefined) return text?.trim().replace(/\s+/g, " ") || undefined;
  const detail = "A plan shows the description without evaluating it. Use a string without interpolation.";
  report(
    errorDiagnostic("literal-required", '"description" must be a literal value', detail, {
      range: attribute.expression,
    }),
  );
  return undefined;
}

function declareRetries(block: Block, report: DiagnosticCallback): RetrySettings {
  const { attributes } = readBody(
    block.body,
    { where: "retries", attributes: retrySettings, nullable: retrySettings, blocks: [] },
    report,
  );
  const [attempts, interval] = ["attempts", "interval"].map((name) => attributes.get(name)?.expression);
  checkAttempts(attempts, report);
  checkDuration(interval, report);
  return { attempts, interval };
}

/** Reads a `notify` argument, and returns one notification for each distinct handler. */
export function readNotifications(
  notify: Attribute,
  report: DiagnosticCallback,
): readonly HandlerNotification[] {
  const { expression } = notify;
  if (expression.kind !== "tuple") {
    const intended = readHandlerName(expression);
    report(
      errorDiagnostic(
        "invalid-notify",
        '"notify" must be a list',
        "Put the handlers in square brackets: notify = [handler.reload].",
        { range: expression, ...(intended !== undefined && { replacement: `[handler.${intended}]` }) },
      ),
    );
    return intended === undefined ? [] : [{ handler: intended, range: expression, duplicates: [] }];
  }
  const found = new Map<string, HandlerNotification>();
  for (const item of expression.items) {
    const inModule = readModuleHandlerReference(item);
    const handler = inModule?.handler ?? readHandlerName(item);
    if (handler === undefined) {
      report(
        errorDiagnostic(
          "invalid-notify",
          'Invalid handler reference in "notify"',
          'Each element must refer to a handler of this circuit, such as handler.reload or "reload", or to a handler that a module exposes, such as module.nginx.handler.reload.',
          { range: item },
        ),
      );
    } else {
      const first = found.get(handler);
      found.set(
        handler,
        first === undefined
          ? { handler, ...inModule, range: item, duplicates: [] }
          : { ...first, duplicates: [...first.duplicates, item] },
      );
    }
  }
  return [...found.values()];
}

/** Reads a reference of the form `module.NAME.handler.NAME`. Returns undefined for any other expression. */
export function readModuleHandlerReference(
  item: Expression,
): Required<Pick<HandlerNotification, "handler" | "exposed">> | undefined {
  const names: string[] = [];
  let node = item;
  for (; node.kind === "attributeAccess"; node = node.object) names.unshift(node.name);
  const [module = "", role, name = ""] = names;
  const isReference =
    node.kind === "variable" && node.name === "module" && role === "handler" && names.length === 3;
  return isReference ? { handler: resourceName(module, name), exposed: { module, name } } : undefined;
}

/** Returns the handler name from `handler.NAME` or `"NAME"`, or undefined for any other expression. */
function readHandlerName(item: Expression): string | undefined {
  const text = literalString(item);
  if (text !== undefined) return text;
  return item.kind === "attributeAccess" && item.object.kind === "variable" && item.object.name === "handler"
    ? item.name
    : undefined;
}
