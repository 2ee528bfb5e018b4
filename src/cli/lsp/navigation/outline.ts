/** @module Builds the outline of a configuration or test file. */
import { type DocumentSymbol, SymbolKind } from "vscode-languageserver";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { documentedKinds } from "../../../resources/index.ts";
import { type Document, toRange } from "../document.ts";
import type { Workspace } from "../workspace.ts";
import { isCircuit, listBlocks, readStringArgument } from "./declarations.ts";
import { ModuleIndex } from "./module-index.ts";
import { listOccurrences } from "./search.ts";

const symbolKinds = new Map<string, SymbolKind>([
  ["circuit", SymbolKind.Class],
  ["procedure", SymbolKind.Class],
  ["step", SymbolKind.Method],
  ["handler", SymbolKind.Event],
  ["module", SymbolKind.Module],
  ["variable", SymbolKind.Variable],
  ["output", SymbolKind.Property],
]);

/** Returns the labelled blocks and the local values. The detail of a handler lists the blocks that notify it. */
export function buildOutline(workspace: Workspace, document: Document): DocumentSymbol[] {
  const kindNames = new Set(documentedKinds().map(({ name }) => name));
  const notifications = listOccurrences(new ModuleIndex(workspace), document).flatMap(
    ({ target, notifier, call }) =>
      notifier === undefined || call !== undefined ? [] : { ...notifier, handler: target.name },
  );
  const describe = (block: Block, parent: Block | undefined): string => {
    if (block.type === "module") return readStringArgument(block, "source") ?? "";
    if (parent === undefined) return "";
    const kind = listBlocks(block.body).find(({ type }) => kindNames.has(type))?.type ?? "";
    if (block.type !== "handler") return kind;
    const names = notifications
      .filter(({ circuit, handler }) => circuit === parent && handler === block.labels[0]?.value)
      .map(({ member }) => member.labels[0]?.value);
    return names.length === 0 ? kind : `${kind}, notified by ${[...new Set(names)].join(", ")}`;
  };
  const toSymbols = (block: Block, parent?: Block): DocumentSymbol[] => {
    if (block.type === "locals")
      return block.body.items.flatMap((item) =>
        item.kind === "block"
          ? []
          : {
              name: `local.${item.name}`,
              kind: SymbolKind.Constant,
              range: toRange(item),
              selectionRange: toRange(item.nameRange),
            },
      );
    if (block.labels.length === 0) return [];
    const hasMembers = isCircuit(block) || block.type === "maintenance" || block.type === "run";
    return [
      {
        name: [block.type, ...block.labels.map(({ value }) => value)].join(" "),
        detail: describe(block, parent),
        kind: symbolKinds.get(block.type) ?? SymbolKind.Struct,
        range: toRange(block),
        selectionRange: toRange(block.header),
        children: hasMembers ? listBlocks(block.body).flatMap((member) => toSymbols(member, block)) : [],
      },
    ];
  };
  return listBlocks(document.body).flatMap((block) => toSymbols(block));
}
