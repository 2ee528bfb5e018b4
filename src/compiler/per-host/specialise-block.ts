/** @module Rewrites the top-level blocks of a module for a caller that sets some variables per host. */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import { declareCondition } from "../declare/conditions.ts";
import { hostsLocalName } from "../generated-names.ts";
import { collectBodyExpressions } from "../lower/expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { CustomCondition, VariableBlock } from "../model.ts";
import {
  type CalledCircuit,
  isHostCondition,
  selectForLoop,
  toAllHostsCondition,
} from "./host-conditions.ts";
import { buildHostMap } from "./host-map.ts";
import { hostEntryAttribute, usesHostValues } from "./host-values.ts";

type BodyItem = Attribute | Block;

/**
 * Converts the per-host variables, local values and outputs in a block to maps by host name, and applies its conditions
 * to each host. Reports per-host values in other places. A `circuit` block is returned unchanged.
 *
 * @param variables the module's variables as written
 */
export function specialiseBlock(
  block: Block,
  circuit: CalledCircuit,
  variables: ReadonlyMap<string, VariableBlock>,
  report: DiagnosticCallback,
): Block {
  if (block.type === "circuit" || block.type === "analyzer") return block;
  const items = block.body.items.map((item): BodyItem => {
    if (item.kind === "block" && conditionBlocks.includes(item.type))
      return specialiseCondition(item, circuit);
    const isValue =
      block.type === "locals" || (block.type === "output" && "name" in item && item.name === "value");
    if (item.kind === "attribute" && isValue) return specialiseValue(item, circuit);
    rejectHostValues(item, `this ${block.type} block`, circuit, report);
    return item;
  });
  const name = block.labels[0]?.value ?? "";
  const isHostVariable = block.type === "variable" && circuit.hostValues.variables.has(name);
  const all = isHostVariable ? toHostVariable(items, variables.get(name)!, circuit) : items;
  return { ...block, body: { ...block.body, items: all } };
}

/**
 * Reports a per-host value in an argument or block that is evaluated once for all hosts.
 *
 * @param where the description of the position in the message, such as `an override file`
 */
export function rejectHostValues(
  item: BodyItem,
  where: string,
  { hostValues }: CalledCircuit,
  report: DiagnosticCallback,
): void {
  const expressions = item.kind === "attribute" ? [item.expression] : collectBodyExpressions(item.body);
  const range = expressions.find((expression) => usesHostValues(expression, hostValues));
  if (range === undefined) return;
  report(
    errorDiagnostic(
      "reference-not-allowed",
      "Per-host value cannot be used here",
      `The value depends on a variable that the calling circuit sets per host (${[...hostValues.variables].join(", ")}), but ${where} is evaluated once for all hosts. Pass the same value for all hosts, or use the value only in the module's circuit, local values and outputs.`,
      { range },
    ),
  );
}

/** The types of the blocks that have a `condition` and an `error_message`. */
export const conditionBlocks: readonly string[] = ["validation", "precondition", "assert"];

function specialiseValue(item: Attribute, circuit: CalledCircuit): Attribute {
  if (!usesHostValues(item.expression, circuit.hostValues)) return item;
  const hosts = buildAt(item.expression).path("local", hostsLocalName(circuit.name));
  return { ...item, expression: buildHostMap(hosts, selectForLoop(item.expression, circuit), circuit) };
}

function specialiseCondition(block: Block, circuit: CalledCircuit): Block {
  const written = declareCondition(block, block.type, () => undefined);
  if (written === undefined || !isHostCondition(written, circuit.hostValues)) return block;
  return { ...block, body: buildConditionBlock(block.type, written, circuit).body };
}

function buildConditionBlock(type: string, written: CustomCondition, circuit: CalledCircuit): Block {
  const { condition, message } = toAllHostsCondition(written, circuit);
  const build = buildAt(written.range);
  return build.block(type, [
    build.attribute("condition", condition),
    build.attribute("error_message", message),
  ]);
}

/** Replaces the type and default of a variable with a map type that applies both to each entry. */
function toHostVariable(
  items: readonly BodyItem[],
  { name, type, default: fallback, nullable, range }: VariableBlock,
  circuit: CalledCircuit,
): readonly BodyItem[] {
  const build = buildAt(range);
  const kept = items.filter((item) => item.kind === "block" || !["type", "default"].includes(item.name));
  const isAny = type === undefined || (type.kind === "variable" && type.name === "any");
  const element =
    nullable || fallback === undefined
      ? isAny
        ? undefined
        : type
      : build.call("optional", type ?? build.path("any"), fallback);
  // Without a type, the entries keep their own types. `map(any)` would convert them to a common type.
  const mapType =
    element && build.call("map", build.call("object", build.object({ [hostEntryAttribute]: element })));
  const notNull = {
    condition: build.not(build.parentheses(build.equal(build.path("var", name), build.nullValue()))),
    message: build.string(`Variable "${name}" must not be null.`),
    range,
  };
  return [
    ...(mapType === undefined ? [] : [build.attribute("type", mapType)]),
    ...kept,
    ...(nullable || fallback !== undefined ? [] : [buildConditionBlock("validation", notNull, circuit)]),
  ];
}
