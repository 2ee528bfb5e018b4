/** @module Implements `templatefile` and `templatestring`. */

import { type Diagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { isIdentifier } from "../../../values/lexical-rules.ts";
import { markEntries } from "../../../values/marks.ts";
import { divideString } from "../../../values/secrets/division.ts";
import { dynamicType, stringType } from "../../../values/type.ts";
import type { Value } from "../../../values/value.ts";
import { parseTemplate } from "../../hcl/parse/parse.ts";
import { evaluateTemplateFile } from "../evaluate.ts";
import {
  type EagerFunction,
  type FunctionDefinition,
  type FunctionError,
  functionError,
  isFunctionError,
} from "../function-definition.ts";
import { entries, parameter, passThroughElements, stringArgument } from "./arguments.ts";
import { readText } from "./files.ts";

/**
 * The maximum nesting depth of templates. A template can render other templates or itself, so recursion must be
 * limited.
 */
const maximumTemplateDepth = 50;

/**
 * Creates the `templatefile` and `templatestring` functions.
 *
 * @param functions returns the functions that a template can call, which include these two
 */
export function templateFunctions(
  baseDirectory: string,
  functions: () => ReadonlyMap<string, FunctionDefinition>,
): readonly EagerFunction[] {
  let depth = 0;
  let tooDeep = false;
  const nested = <T>(work: () => T): T => {
    depth++;
    try {
      return work();
    } finally {
      depth--;
    }
  };
  const render = (file: SourceFile, variables: Value): Value | FunctionError => {
    if (depth === 0) tooDeep = false;
    if (depth >= maximumTemplateDepth) tooDeep = true;
    else {
      const result = nested(() => renderTemplate(file, variables, functions()));
      if (!tooDeep || !isFunctionError(result)) return result;
    }
    // Return the same error at every nesting level, so that the message does not grow with the location of each nested
    // call.
    return functionError(`templates are nested more than ${maximumTemplateDepth} levels deep`, 0);
  };
  const renderFile: EagerFunction["call"] = ([path, variables]) => {
    const content = readText(baseDirectory, stringArgument(path));
    return typeof content === "string"
      ? render(new SourceFile(stringArgument(path), content), variables!)
      : content;
  };
  return [
    {
      // As in OpenTofu, the result of `templatefile` is sensitive if any variable is. The result of `templatestring` is
      // sensitive only if the template uses a sensitive variable.
      name: "templatefile",
      params: [parameter("path", stringType), parameter("vars", dynamicType, { allowUnknown: "inside" })],
      returnType: dynamicType,
      call: renderFile,
      // Marks can change the result, as with `issensitive`, so only this second rendering has them.
      divide([path, variables]) {
        if (path!.marks?.size) return undefined;
        const result = renderFile([path!, markEntries(variables!)]);
        return isFunctionError(result) ? undefined : divideString(result);
      },
    },
    {
      name: "templatestring",
      params: [parameter("str", stringType), parameter("vars", dynamicType, passThroughElements)],
      returnType: dynamicType,
      call: ([source, variables]) =>
        render(new SourceFile("<templatestring argument>", stringArgument(source)), variables!),
    },
  ];
}

function renderTemplate(
  file: SourceFile,
  variables: Value,
  functions: ReadonlyMap<string, FunctionDefinition>,
): Value | FunctionError {
  const { kind } = variables.type;
  if (kind !== "map" && kind !== "object") return functionError("invalid vars value: must be a map", 1);
  const values = entries(variables);
  const invalidName = [...values.keys()].find((name) => !isIdentifier(name));
  if (invalidName !== undefined) {
    const rule = "must start with a letter, followed by zero or more letters, digits, and underscores";
    return functionError(`invalid template variable name ${JSON.stringify(invalidName)}: ${rule}`, 1);
  }
  const { parts, diagnostics } = parseTemplate(file);
  if (hasErrors(diagnostics)) return firstError(file, diagnostics);
  const outcome = evaluateTemplateFile(file, parts, {
    lookup: (name) => values.get(name),
    names: () => values.keys(),
    functions,
  });
  return hasErrors(outcome.diagnostics) ? firstError(file, outcome.diagnostics) : outcome.value;
}

/**
 * Converts the first error in a template to a function error. The message includes the position in the template,
 * because the final diagnostic points to the function call.
 */
function firstError(file: SourceFile, diagnostics: readonly Diagnostic[]): FunctionError {
  const { summary, detail, range } = diagnostics.find(({ severity }) => severity === "error")!;
  const { line, column } = file.position(range?.start ?? 0);
  return functionError(`${file.name}:${line},${column}: ${summary}; ${detail.replace(/\.$/, "")}`);
}
