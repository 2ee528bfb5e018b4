/** @module Collects the declarations in a directory's files, grouped by block type. References are resolved later. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { providerBlock } from "../../host/login/index.ts";
import type { Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { isEmptyAlias } from "../check/provider-inputs.ts";
import { checkSettings } from "../check/settings.ts";
import type { EphemeralResource } from "../ephemeral-model.ts";
import { resourceName } from "../generated-names.ts";
import type {
  AnalyzerBlock,
  BackendBlock,
  CheckBlock,
  Configuration,
  ImportBlock,
  ModuleCall,
  MovedBlock,
  NamedExpression,
  OutputBlock,
  ParsedFile,
  RemovedBlock,
  Resource,
  SkippedDeclarations,
  VariableBlock,
} from "../model.ts";
import type { ProcedureSummary } from "../procedure-model.ts";
import { getSourceType } from "../source/configuration-files.ts";
import { findSkippedNames, hasGap } from "../source/syntax-error-ranges.ts";
import { checkUnknownFeature, collectUnknownFeatures } from "../source/unknown-features.ts";
import { explainUnsupportedBlock, isBackend, topLevelTypes } from "../source/unsupported-blocks.ts";
import { declareAnalyzer } from "./analyzer.ts";
import { declareCircuit } from "./circuit.ts";
import { type CircuitDeclaration, type KindRegistry, listMaintenanceActions } from "./declaration.ts";
import { checkNoLabels } from "./labels.ts";
import { declareCheck } from "./opentofu-blocks/check.ts";
import { declareEphemeralResource } from "./opentofu-blocks/ephemeral-resource.ts";
import { declareLocals, declareOutput } from "./opentofu-blocks/locals-and-outputs.ts";
import { declareModule } from "./opentofu-blocks/module.ts";
import {
  declareImport,
  declareMoved,
  declareRemoved,
} from "./opentofu-blocks/moved-removed-import-blocks.ts";
import { declareResource } from "./opentofu-blocks/resource.ts";
import { declareVariable } from "./opentofu-blocks/variable.ts";
import { declareProcedure, summarizeProcedure } from "./procedure.ts";

/** The blocks declared in one directory, before the `circuit` blocks are compiled to OpenTofu resources. */
export interface DirectoryDeclarations {
  readonly circuits: CircuitDeclaration[];
  /** The procedures that are not being compiled. */
  readonly procedures: ProcedureSummary[];
  readonly resources: Resource[];
  readonly ephemeralResources: EphemeralResource[];
  readonly variables: VariableBlock[];
  readonly locals: NamedExpression[];
  readonly outputs: OutputBlock[];
  readonly modules: ModuleCall[];
  readonly moved: MovedBlock[];
  readonly removed: RemovedBlock[];
  readonly imports: ImportBlock[];
  readonly checks: CheckBlock[];
  readonly analyzers: AnalyzerBlock[];
  readonly backends: BackendBlock[];
  readonly fleets: Block[];
  readonly encryption: Block[];
  readonly providers: Block[];
  readonly unsupportedBlocks: { readonly block: Block; readonly reason: string }[];
  /** The declarations that were skipped because of errors, all of which have been reported. */
  readonly skipped: {
    readonly [Key in keyof SkippedDeclarations]: SkippedDeclarations[Key] extends ReadonlySet<infer Name>
      ? Set<Name>
      : never;
  };
}

export interface DeclarationContext {
  readonly kinds: KindRegistry;
  /** The configurations of local modules, keyed by `source` as written. */
  readonly modules: ReadonlyMap<string, Configuration>;
  readonly report: DiagnosticCallback;
  /** The `procedure` block to read as a circuit. */
  readonly procedure?: Block | undefined;
}

/** Reads all top-level blocks of the given files, and reports the invalid ones. */
export function declareAll(
  sources: readonly ParsedFile[],
  context: DeclarationContext,
): DirectoryDeclarations {
  const found: DirectoryDeclarations = {
    circuits: [],
    procedures: [],
    resources: [],
    ephemeralResources: [],
    variables: [],
    locals: [],
    outputs: [],
    modules: [],
    moved: [],
    removed: [],
    imports: [],
    checks: [],
    analyzers: [],
    backends: [],
    fleets: [],
    encryption: [],
    providers: [],
    unsupportedBlocks: [],
    skipped: { blocks: new Set(), members: new Set() },
  };
  const report = collectUnknownFeatures(found.unsupportedBlocks, context.report);
  for (const { body } of sources) {
    const blocks = readTopLevelBlocks(body, report);
    if (blocks.length < body.items.filter(({ kind }) => kind === "block").length || body.gaps !== undefined)
      found.skipped.blocks.add("anything");
    for (const block of blocks) declare(block, found, { ...context, report });
  }
  return found;
}

