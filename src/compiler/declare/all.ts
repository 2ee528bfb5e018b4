/**
 * @module Collects what the files of a directory declare, by type of block. References are not resolved yet.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestion } from "../../diagnostics/nearest.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import { providerBlock } from "../../host/login/index.ts";
import type { Block, Body } from "../../lang/hcl/tree.ts";
import { checkSettings } from "../check/settings.ts";
import type {
  AnalyzerBlock,
  Backend,
  Check,
  Configuration,
  Import,
  ModuleCall,
  Moved,
  NamedExpression,
  Output,
  ParsedFile,
  Removed,
  Resource,
  SkippedDeclarations,
  Variable,
} from "../model.ts";
import { resourceName } from "../names.ts";
import { findSkippedNames, hasGap } from "../source/gaps.ts";
import { getSourceType } from "../source/source-set.ts";
import { explainUnsupportedBlock, isBackend, topLevelTypes } from "../source/unsupported-blocks.ts";
import { declareAnalyzer } from "./analyzer.ts";
import { declareCheck } from "./check.ts";
import { declareCircuit } from "./circuit.ts";
import type { CircuitDeclaration, KindRegistry } from "./declaration.ts";
import { checkNoLabels } from "./labels.ts";
import { declareModule } from "./module.ts";
import { declareImport, declareMoved, declareRemoved } from "./moves.ts";
import { declareResource } from "./resource.ts";
import { declareLocals, declareOutput } from "./values.ts";
import { declareVariable } from "./variable.ts";

export interface Declarations {
  readonly circuits: CircuitDeclaration[];
  readonly resources: Resource[];
  readonly variables: Variable[];
  readonly locals: NamedExpression[];
  readonly outputs: Output[];
  readonly modules: ModuleCall[];
  readonly moved: Moved[];
  readonly removed: Removed[];
  readonly imports: Import[];
  readonly checks: Check[];
  readonly analyzers: AnalyzerBlock[];
  readonly backends: Backend[];
  readonly providers: Block[];
  readonly foreign: { readonly block: Block; readonly why: string }[];
  /** What could not be understood; each case was reported. */
  readonly lost: {
    readonly [Key in keyof SkippedDeclarations]: SkippedDeclarations[Key] extends ReadonlySet<infer Name>
      ? Set<Name>
      : never;
  };
}

export interface DeclarationContext {
  readonly kinds: KindRegistry;
  /** Configurations of local modules, by `source` as written. */
  readonly modules: ReadonlyMap<string, Configuration>;
  readonly report: Report;
}

export function declareAll(sources: readonly ParsedFile[], context: DeclarationContext): Declarations {
  const { report } = context;
  const found: Declarations = {
    circuits: [],
    resources: [],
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
    providers: [],
    foreign: [],
    lost: { blocks: new Set(), members: new Set() },
  };
  for (const { body } of sources) {
    const blocks = readTopLevelBlocks(body, report);
    if (blocks.length < body.items.filter(({ kind }) => kind === "block").length || body.gaps !== undefined)
      found.lost.blocks.add("anything");
    for (const block of blocks) declare(block, found, context);
  }
  return found;
}

/** Blocks that are read even where the embedded engine does not act on them: other blocks may refer to them. */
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

function declare(block: Block, found: Declarations, context: DeclarationContext): void {
  if (!checkLabelCount(block, context.report)) {
    if (block.type !== "provider") found.lost.blocks.add("resource");
    return;
  }
  const unsupported = findUnsupported(block);
  found.foreign.push(...unsupported);
  if (unsupported.length > 0 && !alwaysReadBlockTypes.includes(block.type)) return;
  readerByBlockType[block.type]?.(block, found, context);
}

/** Adds what one block declares to `found`. */
type BlockReader = (block: Block, found: Declarations, context: DeclarationContext) => void;

