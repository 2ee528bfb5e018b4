import { kinds } from "../../resources/index.ts";
import { hideValues } from "../../values/schema/schema.ts";
import { type Expr, literalValue, toExpr } from "../expression/expr.ts";
import type { ModuleTask, StepDraft } from "./module-translator.ts";

/**
 * Makes a task manual if the kind of one of its steps rejects a literal string, such as a relative path or an unsupported
 * state. Computed values get the same check when they are planned.
 */
export function checkSettings(task: ModuleTask, { kind, settings }: StepDraft): void {
  const attributes = kinds.get(`conn3x_${kind}`)?.schema.attributes ?? {};
  for (const [name, operand] of Object.entries(settings)) {
    const attribute = attributes[name];
    const value = toLiteral(toExpr(operand ?? null));
    if (value === undefined || attribute?.type.kind !== (Array.isArray(value) ? "list" : "string")) continue;
    const problem = attribute.check?.(value, hideValues);
    if (problem !== undefined)
      task.manual(
        `The setting ${name} of a ${kind} step ${problem.replace(/\.$/, "")}. Write the step by hand.`,
      );
  }
}

function toLiteral(value: Expr): string | readonly string[] | undefined {
  const isList = value.shape?.kind === "list";
  const items = (value.shape?.kind === "list" ? value.shape.items : [value]).map(literalValue);
  if (!items.every((item) => typeof item === "string")) return undefined;
  return isList ? items : items[0];
}