/**
 * The block types that are always processed, even if they use a feature that Conn3x's built-in engine does not support.
 * Skipping them could make valid references appear undeclared.
 */
const alwaysReadBlockTypes: readonly string[] = [
  "variable",
  "output",
  "module",
  "moved",
  "removed",
  "import",
  "check",
  "terraform",
  "tofu",
];

function declare(block: Block, found: DirectoryDeclarations, context: DeclarationContext): void {
  if (!checkLabelCount(block, context.report)) {
    if (block.type !== "provider") found.skipped.blocks.add("resource");
    return;
  }
  const unsupported = findUnsupported(block);
  found.unsupportedBlocks.push(...unsupported);
  // An ephemeral resource that only external engines can open may still need the second provider configuration.
  const isOwnEphemeral = block.type === "ephemeral" && block.labels[0]!.value.startsWith("conn3x_");
  if (unsupported.length > 0 && !alwaysReadBlockTypes.includes(block.type) && !isOwnEphemeral) return;
  if (Object.hasOwn(readerByBlockType, block.type)) readerByBlockType[block.type]!(block, found, context);
}

/** A function that adds the declarations of one block to `found`. */
type BlockReader = (block: Block, found: DirectoryDeclarations, context: DeclarationContext) => void;

const readerByBlockType: Readonly<Record<string, BlockReader>> = {
  circuit: (block, found, { kinds, modules, report }) => {
    checkInCircuitFile(block, "A circuit", report);
    addCircuit(declareCircuit(block, kinds, modules, report), found);
  },
  procedure: (block, found, context) => {
    if (block.header === context.procedure?.header)
      return addCircuit(declareProcedure(block, context.kinds, context.modules, context.report), found);
    checkInCircuitFile(block, "A procedure", context.report);
    pushIfDefined(found.procedures, summarizeProcedure(block, context.report));
  },
  variable: (block, found, { report }) => {
    if (!pushIfDefined(found.variables, declareVariable(block, report))) found.skipped.blocks.add("variable");
  },
  locals: (block, found, { report }) => {
    found.locals.push(...declareLocals(block, report));
    if (block.body.gaps !== undefined) found.skipped.blocks.add("local");
  },
  output: (block, found, { report }) => void pushIfDefined(found.outputs, declareOutput(block, report)),
  provider: (block, found, { report }) => {
    checkProvider(block, report);
    // An empty alias only breaks a cycle in OpenTofu and Terraform. The embedded engine has no such cycle.
    if (!isEmptyAlias(block)) found.providers.push(block);
  },
  resource: (block, found, { kinds, report }) => {
    if (!pushIfDefined(found.resources, declareResource(block, kinds, report)))
      found.skipped.blocks.add("resource");
    if (hasGap(block)) found.skipped.members.add(block.labels[1]!.value);
  },
  ephemeral: (block, found, { report }) => {
    if (!pushIfDefined(found.ephemeralResources, declareEphemeralResource(block, report)))
      found.skipped.blocks.add("resource");
  },
  module: (block, found, { modules, report }) => {
    if (!pushIfDefined(found.modules, declareModule(block, modules, report)))
      found.skipped.blocks.add("module");
  },
  moved: (block, found, { report }) => void pushIfDefined(found.moved, declareMoved(block, report)),
  removed: (block, found, { report }) => void pushIfDefined(found.removed, declareRemoved(block, report)),
  import: (block, found, { report }) => void pushIfDefined(found.imports, declareImport(block, report)),
  check: (block, found, { report }) => void pushIfDefined(found.checks, declareCheck(block, report)),
  analyzer: (block, found, { report }) => {
    checkInCircuitFile(block, "An analyzer", report);
    pushIfDefined(found.analyzers, declareAnalyzer(block, report));
  },
  fleet: (block, found, { report }) => {
    checkInCircuitFile(block, "A fleet block", report);
    found.fleets.push(block);
  },
  terraform: readSettings,
  tofu: readSettings,
  data: (block, found, { kinds, report }) => {
    if (!pushIfDefined(found.resources, declareResource(block, kinds, report)))
      found.skipped.blocks.add("resource");
  },
};

/** Appends a value to a list unless it is undefined. Returns whether the value was appended. */
function pushIfDefined<T>(list: T[], value: T | undefined): boolean {
  if (value === undefined) return false;
  list.push(value);
  return true;
}

function addCircuit(circuit: CircuitDeclaration | undefined, found: DirectoryDeclarations): void {
  if (circuit === undefined) {
    found.skipped.blocks.add("resource");
    return;
  }
  found.circuits.push(circuit);
  recordSkippedMembers(circuit, found);
  found.unsupportedBlocks.push(
    ...[...circuit.moves, ...circuit.calls].flatMap((inner) => findUnsupported(inner.block)),
  );
}

