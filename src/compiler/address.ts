/** @module Parses the addresses of resources, instances and modules in `moved`, `removed` and `import` blocks. */

import { SourceFile } from "../diagnostics/source.ts";
import { parseExpression } from "../lang/hcl/parse/parse.ts";
import type { Expression } from "../lang/hcl/syntax-tree.ts";
import type { InstanceKey } from "../values/address.ts";
import { literalString } from "./hosts/literal-expressions.ts";
import type { ResourceOrModuleAddress } from "./model.ts";

/** One segment of an address: a name and its optional instance key. */
interface AddressSegment {
  readonly name: string;
  readonly key: InstanceKey;
}

/**
 * Parses an expression as the address of a module, resource or instance.
 *
 * @param toKey converts the expression in brackets to an instance key. By default, only string and number literals are
 *   accepted.
 * @returns undefined if the expression is not an address
 */
export function parseAddress(
  expression: Expression,
  toKey: (key: Expression) => InstanceKey = literalInstanceKey,
): ResourceOrModuleAddress | undefined {
  const parts = parseSegments(expression, toKey);
  if (parts === undefined) return undefined;
  const modules: AddressSegment[] = [];
  let at = 0;
  while (parts[at]?.name === "module" && parts[at + 1] !== undefined) {
    if (parts[at]!.key !== undefined) return undefined;
    modules.push(parts[at + 1]!);
    at += 2;
  }
  const [type, name, extra] = parts.slice(at);
  if (type === undefined) return modules.length === 0 ? undefined : { modules, resource: undefined };
  if (name === undefined || extra !== undefined || type.key !== undefined) return undefined;
  return { modules, resource: { type: type.name, ...name } };
}

/**
 * Parses a name as plans show it, such as `web / site["blog"] / config`. In HCL, that is a chain of divisions.
 *
 * @returns undefined if the expression is not such a name
 */
export function parseFullName(expression: Expression): readonly AddressSegment[] | undefined {
  const text = literalString(expression);
  if (text !== undefined) {
    const parsed = parseExpression(new SourceFile("name", text));
    return parsed.diagnostics.length === 0 ? parseFullName(parsed.expression) : undefined;
  }
  if (expression.kind !== "binary" || expression.operator !== "/") return undefined;
  const parsePart = (part: Expression) => {
    const segments = parseSegments(part, literalInstanceKey);
    return segments?.length === 1 ? segments : undefined;
  };
  const [left, right] = [
    parseFullName(expression.left) ?? parsePart(expression.left),
    parsePart(expression.right),
  ];
  return left && right && [...left, ...right];
}

function parseSegments(
  expression: Expression,
  toKey: (key: Expression) => InstanceKey,
): readonly AddressSegment[] | undefined {
  switch (expression.kind) {
    case "variable":
      return [{ name: expression.name, key: undefined }];
    case "attributeAccess": {
      const before = parseSegments(expression.object, toKey);
      return before && [...before, { name: expression.name, key: undefined }];
    }
    case "index": {
      const before = parseSegments(expression.collection, toKey);
      const key = toKey(expression.key);
      const last = before?.at(-1);
      return before === undefined || last === undefined || last.key !== undefined || key === undefined
        ? undefined
        : [...before.slice(0, -1), { name: last.name, key }];
    }
    default:
      return undefined;
  }
}

const literalInstanceKey = (key: Expression): InstanceKey =>
  key.kind === "number" ? Number(key.text) : literalString(key);
