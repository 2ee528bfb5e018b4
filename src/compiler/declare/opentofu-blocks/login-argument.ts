/** @module Reads the `ssh` argument of a hand-written resource or data source. */
import { type DiagnosticCallback, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Attribute, Block, Expression, HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { literalKey } from "../../hosts/literal-expressions.ts";
import { buildAt } from "../../lower/syntax-builder.ts";

/**
 * Returns the body with a literal `ssh` object converted to a block, so that its settings are checked without evaluation.
 * Any other expression stays an argument. A block in the source is reported, because OpenTofu would reject it.
 */
export function readLoginArgument(body: HclBody, report: DiagnosticCallback): HclBody {
  const items = body.items.map((item) => {
    if (item.kind === "block" && item.type === "ssh") report(loginBlockError(item.typeRange));
    if (item.kind === "block" || item.name !== "ssh") return item;
    return toBlock("ssh", item.nameRange, item.expression) ?? item;
  });
  return { ...body, items };
}

/** Converts an object to a block. Returns undefined unless all names, including those of its jump hosts, are literal. */
function toBlock(type: string, header: SourceRange, object: Expression): Block | undefined {
  if (object.kind !== "object") return undefined;
  const items = object.items.flatMap(({ key, value }): (Attribute | Block | undefined)[] => {
    const name = literalKey(key);
    if (name === undefined) return [undefined];
    if (name !== "bastion") return [{ ...buildAt(key).attribute(name, value), end: value.end }];
    return value.kind === "tuple" ? value.items.map((one) => toBlock(name, one, one)) : [undefined];
  });
  return items.every((item) => item !== undefined) ? buildAt(header).block(type, items) : undefined;
}

const loginBlockError = (range: SourceRange) =>
  errorDiagnostic(
    "argument-written-as-block",
    '"ssh" must be an argument',
    "In a resource or data source, the login is an object. Write ssh = { … }, with any jump hosts as bastion = [{ … }].",
    { range },
  );
