/**
 * @module Parses variables files, such as `terraform.tfvars`, in HCL or JSON syntax.
 * Source: https://opentofu.org/docs/language/values/variables/#variable-definitions-tfvars-files
 */
import {
  duplicateAttributeError,
  findDuplicateKeys,
  parseJson,
  toNativeSyntax,
} from "../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import type { VariableInput } from "../../engine/index.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";

/** The variable values that were read from one or more sources. */
export interface CollectedVariables {
  /** The values, ordered from lowest to highest precedence. */
  readonly inputs: readonly VariableInput[];
  readonly diagnostics: readonly Diagnostic[];
  /** Whether some values may be missing because a source could not be read. */
  readonly incomplete: boolean;
}

/** Parses the text of a variables file. */
export const parseVariables = (file: SourceFile, isJson: boolean): CollectedVariables =>
  isJson ? parseJsonVariables(file) : parseHclVariables(file);

/** Creates an empty result with an error, for example when a variables file cannot be read. */
export const createFailedResult = (problem: Diagnostic): CollectedVariables => ({
  inputs: [],
  diagnostics: [problem],
  incomplete: true,
});

function parseHclVariables(file: SourceFile): CollectedVariables {
  const { body, diagnostics } = parseFile(file);
  const blocks = body.items.filter((item) => item.kind === "block");
  const misplaced = blocks.map((block) =>
    errorDiagnostic(
      "block-in-variables-file",
      "Unexpected block in variables file",
      `A variables file can contain only assignments, such as ${block.type} = "value". Move the block to a configuration file.`,
      { range: block.header },
    ),
  );
  const inputs = body.items.flatMap((item): VariableInput[] => {
    if (item.kind === "block") return [];
    const { start, end } = item.expression;
    const isBroken = diagnostics.some(
      ({ range }) => range && range.start < item.end && item.start < range.end,
    );
    const text = file.text.slice(start, end);
    const range = { file, start, end };
    return [{ name: item.name, text, form: isBroken ? "broken" : "expression", source: file.name, range }];
  });
  return { inputs, diagnostics: [...diagnostics, ...misplaced], incomplete: diagnostics.length > 0 };
}

function parseJsonVariables(file: SourceFile): CollectedVariables {
  const parsed = parseJson(file);
  if ("problem" in parsed) return createFailedResult(parsed.problem);
  const { node } = parsed;
  if (node.kind !== "object") {
    const detail = "A JSON variables file must contain an object that maps variable names to values.";
    return createFailedResult(
      errorDiagnostic("invalid-variables-file", "Invalid variables file", detail, {
        range: node,
      }),
    );
  }
  const inputs = new Map<string, VariableInput>();
  const diagnostics: Diagnostic[] = [];
  for (const { key, value } of node.members) {
    const name = key.value;
    // In HCL's JSON syntax, a property named "//" is a comment.
    if (name === "//") continue;
    if (inputs.has(name)) diagnostics.push(duplicateAttributeError(key));
    for (const warning of findDuplicateKeys(value)) diagnostics.push(warning);
    inputs.set(name, {
      name,
      text: toNativeSyntax(value),
      form: "expression",
      source: file.name,
      range: { file, start: value.start, end: value.end },
    });
  }
  return { inputs: [...inputs.values()], diagnostics, incomplete: false };
}
