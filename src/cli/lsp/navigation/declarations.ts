/** @module Lists the named objects that a module declares. */
import { dirname } from "node:path";
import { literalString } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { type Block, findAttribute, type HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../../values/memoize.ts";
import type { Document } from "../document.ts";
import type { Workspace } from "../workspace.ts";

/** Identifies something that a configuration can refer to. */
export interface Target {
  readonly kind:
    | "circuit"
    | "step"
    | "handler"
    | "module"
    | "variable"
    | "local"
    | "output"
    | "resource"
    | "path"
    | "template variable";
  /** The directory of the module. For a template variable, the path of the template. Empty for a path. */
  readonly directory: string;
  /** The enclosing block, such as `circuit.web` or `procedure.backup`. Empty at the top level. */
  readonly scope: string;
  /** The name. That of a resource includes its type, as in `data.http.page`, and a path is absolute. */
  readonly name: string;
}

export interface Declaration extends Target {
  /** The name without its quotes. */
  readonly range: SourceRange;
  /** The declaring block, which is the `locals` block for a local value. */
  readonly block: Block;
  /** The enclosing `circuit` or `procedure` block. */
  readonly circuit: Block | undefined;
}

export const isSameTarget = (a: Target, b: Target): boolean =>
  a.name === b.name && a.kind === b.kind && a.scope === b.scope && a.directory === b.directory;

export const listBlocks = ({ items }: HclBody, type?: string): readonly Block[] =>
  items.filter((item): item is Block => item.kind === "block" && (type ?? item.type) === item.type);

export const isCircuit = ({ type }: Block): boolean => type === "circuit" || type === "procedure";

export const formatScope = (circuit: Block | undefined): string =>
  circuit === undefined ? "" : `${circuit.type}.${circuit.labels[0]?.value}`;

/** Returns the range of a label, key or string without its quotes. */
export function unquote({ file, start, end }: SourceRange): SourceRange {
  const isQuoted = end - start >= 2 && file.text[start] === '"' && file.text[end - 1] === '"';
  return isQuoted ? { file, start: start + 1, end: end - 1 } : { file, start, end };
}

export function readStringArgument(block: Block, name: string): string | undefined {
  const attribute = findAttribute(block.body, name);
  return attribute && literalString(attribute.expression);
}

const topLevelKinds = new Map<string, Target["kind"]>([
  ["circuit", "circuit"],
  ["module", "module"],
  ["variable", "variable"],
  ["output", "output"],
  ["resource", "resource"],
  ["data", "resource"],
  ["ephemeral", "resource"],
]);

const memberKinds = new Map<string, Target["kind"]>([
  ["step", "step"],
  ["on_error", "step"],
  ["finally", "step"],
  ["handler", "handler"],
  ["module", "module"],
]);

/** Returns the declarations of a configuration file in source order. */
export const listDeclarations = memoize(({ file, body }: Document): readonly Declaration[] => {
  const declare = (block: Block, circuit?: Block): readonly Declaration[] => {
    const place = { directory: dirname(file.name), scope: formatScope(circuit), block, circuit };
    if (block.type === "locals")
      return block.body.items.flatMap((item) =>
        item.kind === "attribute" ? { ...place, kind: "local", name: item.name, range: item.nameRange } : [],
      );
    const kind = (circuit === undefined ? topLevelKinds : memberKinds).get(block.type);
    const label = block.labels.at(-1);
    if (kind === undefined || label === undefined) return [];
    const prefix = kind === "resource" && block.type !== "resource" ? [block.type] : [];
    const name = [...prefix, ...block.labels.map(({ value }) => value)].join(".");
    return [{ ...place, kind, name, range: unquote(label) }];
  };
  return listBlocks(body).flatMap((block) => [
    ...declare(block),
    ...(isCircuit(block) ? listBlocks(block.body).flatMap((member) => declare(member, block)) : []),
  ]);
});

/** Returns the declarations of the module in a directory. */
export const listModuleDeclarations = (workspace: Workspace, directory: string): readonly Declaration[] =>
  workspace.listModuleDocuments(directory).flatMap(listDeclarations);

/** Returns the directory of the module that a `module` block calls, if it is local or ready-made. */
export function findCalledDirectory(workspace: Workspace, caller: string, call: Block): string | undefined {
  const source = readStringArgument(call, "source");
  return source === undefined ? undefined : workspace.resolveModuleSource(caller, source);
}
