/** @module Emits a compiled configuration as equivalent OpenTofu files in HCL syntax. */

import { basename } from "node:path";
import { formatText, haveSameTokens } from "../../lang/hcl/format/format.ts";
import type { Comment } from "../../lang/hcl/parse/parse.ts";
import { printBody, printBodyForFormatting } from "../../lang/hcl/print/print.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { withoutTrustedArgument } from "../declare/opentofu-blocks/remote-state-schema.ts";
import { buildProviderBlock } from "../lower/provider-settings.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration, ParsedFile } from "../model.ts";
import { overrideFileName, withHeader, withoutHeader } from "../outputs/generated-file-header.ts";
import { rewriteCircuitHosts } from "../per-host/circuit-hosts-references.ts";
import { rewriteCircuitSteps } from "../per-host/circuit-steps-references.ts";
import { isJsonSource } from "../source/configuration-files.ts";
import {
  getOutputName,
  listCircuitFiles,
  listCompiledBlocks,
  needsCompiling,
  prepareBlock,
} from "./compiled-blocks.ts";
import { rewriteConcealedReferencesInText } from "./concealed-references.ts";
import type { EmitOptions } from "./emit-options.ts";
import { getGeneratedProviderSource, getOverrideSource, listSourceOverrides } from "./override-file.ts";
import { relocateBlock } from "./relocate-block.ts";
import { wrapInBody } from "./resource-block.ts";
import { emitSecretsProvider, withSecretsProvider } from "./secrets-provider.ts";
import { printSourceCheck } from "./source-check.ts";
import { attachComments } from "./source-comments.ts";

/**
 * Generates `NAME.circuit.tf` for each `NAME.circuit.hcl`. If needed, also generates `conn3x_override.tf`, which
 * declares the provider. The output is deterministic.
 *
 * @param configuration a configuration without errors
 * @returns the file contents, keyed by file name
 */
export function emitHcl(
  configuration: Configuration,
  options: EmitOptions = {},
): ReadonlyMap<string, string> {
  const outputs = new Map<string, string>();
  for (const source of listCircuitFiles(configuration)) {
    outputs.set(getOutputName(source, "hcl"), emitFile(source, configuration, options));
  }
  const source = getOverrideSource(configuration);
  if (source !== undefined)
    outputs.set(overrideFileName, withHeader(source, emitOverride(configuration, options)));
  return new Map([
    ...outputs,
    ...emitSecretsProvider(configuration, options, (block) => prepareBlock(block, configuration)),
  ]);
}

function emitOverride(configuration: Configuration, options: EmitOptions): string {
  const { providerSettings } = configuration;
  const source = getGeneratedProviderSource(configuration, options);
  const blocks: string[] = [];
  if (source !== undefined) {
    const build = buildAt(configuration.sources[0]!.body);
    const entry = printBody(build.body([build.attribute("source", build.string(source))]));
    blocks.push(`terraform {\nrequired_providers {\nconn3x = {\n${entry}}\n}\n}\n`);
  }
  if (providerSettings.length > 0) {
    blocks.push(printBody(wrapInBody(buildProviderBlock(...providerSettings))));
  }
  for (const [name, path] of listSourceOverrides(configuration)) {
    const build = buildAt(configuration.sources[0]!.body);
    blocks.push(
      `module "${name}" {\n${printBody(build.body([build.attribute("source", build.string(path))]))}}\n`,
    );
  }
  return formatText(blocks.join("\n"));
}

function emitFile(
  source: ParsedFile,
  configuration: Configuration,
  { sourceDirectory, packageChecksum, readExisting }: EmitOptions,
): string {
  const name = basename(source.file.name);
  const isRewritten = configuration.original?.sources.includes(source) === false;
  const text =
    isJsonSource(name) || isRewritten
      ? printSyntaxTree(source, configuration)
      : replaceCircuits(source, configuration);
  const check =
    sourceDirectory === undefined ? "" : printSourceCheck(source.file, sourceDirectory, packageChecksum);
  const unformatted = text + check;
  const existing = withoutHeader(readExisting?.(getOutputName(source, "hcl")) ?? "");
  const isUpToDate = existing !== undefined && haveSameTokens(unformatted, existing);
  return withHeader(name, isUpToDate ? existing : formatText(unformatted));
}

/** Returns the text of an HCL file with each `circuit` block replaced by the OpenTofu blocks that it compiles to. */
function replaceCircuits(source: ParsedFile, configuration: Configuration): string {
  const { text } = source.file;
  let written = "";
  let from = 0;
  for (const item of source.body.items) {
    if (item.kind !== "block") continue;
    written += text.slice(from, item.start);
    written += needsCompiling(item)
      ? emitCircuit(item, configuration, source.comments)
      : rewriteCircuitHosts(withSecretsProvider(item, configuration)) === item &&
          rewriteCircuitSteps(item, configuration) === item &&
          relocateBlock(withoutTrustedArgument(item), configuration) === item
        ? rewriteConcealedReferencesInText(item)
        : printBlock(item, configuration);
    from = item.end;
  }
  return written + text.slice(from);
}

/**
 * Prints a JSON source file or a rewritten file as HCL, with each `circuit` block replaced by the OpenTofu blocks that
 * it compiles to.
 */
const printSyntaxTree = (source: ParsedFile, configuration: Configuration): string =>
  `${source.body.items
    .filter((item) => item.kind === "block")
    .map((block) =>
      needsCompiling(block)
        ? emitCircuit(block, configuration, source.comments)
        : printBlock(block, configuration),
    )
    .join("\n\n")}\n`;

const printBlock = (block: Block, configuration: Configuration): string =>
  printBodyForFormatting(
    wrapInBody(prepareBlock(withSecretsProvider(block, configuration), configuration)),
  ).trimEnd();

function emitCircuit(block: Block, configuration: Configuration, comments: readonly Comment[]): string {
  const compiled = listCompiledBlocks(block, configuration);
  const { blocks, general } = attachComments(
    block,
    compiled.map((one) => one.block),
    comments,
  );
  const printed = blocks.map(
    (one, index) => `# ${compiled[index]!.origin}\n${printBodyForFormatting(wrapInBody(one)).trimEnd()}`,
  );
  return [...(general.length === 0 ? [] : [general.join("\n")]), ...printed].join("\n\n");
}
