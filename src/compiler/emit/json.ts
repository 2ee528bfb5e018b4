/** @module Emits a compiled configuration as equivalent OpenTofu files in JSON syntax. */
import { basename } from "node:path";
import type { Configuration, ParsedFile } from "../model.ts";
import { overrideFileName, withJsonHeader } from "../outputs/generated-file-header.ts";
import { getOutputName, listCircuitFiles, listCompiledBlocks, needsCompiling } from "./compiled-blocks.ts";
import { rewriteConcealedReferences } from "./concealed-references.ts";
import { providerSource } from "./hcl.ts";
import { BlockTree, blockToJson } from "./json-body.ts";
import { expressionToJson } from "./json-expression.ts";
import { getOverrideSource } from "./override-file.ts";

/**
 * Generates `NAME.circuit.tf.json` for each `NAME.circuit.hcl`. If needed, also generates `conn3x_override.tf.json`,
 * which declares the provider.
 *
 * @param configuration a configuration without errors
 * @returns the file contents, keyed by file name
 */
export function emitJson(configuration: Configuration): ReadonlyMap<string, string> {
  const outputs = new Map<string, string>();
  for (const source of listCircuitFiles(configuration)) {
    outputs.set(getOutputName(source, "json"), emitFile(source, configuration));
  }
  const source = getOverrideSource(configuration);
  if (source !== undefined) {
    const terraform = { required_providers: { conn3x: { source: providerSource } } };
    const settings = configuration.providerSettings.map(({ name, expression }) => [
      name,
      expressionToJson(expression),
    ]);
    const provider = settings.length === 0 ? {} : { provider: { conn3x: Object.fromEntries(settings) } };
    outputs.set(`${overrideFileName}.json`, withJsonHeader(source, { terraform, ...provider }));
  }
  return outputs;
}

function emitFile(source: ParsedFile, configuration: Configuration): string {
  const tree = new BlockTree();
  for (const item of source.body.items) {
    if (item.kind !== "block") continue;
    const blocks = needsCompiling(item)
      ? listCompiledBlocks(item, configuration)
      : [{ block: rewriteConcealedReferences(item), origin: undefined }];
    for (const { block, origin } of blocks) {
      tree.add([block.type, ...block.labels.map((label) => label.value)], blockToJson(block, origin));
    }
  }
  return withJsonHeader(basename(source.file.name), tree.toJson());
}
