/**
 * @module The front of the compiler: a configuration directory → its {@link Configuration} (`loadConfiguration`) → HCL or JSON
 * for other engines (`emitTree`, `writeOutputs`). The embedded engine evaluates the model itself.
 */

// The model: what a configuration means.
export type {
  Address,
  Allowance,
  AnalyzerBlock,
  Backend,
  Circuit,
  Condition,
  Configuration,
  Import,
  Lost,
  ModuleCall,
  Moved,
  NamedExpression,
  Output,
  Removed,
  Resource,
  Variable,
} from "./model.ts";
export { loadConfiguration } from "./source/load.ts";
export { checkReadyMade, readyMadeDirectory, readyMadeNames } from "./source/module-source.ts";

// Output for OpenTofu and Terraform, as HCL or JSON files.
export { emitHcl, providerSource } from "./emit/hcl.ts";
export { emitJson } from "./emit/json.ts";
export { allDirectories, type DirectoryOutputs, emitTree } from "./emit/tree.ts";
export { readHeader, withSourceIn } from "./outputs/generated.ts";
export { removeLeftOutputs } from "./outputs/left-outputs.ts";
export { type FileAction, type OutputPlan, planOutputs } from "./outputs/outputs.ts";
export { checkOutputs, writeOutputs } from "./outputs/write-outputs.ts";
export { embeddedOnly, noEffectWithEngines } from "./source/embedded-only.ts";

// Helpers over the model that the engine needs to evaluate it.
export { readAddress } from "./address.ts";
export { failedWhenText, isGenerated, whenVariable } from "./calls/interface.ts";
export { isLost } from "./check/references.ts";
export { readDynamic, typeOfBlocks } from "./declare/dynamic-block.ts";
export { fileAndLine } from "./declare/labels.ts";
export { literalKey, literalString } from "./hosts/literal.ts";
export { expressionsOf } from "./lower/expressions.ts";
export { expressionsIn } from "./lower/expressions.ts";
export { rewriteBody, rewriteExpression, visitExpression } from "./lower/rewrite.ts";
export { byOwnKeyRoot, onHostRoot } from "./lower/step-instances.ts";
export { hostsLocalName, givenHostsLocalName, isHostsLocalName, splitResourceName } from "./names.ts";

// The JSON syntax, for programs that write configurations.
export { BlockTree } from "./emit/json-body.ts";
export { expressionJson, sourceJson } from "./emit/json-expression.ts";
export { attributeForm } from "./json/forms.ts";
export { resourceName } from "./names.ts";

// JSON with positions, for files with values.
export { setTwice } from "./json/body.ts";
export { nativeText } from "./json/tree.ts";
export { parseJson } from "./json/parse.ts";
export { requiredVersionProblem } from "./source/required-version.ts";
export { isOverride } from "./source/source-set.ts";
