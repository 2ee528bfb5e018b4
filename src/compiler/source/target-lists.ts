/**
 * @module Recognises a `run_on` that lists several hosts, and wraps it in `toset`. The list determines the instance keys,
 * so its type must be evident from the source.
 */
import { type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { isTargetSet } from "../declare/delegation.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { memoiseLocalAnalysis } from "../hosts/local-value-analysis.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { ParsedFile } from "../model.ts";

const listFunctions: readonly string[] = [
  "compact",
  "concat",
  "distinct",
  "flatten",
  "formatlist",
  "keys",
  "reverse",
  "setintersection",
  "setsubtract",
  "setunion",
  "slice",
  "sort",
  "split",
  "tolist",
  "toset",
  "values",
];

type ListTest = (expression: Expression) => boolean;

/**
 * Returns the files with each list in a `run_on` argument converted to a set.
 *
 * @param procedure the procedure that is being compiled. The others are left as they are.
 */
export function withTargetSets(
  files: readonly ParsedFile[],
  procedure: Block | undefined,
): readonly ParsedFile[] {
  const blocks = files.flatMap(({ body }) => body.items.filter((item) => item.kind === "block"));
  return files.map((file) => {
    const items = file.body.items.map((item) => {
      if (item.kind !== "block" || (item.type !== "circuit" && item.header !== procedure?.header))
        return item;
      const own = item.body.items.filter((member) => member.kind === "block");
      return hasRunOn(item) ? wrapLists(item, createListTest([...blocks, ...own])) : item;
    });
    return { ...file, body: { ...file.body, items } };
  });
}

/** A module's arguments are its own variables, whatever their names are. */
const hasRunOn = ({ type, body }: Block): boolean =>
  type !== "module" &&
  body.items.some((item) => (item.kind === "block" ? hasRunOn(item) : item.name === "run_on"));

function wrapLists(block: Block, isList: ListTest): Block {
  if (block.type === "locals" || !hasRunOn(block)) return block;
  const items = block.body.items.map((item) => {
    if (item.kind === "block") return wrapLists(item, isList);
    const { name, expression } = item;
    if (name !== "run_on" || isTargetSet(expression) || !isList(expression)) return item;
    return { ...item, expression: buildAt(expression).call("toset", expression) };
  });
  return { ...block, body: { ...block.body, items } };
}

/** @param blocks the blocks among which the local values and variables are declared */
function createListTest(blocks: readonly Block[]): ListTest {
  const locals = new Map(
    blocks
      .filter(({ type }) => type === "locals")
      .flatMap(({ body }) => body.items.filter((item) => item.kind === "attribute"))
      .map(({ name, expression }) => [name, expression]),
  );
  const isListLocal = memoiseLocalAnalysis(locals, (expression) => isList(expression), false);

  function isListVariable(name: string): boolean {
    const variable = blocks.find(({ type, labels }) => type === "variable" && labels[0]?.value === name);
    const type = findAttribute(variable?.body, "type")?.expression;
    return type?.kind === "call" && ["list", "set", "tuple"].includes(type.name);
  }

  function isList(expression: Expression): boolean {
    switch (expression.kind) {
      case "tuple":
      case "splat":
        return true;
      case "for":
        return expression.key === undefined;
      case "call":
        return listFunctions.includes(expression.name);
      case "parentheses":
        return isList(expression.inner);
      case "conditional":
        return isList(expression.then) && isList(expression.otherwise);
      case "attributeAccess": {
        if (expression.object.kind !== "variable") return false;
        const [root, name = ""] = getReferencePath(expression) ?? [];
        return root === "local" ? isListLocal(name) : root === "var" && isListVariable(name);
      }
      default:
        return false;
    }
  }
  return isList;
}
