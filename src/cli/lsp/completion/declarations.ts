/** @module Describes the variables, outputs and other blocks that a module declares. */
import { dirname, join } from "node:path";
import { isOverride } from "../../../compiler/index.ts";
import { parseTypeConstraint } from "../../../lang/eval/type-constraint.ts";
import { type Block, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { dynamicType } from "../../../values/type.ts";
import type { Document } from "../document.ts";
import { listBlocks, listModuleDeclarations, readStringArgument } from "../navigation/declarations.ts";
import { ModuleIndex } from "../navigation/module-index.ts";
import { isTestFile } from "../navigation/search.ts";
import { findTestedDirectory } from "../navigation/test-occurrences.ts";
import type { Workspace } from "../workspace.ts";
import type { Entry } from "./entry.ts";

export const getName = ({ labels }: Block): string => labels.at(-1)?.value ?? "";

/** Checks whether a block has an argument whose value is anything but a literal `false`. */
export function mayBeTrue(block: Block, name: string): boolean {
  const expression = findAttribute(block.body, name)?.expression;
  return expression !== undefined && !(expression.kind === "keyword" && expression.value === false);
}

/**
 * Returns the description of a block as Markdown that has no link, image, HTML or code fence, because a stranger may
 * have written it. An unclosed fence or HTML block would let the default that follows escape from its own fence.
 */
const readDescription = (block: Block): string | undefined =>
  readStringArgument(block, "description")?.replace(/[\\<]|(?<=\])[(:]|[`~](?=[`~]{2})/g, "\\$&");

/** Returns the directory of the module that a file belongs to or tests. */
export const getModuleDirectory = (workspace: Workspace, { file: { name } }: Document): string =>
  isTestFile(name) ? findTestedDirectory(new ModuleIndex(workspace), name) : dirname(name);

/** Returns the top-level blocks of one type in a module. */
export const listModuleBlocks = (workspace: Workspace, directory: string | undefined, type: string) => [
  ...new Set(
    (directory === undefined ? [] : listModuleDeclarations(workspace, directory))
      .filter(({ block, circuit }) => circuit === undefined && block.type === type)
      .map(({ block }) => block),
  ),
];

/** Describes the variables of a module, either as its inputs or as the attributes of `var`. */
export function listVariables(workspace: Workspace, directory: string | undefined, role: Entry["role"]) {
  if (directory === undefined) return [];
  const hasUnreadOverride = workspace
    .listDirectory(directory)
    .filter(isOverride)
    .some((name) => name.endsWith(".json") || workspace.readText(join(directory, name)) === undefined);
  return describeVariables(workspace.listModuleDocuments(directory), role, hasUnreadOverride);
}

/** @param hasUnreadOverride whether a file that is not among the documents could mark a variable as sensitive */
export function describeVariables(
  documents: readonly Document[],
  role: Entry["role"],
  hasUnreadOverride = false,
): readonly Entry[] {
  // The parser may have skipped `sensitive = true` in a file with a syntax error.
  const damaged = documents.filter(({ syntaxErrors }) => syntaxErrors.length > 0).map(({ file }) => file);
  const isUncertain = hasUnreadOverride || damaged.some(({ text }) => /\b(sensitive|ephemeral)\b/.test(text));
  const declared = documents.flatMap(({ body }) => listBlocks(body, "variable"));
  return [...Map.groupBy(declared, getName)].map(([name, blocks]) => {
    const [type, value] = ["type", "default"].map(
      (argument) => blocks.map(({ body }) => findAttribute(body, argument)).find(Boolean)?.expression,
    );
    const notes = ["sensitive", "ephemeral"].filter((flag) => blocks.some((block) => mayBeTrue(block, flag)));
    const showsDefault = notes.length === 0 && !isUncertain && blocks.length === 1;
    return {
      name,
      role,
      description: readDescription(blocks[0]!),
      // The source of the type is not shown, because `optional` can contain defaults.
      type: type === undefined ? dynamicType : parseTypeConstraint(type).type,
      isRequired: value === undefined,
      notes,
      default: showsDefault ? value?.file.text.slice(value.start, value.end) : undefined,
    };
  });
}

export const listOutputs = (workspace: Workspace, directory: string | undefined): readonly Entry[] =>
  listModuleBlocks(workspace, directory, "output").map((block) => ({
    name: getName(block),
    role: "value",
    description: readDescription(block),
    notes: mayBeTrue(block, "sensitive") ? ["output", "sensitive"] : ["output"],
  }));
