/** @module Formats HCL types as TypeScript source code for the generated modules of `conn3x/constructs`. */
import type { Type } from "../../values/type.ts";

/**
 * The variant of a generated module. `source` is the compact module in the repository. `declarations` is the published
 * variant, which includes the descriptions as doc comments for editors.
 */
export type GeneratedModuleVariant = "source" | "declarations";

/** Joins the lines of a generated module. Doc comments are removed from the `source` variant. */
export function renderModule(form: GeneratedModuleVariant, lines: readonly string[]): string {
  const text = `${lines.join("\n")}\n`;
  return form === "source" ? text.replace(/\n\/\*\* .*? \*\/\n/gs, "") : text;
}

export function formatTypeScriptType(type: Type): string {
  switch (type.kind) {
    case "string":
    case "number":
      return type.kind;
    case "bool":
      return "boolean";
    case "dynamic":
      return "unknown";
    case "list":
    case "set":
      return `ReadonlyArray<${formatTypeScriptType(type.element)}>`;
    case "map":
      return `Record<string, ${formatTypeScriptType(type.element)}>`;
    case "tuple":
      return `readonly [${type.elements.map(formatTypeScriptType).join(", ")}]`;
    case "object":
      return objectType(
        Object.entries(type.attributes).map(
          ([name, one]) => `${name}${type.optional?.has(name) ? "?" : ""}: ${formatTypeScriptType(one)}`,
        ),
      );
  }
}

export const objectType = (properties: readonly string[]): string =>
  properties.length === 0 ? "unknown" : `{ ${properties.join("; ")} }`;

export const formatDocComment = (text: string): string => `\n/** ${text.replaceAll("*/", "*\\/")} */\n`;
