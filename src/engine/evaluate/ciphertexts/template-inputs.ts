/** @module Determines the inputs of a rendered template without rendering it. */
import { resolve } from "node:path";
import { visitExpression } from "../../../compiler/index.ts";
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { findReferences } from "../../../lang/eval/references.ts";
import { parseTemplate } from "../../../lang/hcl/parse/parse.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { JinjaError, listTemplateFiles } from "../../../lang/jinja/index.ts";
import { expandHome } from "../../../platform/files/expand-home.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at, type PathStep } from "../../../values/path.ts";
import { toPlain } from "../../../values/plain-data.ts";
import type { Value } from "../../../values/value.ts";
import { combineInputs, type Inputs, selectInputs, unknownInputs } from "./input-digest.ts";

/** Checks whether the result of a function can depend on more than its arguments. */
export const readsEnvironment = (name: string): boolean =>
  /^(?:core::)?(?:file|template|provider::|(?:plan)?timestamp$|uuid$|bcrypt$|abspath$|pathexpand$)/.test(
    name,
  );

/** Returns the inputs of an HCL template, which are its text and the parts of the variables that it refers to. */
export function hclTemplateInputs(text: string, variables: Inputs): Inputs {
  const file = new SourceFile("template", text);
  const { parts, diagnostics } = parseTemplate(file);
  const template: Expression = { kind: "template", form: "heredoc", parts, file, start: 0, end: text.length };
  let isSelfContained = !hasErrors(diagnostics);
  visitExpression(template, (node) => {
    if (node.kind === "call" && readsEnvironment(node.name)) isSelfContained = false;
  });
  if (!isSelfContained) return unknownInputs;
  return combineInputs(`templatefile ${text}`, () =>
    findReferences(template).map(({ root, steps }) => selectPath(selectInputs(variables, root), steps)),
  );
}

function selectPath(inputs: Inputs, [step, ...rest]: readonly PathStep[]): Inputs {
  if (step === undefined || "index" in step) return inputs;
  return selectPath(selectInputs(inputs, "attribute" in step ? step.attribute : step.key), rest);
}

/** Returns the inputs that a Jinja template has in addition to the arguments of its call, which are the texts of its files. */
export function jinjaTemplateInputs(path: string, options: Value | undefined, directory: string): Inputs {
  const locate = (name: unknown): string => resolve(directory, expandHome(String(name)));
  const configured = options && getPath(options, at("search_path"));
  const searchPath = [(configured && toPlain(configured)) ?? []].flat().map(locate);
  try {
    const texts = listTemplateFiles(locate(path), searchPath);
    return texts === undefined ? unknownInputs : combineInputs(JSON.stringify(texts), () => []);
  } catch (error) {
    if (error instanceof JinjaError) return unknownInputs;
    throw error;
  }
}
