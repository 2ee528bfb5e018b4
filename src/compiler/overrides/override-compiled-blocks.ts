/**
 * @module Applies override files to the resources and module calls that circuits compile to. OpenTofu and Terraform
 * merge them into the compiled files, so the embedded engine must merge them into the model.
 */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import { checkSettings } from "../check/settings.ts";
import type { DeclarationContext, DirectoryDeclarations } from "../declare/collect-declarations.ts";
import { checkLifecycle } from "../declare/conditions.ts";
import { readLoginArgument } from "../declare/opentofu-blocks/login-argument.ts";
import { declareModule } from "../declare/opentofu-blocks/module.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { CompiledMembers, ModuleCall, Resource } from "../model.ts";
import { collectUnknownFeatures } from "../source/unknown-features.ts";
import { explainUnsupportedBlock } from "../source/unsupported-blocks.ts";
import { getItemName, isLifecycle, mergeBlock, reportUnsupportedOverride } from "./merge-block.ts";

/**
 * Merges override blocks into the compiled resources and module calls, and reports the overrides that match nothing.
 *
 * @param overrides the blocks and local values that matched no hand-written declaration
 * @param found receives the overrides that only an external engine supports
 */
export function overrideCompiledBlocks(
  compiled: CompiledMembers,
  overrides: readonly (Attribute | Block)[],
  found: Pick<DirectoryDeclarations, "unsupportedBlocks" | "skipped">,
  context: DeclarationContext,
): CompiledMembers {
  const [resources, calls] = [[...compiled.resources], [...compiled.calls]];
  const reportOwn = collectUnknownFeatures(found.unsupportedBlocks, context.report);
  for (const override of overrides) {
    if (override.kind === "attribute" && /^conn3x_.*_checksum$/.test(override.name)) {
      const detail = `The local value ${quoted(override.name)} checks that a compiled file is up to date, so it cannot be overridden. Remove the override and run "conn3x compile".`;
      reportUnsupportedOverride(detail, override.nameRange, context.report);
      continue;
    }
    const address = getAddress(override);
    const resource = resources.findIndex((one) => `resource.${one.address}` === address);
    const call = calls.findIndex(({ name }) => `module.${name}` === address);
    if (override.kind === "attribute" || (resource === -1 && call === -1)) {
      const isIntact = found.skipped.blocks.size + found.skipped.members.size === 0;
      if (isIntact) context.report(missingOriginalError(override));
      continue;
    }
    if (!keepsInstances(override, context.report)) continue;
    const reason = explainUnsupportedBlock(override);
    if (reason !== undefined) found.unsupportedBlocks.push({ block: override, reason });
    // The compiled part of a merged block has already been checked.
    const report: DiagnosticCallback = (problem) => {
      if (problem.range?.file === override.file) reportOwn(problem);
    };
    if (call !== -1) calls[call] = overrideCall(calls[call]!, override, { ...context, report });
    else if (reason === undefined)
      resources[resource] = overrideResource(resources[resource]!, override, { ...context, report });
  }
  return { resources, calls };
}

const getAddress = (item: Attribute | Block): string =>
  item.kind === "attribute"
    ? `local.${item.name}`
    : [item.type, ...item.labels.map(({ value }) => value)].join(".");

/** Reports `for_each` and `count`, because handlers and later steps find the instances of a step by their host. */
function keepsInstances({ body }: Block, report: DiagnosticCallback): boolean {
  const item = body.items.find((one) => ["for_each", "count"].includes(getItemName(one)));
  if (item === undefined) return true;
  const detail = `The circuit determines the instances of this block, so an override file cannot set "${getItemName(item)}". Override the variable or local value that the circuit uses in "hosts", "for_each" or "when" instead.`;
  reportUnsupportedOverride(detail, item, report);
  return false;
}

function overrideResource(resource: Resource, override: Block, context: DeclarationContext): Resource {
  const { kinds, report } = context;
  const build = buildAt(resource.range);
  const ownLifecycle =
    resource.lifecycle === undefined ? [] : [build.block("lifecycle", resource.lifecycle.items)];
  const { body } = mergeBlock(
    build.block("resource", [...resource.body.items, ...ownLifecycle]),
    { ...override, body: readLoginArgument(override.body, report) },
    report,
  );
  const lifecycle = body.items.find(isLifecycle);
  if (lifecycle !== undefined) checkLifecycle(lifecycle, "hosts", report);
  const settings = { ...resource.body, items: body.items.filter((item) => !isLifecycle(item)) };
  const { schema } = kinds.get(resource.type)!;
  checkSettings(settings, schema, { blockName: resource.type, block: override, isResource: true }, report);
  return { ...resource, body: settings, lifecycle: lifecycle?.body };
}

function overrideCall(
  call: ModuleCall,
  override: Block,
  { modules, report }: DeclarationContext,
): ModuleCall {
  const hostArguments = call.member?.hostArguments ?? [];
  const fixed = hostArguments.length === 0 ? [] : ["source", ...hostArguments];
  const conflict = override.body.items.find((item) => fixed.includes(getItemName(item)));
  if (conflict !== undefined) {
    const detail = `The module is compiled for arguments that differ between hosts, so an override file cannot set "${getItemName(conflict)}". Change the module block in the circuit instead.`;
    reportUnsupportedOverride(detail, conflict, report);
    return call;
  }
  const build = buildAt(call.range);
  const inputs = [...call.inputs].map(([name, value]) => build.attribute(name, value));
  const source = call.source === undefined ? [] : [build.attribute("source", build.string(call.source))];
  const original = { ...build.block("module", [...source, ...inputs]), labels: override.labels };
  const merged = declareModule(mergeBlock(original, override, report), modules, report);
  if (merged === undefined) return call;
  return { ...call, source: merged.source, configuration: merged.configuration, inputs: merged.inputs };
}

function missingOriginalError(item: Attribute | Block) {
  const [name, range] =
    item.kind === "attribute"
      ? [`local value ${quoted(item.name)}`, item.nameRange]
      : [[item.type, ...item.labels.map(({ value }) => quoted(value))].join(" "), item.header];
  const hint =
    item.kind === "block" && (item.type === "resource" || item.type === "module")
      ? " The steps and module calls of a circuit have names of the form CIRCUIT__NAME."
      : "";
  return errorDiagnostic(
    "missing-override-base",
    "Missing declaration to override",
    `An override file can only change existing declarations, but no other source file declares this ${name}. Correct the name, or move the declaration to a file that is not an override file.${hint}`,
    { range },
  );
}
