/** @module Emits a compiled configuration as equivalent OpenTofu files in JSON syntax. */

import { basename } from "node:path";
import type { Configuration, ParsedFile } from "../model.ts";
import { overrideFileName, withJsonHeader } from "../outputs/generated-file-header.ts";
import {
  getOutputName,
  listCircuitFiles,
  listCompiledBlocks,
  needsCompiling,
  prepareBlock,
} from "./compiled-blocks.ts";
import type { EmitOptions } from "./emit-options.ts";
import { BlockTree, blockToJson } from "./json-body.ts";
import { expressionToJson } from "./json-expression.ts";
import { getGeneratedProviderSource, getOverrideSource, listSourceOverrides } from "./override-file.ts";
import { emitSecretsProvider, withSecretsProvider } from "./secrets-provider.ts";
import { sourceCheckToJson } from "./source-check.ts";

/**
 * Generates `NAME.circuit.tf.json` for each `NAME.circuit.hcl`. If needed, also generates `conn3x_override.tf.json`,
 * which declares the provider.
 *
 * @param configuration a configuration without errors
 * @returns the file contents, keyed by file name
 */
export function emitJson(
  configuration: Configuration,
  options: EmitOptions = {},
): ReadonlyMap<string, string> {
  const outputs = new Map<string, string>();
  for (const source of listCircuitFiles(configuration)) {
    outputs.set(getOutputName(source, "json"), emitFile(source, configuration, options));
  }
  const source = getOverrideSource(configuration);
  if (source !== undefined) {
    const address = getGeneratedProviderSource(configuration, options);
    const terraform = address && { required_providers: { conn3x: { source: address } } };
    const settings = configuration.providerSettings.map(({ name, expression }) => [
      name,
      expressionToJson(expression),
    ]);
    const provider = settings.length === 0 ? {} : { provider: { conn3x: Object.fromEntries(settings) } };
    const calls = listSourceOverrides(configuration).map(([name, path]) => [name, { source: path }]);
    const module = calls.length === 0 ? {} : { module: Object.fromEntries(calls) };
    outputs.set(`${overrideFileName}.json`, withJsonHeader(source, { terraform, ...provider, ...module }));
  }
  return new Map([
    ...outputs,
    ...emitSecretsProvider(configuration, options, (block) => prepareBlock(block, configuration)),
  ]);
}

function emitFile(
  source: ParsedFile,
  configuration: Configuration,
  { sourceDirectory, packageChecksum }: EmitOptions,
): string {
  const tree = new BlockTree();
  for (const item of source.body.items) {
    if (item.kind !== "block") continue;
    const blocks = needsCompiling(item)
      ? listCompiledBlocks(item, configuration)
      : [{ block: prepareBlock(withSecretsProvider(item, configuration), configuration), origin: undefined }];
    for (const { block, origin } of blocks) {
      tree.add([block.type, ...block.labels.map((label) => label.value)], blockToJson(block, origin));
    }
  }
  if (sourceDirectory !== undefined)
    tree.add(["locals"], sourceCheckToJson(source.file, sourceDirectory, packageChecksum));
  return withJsonHeader(basename(source.file.name), tree.toJson());
}