const readerByBlockType: Readonly<Record<string, BlockReader>> = {
  circuit: addCircuit,
  variable: (block, found, { report }) => {
    if (!pushIfDefined(found.variables, declareVariable(block, report))) found.lost.blocks.add("variable");
  },
  locals: (block, found, { report }) => {
    found.locals.push(...declareLocals(block, report));
    if (block.body.gaps !== undefined) found.lost.blocks.add("local");
  },
  output: (block, found, { report }) => void pushIfDefined(found.outputs, declareOutput(block, report)),
  provider: (block, found, { report }) => {
    checkProvider(block, report);
    found.providers.push(block);
  },
  resource: (block, found, { kinds, report }) => {
    if (!pushIfDefined(found.resources, declareResource(block, kinds, report)))
      found.lost.blocks.add("resource");
    if (hasGap(block)) found.lost.members.add(block.labels[1]!.value);
  },
  module: (block, found, { modules, report }) => {
    if (!pushIfDefined(found.modules, declareModule(block, modules, report))) found.lost.blocks.add("module");
  },
  moved: (block, found, { report }) => void pushIfDefined(found.moved, declareMoved(block, report)),
  removed: (block, found, { report }) => void pushIfDefined(found.removed, declareRemoved(block, report)),
  import: (block, found, { report }) => void pushIfDefined(found.imports, declareImport(block, report)),
  check: (block, found, { report }) => void pushIfDefined(found.checks, declareCheck(block, report)),
  analyzer: (block, found, { report }) => {
    checkInCircuitFile(block, "An analyzer", report);
    pushIfDefined(found.analyzers, declareAnalyzer(block, report));
  },
  terraform: (block, found) => void found.backends.push(...findBackends(block)),
  tofu: (block, found) => void found.backends.push(...findBackends(block)),
  data: (block, found, { kinds, report }) => {
    if (!pushIfDefined(found.resources, declareResource(block, kinds, report)))
      found.lost.blocks.add("resource");
  },
};

/** @returns whether there is something to put into the list */
function pushIfDefined<T>(list: T[], value: T | undefined): boolean {
  if (value === undefined) return false;
  list.push(value);
  return true;
}

function addCircuit(block: Block, found: Declarations, { kinds, modules, report }: DeclarationContext): void {
  checkInCircuitFile(block, "A circuit", report);
  const circuit = declareCircuit(block, kinds, modules, report);
  if (circuit === undefined) {
    found.lost.blocks.add("resource");
    return;
  }
  found.circuits.push(circuit);
  recordSkippedMembers(circuit, found);
  found.foreign.push(
    ...[...circuit.moves, ...circuit.calls].flatMap((inner) => findUnsupported(inner.block)),
  );
}

const findBackends = ({ body }: Block): readonly Backend[] =>
  body.items.flatMap((item) =>
    item.kind === "block" && isBackend(item)
      ? [{ type: item.labels[0]!.value, body: item.body, range: item.header }]
      : [],
  );

/** Labels of block types whose content may be left unread: their labels are checked here. */
const requiredLabels: Readonly<Record<string, readonly string[]>> = {
  provider: ["name"],
  data: ["type", "name"],
  ephemeral: ["type", "name"],
  resource: ["type", "name"],
};

function checkLabelCount(block: Block, report: Report): boolean {
  const { type, labels, header } = block;
  if (type === "terraform" || type === "tofu") checkNoLabels(block, report);
  const wanted = requiredLabels[type];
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

/** Notes the members of a circuit that become no resource, or one that lacks something. */
function recordSkippedMembers(circuit: CircuitDeclaration, { lost }: Declarations): void {
  const { name, steps, handlers } = circuit;
  for (const member of [...steps, ...handlers]) {
    if (member.kind === undefined || hasGap(member.block)) lost.members.add(resourceName(name, member.name));
  }
  const { labels, isOpen } = findSkippedNames(circuit);
  for (const label of labels) lost.members.add(resourceName(name, label));
  if (isOpen) lost.blocks.add("resource");
}

/** Arguments of a provider block that the engines handle themselves. */
const providerMetaArguments: readonly string[] = ["alias", "version", "for_each"];

function checkProvider(block: Block, report: Report): void {
  const items = block.body.items.filter(
    (item) => item.kind === "block" || !providerMetaArguments.includes(item.name),
  );
  checkSettings({ ...block.body, items }, providerBlock, { what: 'provider "conn3x"', block }, report);
}

function findUnsupported(block: Block): Declarations["foreign"] {
  const why = explainUnsupportedBlock(block);
  return why === undefined ? [] : [{ block, why }];
}

/** OpenTofu reads all other files itself and would refuse our blocks there. */
function checkInCircuitFile(block: Block, description: string, report: Report): void {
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

function readTopLevelBlocks(body: Body, report: Report): readonly Block[] {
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
    report(
      errorDiagnostic(
        "unsupported-block",
        `Unknown block ${quoted(item.type)}`,
        `Blocks of this type are not allowed at the top level of a file. ${suggestion(item.type, topLevelTypes)}`,
        { range: item.typeRange },
      ),
    );
    return false;
  });
}
