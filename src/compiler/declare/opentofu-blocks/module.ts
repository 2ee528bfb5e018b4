/** @module Reads `module` blocks. */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../../diagnostics/suggestions.ts";
import type { Attribute, Block, Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isInternalName } from "../../calls/module-interface-names.ts";
import { describeLiteral } from "../../check/literal-values.ts";
import { checkInputAttributes } from "../../check/undeclared-input-attributes.ts";
import { literalString } from "../../hosts/literal-expressions.ts";
import type { Configuration, ModuleCall } from "../../model.ts";
import { readModuleSource, readyMadeName } from "../../source/module-source.ts";
import { readIdentifierLabel } from "../labels.ts";
import { readDependencyAddresses } from "./resource.ts";

export const moduleMetaArguments: readonly string[] = [
  "source",
  "version",
  "for_each",
  "count",
  "providers",
  "depends_on",
];

/**
 * Reads a `module` block and checks its inputs if the module is local. Returns undefined if the block has no valid
 * name.
 *
 * @param known the configurations of local modules, keyed by `source` as written
 */
export function declareModule(
  block: Block,
  known: ReadonlyMap<string, Configuration>,
  report: DiagnosticCallback,
): ModuleCall | undefined {
  const name = readIdentifierLabel(block, report);
  if (name === undefined) return undefined;
  const attributes = new Map<string, Attribute>();
  for (const item of block.body.items) {
    if (item.kind === "attribute") attributes.set(item.name, item);
    else if (item.type !== "lifecycle") reportBlock(item, report);
  }
  if (!attributes.has("source")) {
    report(
      errorDiagnostic(
        "missing-module-source",
        `Missing source for module "${name}"`,
        'Add the location of the module, for example source = "./modules/web".',
        {
          range: block.header,
        },
      ),
    );
  }
  checkSource(attributes.get("source")?.expression, report);
  const source = readModuleSource(block);
  const dependsOn = attributes.get("depends_on");
  const inputs = [...attributes.values()].filter(
    (attribute) => !moduleMetaArguments.includes(attribute.name),
  );
  const configuration = source === undefined ? undefined : known.get(source);
  if (configuration !== undefined) checkInputs(name, block, inputs, configuration, report);
  return {
    name,
    source,
    configuration,
    forEach: attributes.get("for_each")?.expression,
    count: attributes.get("count")?.expression,
    inputs: new Map(inputs.map((input): [string, Expression] => [input.name, input.expression])),
    dependsOn: dependsOn === undefined ? [] : readDependencyAddresses(dependsOn, report),
    range: block.header,
  };
}

/** Reports a literal module source that is empty or not a string. */
function checkSource(source: Expression | undefined, report: DiagnosticCallback): void {
  const kind = source && describeLiteral(source);
  if (source === undefined || kind === undefined) return;
  const problem =
    kind !== "a string"
      ? `The source is ${kind}.`
      : literalString(source) === ""
        ? "The source is empty."
        : undefined;
  if (problem === undefined) return;
  report(
    errorDiagnostic(
      "invalid-module-source",
      "Invalid module source",
      `${problem} It must be a string with the location of the module, for example source = "./modules/web".`,
      { range: source },
    ),
  );
}

const reportBlock = (block: Block, report: DiagnosticCallback): void =>
  report(
    errorDiagnostic(
      "unsupported-block",
      `Unexpected ${quoted(block.type)} block in a module call`,
      `Module inputs are arguments, not blocks. Use ${block.type} = ….`,
      {
        range: block.header,
      },
    ),
  );

function checkInputs(
  name: string,
  block: Block,
  inputs: readonly Attribute[],
  { variables, incomplete, gaps }: Configuration,
  report: DiagnosticCallback,
): void {
  // A variable that appears to be missing may be in a part of the module that could not be parsed.
  if (incomplete || gaps !== undefined) return;
  const declared = [...variables.keys()].filter((one) => !isInternalName(one)).sort();
  const suggested = declared.filter((one) => !variables.get(one)!.isGenerated);
  // Unknown attributes in an input object are an error only for the modules that ship with Conn3x. For other circuit
  // modules, the evaluator warns about them.
  const isReadyMade = readyMadeName(readModuleSource(block) ?? "") !== undefined;
  for (const input of inputs) {
    if (declared.includes(input.name)) {
      if (isReadyMade) checkInputAttributes(input.expression, variables.get(input.name)!, report);
      continue;
    }
    report(
      errorDiagnostic(
        "undeclared-variable",
        `Module "${name}" has no variable ${quoted(input.name)}`,
        `The module does not declare a variable with this name. ${suggestOrListChoices(input.name, suggested)}`,
        { range: input.nameRange },
      ),
    );
  }
  for (const variable of variables.values()) {
    if (variable.default !== undefined || inputs.some((input) => input.name === variable.name)) continue;
    report(
      errorDiagnostic(
        "missing-variable-value",
        `Missing required variable "${variable.name}" for module "${name}"`,
        `The variable has no default value. Add ${variable.name} = … to the module block.`,
        {
          range: block.header,
        },
      ),
    );
  }
}