function readSettings(block: Block, found: DirectoryDeclarations): void {
  found.backends.push(...findBackends(block));
  for (const item of block.body.items)
    if (item.kind === "block" && item.type === "encryption") found.encryption.push(item);
}

const findBackends = ({ body }: Block): readonly BackendBlock[] =>
  body.items.flatMap((item) =>
    item.kind === "block" && isBackend(item)
      ? [{ type: item.labels[0]!.value, body: item.body, range: item.header }]
      : [],
  );

/** The labels that each block type requires. They are validated even if the block is then skipped as unsupported. */
const requiredLabels: Readonly<Record<string, readonly string[]>> = {
  provider: ["name"],
  data: ["type", "name"],
  ephemeral: ["type", "name"],
  resource: ["type", "name"],
};

function checkLabelCount(block: Block, report: DiagnosticCallback): boolean {
  const { type, labels, header } = block;
  if (type === "terraform" || type === "tofu") checkNoLabels(block, report);
  const wanted = Object.hasOwn(requiredLabels, type) ? requiredLabels[type] : undefined;
  if (wanted === undefined || labels.length === wanted.length) return true;
  const form = [type, ...wanted.map(quoted), "{ … }"].join(" ");
  const range = labels[wanted.length] ?? header;
  report(
    errorDiagnostic(
      "invalid-block-labels",
      `Invalid ${type} block labels`,
      `The block must have the form ${form}.`,
      { range },
    ),
  );
  return false;
}

/** Records the steps and handlers whose resources are missing or incomplete because of errors. */
function recordSkippedMembers(circuit: CircuitDeclaration, { skipped }: DirectoryDeclarations): void {
  const { name, steps, handlers } = circuit;
  for (const member of [...steps, ...handlers, ...listMaintenanceActions(circuit)]) {
    if (member.kind === undefined || hasGap(member.block))
      skipped.members.add(resourceName(name, member.name));
  }
  const { labels, isOpen } = findSkippedNames(circuit);
  for (const label of labels) skipped.members.add(resourceName(name, label));
  if (isOpen) skipped.blocks.add("resource");
}

/** The meta-arguments of a provider block. OpenTofu handles them, so they are not in the provider's schema. */
const providerMetaArguments: readonly string[] = ["alias", "version", "for_each"];

function checkProvider(block: Block, report: DiagnosticCallback): void {
  const items = block.body.items.filter(
    (item) => item.kind === "block" || !providerMetaArguments.includes(item.name),
  );
  checkSettings({ ...block.body, items }, providerBlock, { blockName: 'provider "conn3x"', block }, report);
}

function findUnsupported(block: Block): DirectoryDeclarations["unsupportedBlocks"] {
  const reason = explainUnsupportedBlock(block);
  return reason === undefined ? [] : [{ block, reason }];
}

/**
 * Reports a Conn3x-specific block, such as `circuit`, in a `.tf` file. OpenTofu reads those files directly and would
 * reject the block.
 */
function checkInCircuitFile(block: Block, description: string, report: DiagnosticCallback): void {
  if (getSourceType(block.file.name) === "circuit") return;
  report(
    errorDiagnostic(
      "extension-in-opentofu-file",
      `${description} is not allowed in an OpenTofu file`,
      "OpenTofu reads this file directly and does not support this block type. Move the block to a file whose name ends in .circuit.hcl.",
      { range: block.header },
    ),
  );
}

/** The blocks that end up at the top level if a circuit is closed too early. */
const circuitBlockTypes: readonly string[] = ["step", "handler", "maintenance", "rollout", "ssh"];

function readTopLevelBlocks(body: HclBody, report: DiagnosticCallback): readonly Block[] {
  return body.items.filter((item): item is Block => {
    if (item.kind === "attribute") {
      report(
        errorDiagnostic(
          "top-level-argument",
          `Unexpected top-level argument ${quoted(item.name)}`,
          "Only blocks are allowed at the top level of a file. To define a named value, put it in a locals { … } block.",
          { range: item.nameRange },
        ),
      );
      return false;
    }
    if (topLevelTypes.includes(item.type)) return true;
    const feature = checkUnknownFeature(
      item,
      [...topLevelTypes, ...circuitBlockTypes],
      "the top level of a file",
    );
    report(
      feature ??
        errorDiagnostic(
          "unsupported-block",
          `Unknown block ${quoted(item.type)}`,
          `Blocks of this type are not allowed at the top level of a file. ${suggestOrListChoices(item.type, topLevelTypes)}`,
          { range: item.typeRange },
        ),
    );
    return feature !== undefined;
  });
}
