/**
 * @module Compiles parsed configuration files into a {@link Configuration}. This step reads Jinja templates, but does
 * not access hosts, the state or the network.
 */

import type { DiagnosticCallback } from "../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, hasErrors, sortByLocation } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quote-names.ts";
import { createOverlapTest } from "../diagnostics/range-overlap.ts";
import type { SourceFile, SourceRange } from "../diagnostics/source.ts";
import type { Expression } from "../lang/hcl/syntax-tree.ts";
import { checkTopLevelCalls, warnAboutUncalledCircuits } from "./calls/check-module-calls.ts";
import { generateModuleInterface } from "./calls/module-interface.ts";
import { lowerNamedMoves } from "./calls/named-moves.ts";
import { withModuleHandlers } from "./calls/notify-module-handlers.ts";
import { removeCircuitCycles } from "./check/circuit-cycles.ts";
import { type DependencyCycles, findCycles } from "./check/cycles.ts";
import { findInvalidInstanceReferences } from "./check/instance-references.ts";
import { checkCreateBeforeDestroy } from "./check/maintenance-lifecycle.ts";
import { findMissingOutputs } from "./check/module-references.ts";
import { checkMoved } from "./check/moved-blocks.ts";
import { listEphemeralInputs } from "./check/provider-dependency.ts";
import {
  collectAllExpressions,
  type DeclaredObjects,
  findUndeclared,
  findUndeclaredDependencies,
} from "./check/references.ts";
import { createSkippedSecretChecks } from "./check/skipped-secrets.ts";
import {
  findResultReferences,
  findUnavailableResults,
  type ResultReferences,
  withResultChecks,
  withUsedResults,
} from "./check/unavailable-results.ts";
import { warnAboutAnalyzersInModule } from "./declare/analyzer.ts";
import {
  type DeclarationContext,
  type DirectoryDeclarations,
  declareAll,
} from "./declare/collect-declarations.ts";
import type { CircuitHostsReference, KindRegistry } from "./declare/declaration.ts";
import { declareFleet } from "./declare/fleet.ts";
import { formatFileAndLine, removeDuplicateNames } from "./declare/labels.ts";
import { orderEncryptionBlocks } from "./declare/opentofu-blocks/encryption-blocks.ts";
import { listProcedures } from "./declare/procedure.ts";
import { hostsLocalName } from "./generated-names.ts";
import { type CircuitCompileResult, lowerCircuit } from "./lower/circuit.ts";
import { adaptToProcedure } from "./lower/procedure-steps.ts";
import {
  buildApplyingSetting,
  buildProviderSettings,
  withProviderSettings,
} from "./lower/provider-settings.ts";
import { buildAt } from "./lower/syntax-builder.ts";
import type {
  BackendBlock,
  CompiledMembers,
  Configuration,
  NamedExpression,
  ParsedFile,
  SkippedDeclarations,
} from "./model.ts";
import { overrideCompiledBlocks } from "./overrides/override-compiled-blocks.ts";
import { resolveCircuitHosts } from "./per-host/circuit-hosts-references.ts";
import { removeConflictingLocals } from "./per-host/circuit-locals.ts";
import { resolveCircuitSteps } from "./per-host/circuit-steps-references.ts";
import { buildHostObjects } from "./per-host/host-objects.ts";
import type { ModuleHostValues } from "./per-host/host-values.ts";
import { adaptSharedFacts } from "./per-host/shared-facts.ts";
import { specialiseCall } from "./per-host/specialise-module.ts";
import type { ProcedureSummary } from "./procedure-model.ts";
import { withModulePaths } from "./source/module-paths.ts";
import type { ParsedSources } from "./source/parse-sources.ts";
import { findGaps } from "./source/syntax-error-ranges.ts";
import { withTargetSets } from "./source/target-lists.ts";
import { prepareJinjaSteps } from "./templates/prepare-jinja-steps.ts";

export interface CompileOptions {
  /** The directory as the user specified it. */
  readonly directory: string;
  readonly kinds: KindRegistry;
  /** The diagnostics from loading the directory, such as unreadable files or modified generated files. */
  readonly diagnostics?: readonly Diagnostic[];
  /** Whether a file could not be read. */
  readonly incomplete?: boolean;
  /** The configurations of the local modules that the directory calls, keyed by `source` as written. */
  readonly modules?: ReadonlyMap<string, Configuration>;
  /** The sources of the modules that could not be located. Their errors are in `diagnostics`. */
  readonly missingModules?: ReadonlySet<string>;
  /** Whether the directory is a child module, which cannot configure the provider. */
  readonly isModule?: boolean;
  /** The values that differ between hosts, if the directory is compiled for a caller with per-host arguments. */
  readonly hostValues?: ModuleHostValues;
  /** The procedure that is being compiled. It is either in the files, or it calls them as a module. */
  readonly procedure?: ProcedureSummary | undefined;
}

/** The input that all passes share. */
interface CompileContext extends DeclarationContext {
  readonly options: CompileOptions;
  readonly files: readonly SourceFile[];
  /** The diagnostics so far, to which `report` adds. */
  readonly diagnostics: readonly Diagnostic[];
  /** Whether blocks may be missing, because a file could not be read or parsed. */
  readonly incomplete: boolean;
  /** The ranges that have syntax errors, including those of called modules. */
  readonly gaps: readonly SourceRange[];
}

interface ExpandedSources {
  readonly sources: readonly ParsedFile[];
  readonly hostsReferences: readonly CircuitHostsReference[];
  readonly stepReferences: ReadonlyMap<string, Expression>;
}

interface LoweredCircuits {
  readonly circuits: readonly CircuitCompileResult[];
  readonly members: CompiledMembers;
  /** The members without the changes of override files, if there are any. */
  readonly beforeOverrides: CompiledMembers | undefined;
}

type LinkedObjects = DeclaredObjects & Pick<Configuration, "circuits" | "moved" | "beforeOverrides">;

type DirectorySettings = Pick<
  Configuration,
  "providers" | "providerSettings" | "procedures" | "backend" | "fleet" | "encryption"
>;

/**
 * Compiles the parsed files of one directory. Errors are returned in the diagnostics of the result.
 *
 * @param parsed the files in load order, excluding files that the compiler generated
 */
export function compileSources(parsed: ParsedSources, options: CompileOptions): Configuration {
  const context = createContext(parsed, options);

  const expanded = expandSources(parsed.merged.sources, context);
  const declarations = readDeclarations(expanded, context);
  const lowered = lowerCircuits(declarations, expanded, parsed.merged.unmatched, context);
  const objects = linkObjects(declarations, lowered, context);
  const settings = compileSettings(declarations, lowered, objects, context);

  const { files, gaps } = context;
  const { stepReferences } = expanded;
  const { removed, imports, skipped } = declarations;
  const modules = [...context.modules.values()];
  const diagnostics = [...context.diagnostics, ...modules.flatMap((module) => module.diagnostics)];
  return {
    directory: options.directory,
    ...(options.isModule && { isModule: true }),
    files,
    sources: parsed.sources,
    ...objects,
    ...settings,
    removed,
    imports,
    diagnostics: sortByLocation(deduplicateDiagnostics(diagnostics), files),
    incomplete: context.incomplete || modules.some((module) => module.incomplete),
    ...(stepReferences.size > 0 && { stepReferences }),
    ...(gaps.length > 0 && { gaps }),
    ...(skipped.blocks.size + skipped.members.size > 0 && { skipped }),
  };
}

function createContext(parsed: ParsedSources, options: CompileOptions): CompileContext {
  const { kinds, modules = new Map<string, Configuration>(), procedure } = options;
  const files = parsed.sources.map((source) => source.file);
  const diagnostics = [...(options.diagnostics ?? []), ...parsed.diagnostics];
  const incomplete = options.incomplete === true || parsed.unclear.size > 0;
  const gaps = [
    ...parsed.sources.flatMap(({ body }) => findGaps(body)),
    ...[...modules.values()].flatMap((module) => module.gaps ?? []),
  ];
  const add: DiagnosticCallback = (diagnostic) => void diagnostics.push(diagnostic);
  const report =
    incomplete || hasErrors(parsed.diagnostics) ? suppressFollowUpErrors(parsed, gaps, add) : add;
  parsed.merged.diagnostics.forEach(report);
  const declarationContext = { kinds, modules, report, procedure: procedure?.block };
  return { ...declarationContext, options, files, diagnostics, incomplete, gaps };
}

/** Pass 1: rewrites module paths, lists of targets, Jinja templates and `circuit.NAME` references as ordinary expressions. */
function expandSources(files: readonly ParsedFile[], context: CompileContext): ExpandedSources {
  const { kinds, isModule = false } = context.options;
  const withPaths = isModule ? withModulePaths(files, kinds) : files;
  const withTemplates = prepareJinjaSteps(withPaths, { ...context, isModule });
  const withTargets = withTargetSets(withTemplates, context.procedure);
  const { sources: withSteps, stepReferences } = resolveCircuitSteps(withTargets, context);
  const { sources, references: hostsReferences } = resolveCircuitHosts(withSteps, context);
  return { sources, hostsReferences, stepReferences };
}

/** Pass 2: reads each block into a declaration. */
function readDeclarations({ sources }: ExpandedSources, context: CompileContext): DirectoryDeclarations {
  const declarations = declareAll(sources, context);
  if (context.incomplete) declarations.skipped.blocks.add("anything");
  return declarations;
}

/** Pass 3: converts steps and handlers to resources, and compiles a copy of each module that has per-host arguments. */
function lowerCircuits(
  declarations: DirectoryDeclarations,
  expanded: ExpandedSources,
  overrides: ParsedSources["merged"]["unmatched"],
  context: CompileContext,
): LoweredCircuits {
  const { directory, kinds, procedure, missingModules } = context.options;
  const circuits = lowerEachCircuit(declarations, expanded, context);
  const members = collectMembers(circuits, declarations.locals);
  const overridden = overrideCompiledBlocks(members, overrides, declarations, context);
  const calls = overridden.calls.map((call) =>
    specialiseCall(call, {
      ...context,
      directory,
      isMissing: (source) => missingModules?.has(source) === true,
      compile: (copy, own) => compileSources(copy, { ...own, kinds, procedure, isModule: true }),
    }),
  );
  const beforeOverrides = overrides.length > 0 ? members : undefined;
  return { circuits, members: { ...overridden, calls }, beforeOverrides };
}

/** Pass 4: merges the generated objects with the hand-written ones, and checks the references between them. */
function linkObjects(
  declarations: DirectoryDeclarations,
  lowered: LoweredCircuits,
  context: CompileContext,
): LinkedObjects {
  const { kinds, report } = context;
  const objects = mergeDeclarations(declarations, lowered, context);
  const results = checkReferences(objects, declarations.skipped, context);
  const withSecretChecks = createSkippedSecretChecks(results, objects);
  const addChecks = <T extends Pick<CompiledMembers, "resources">>(owner: T): T => ({
    ...owner,
    resources: owner.resources
      .map((one) => withResultChecks(withSecretChecks(one), results, kinds))
      .map((one) => withUsedResults(one, results, kinds)),
  });

  const circuits = lowered.circuits.map(({ circuit }) => {
    const { moves } = declarations.circuits.find(({ name }) => name === circuit.name)!;
    const named = moves.filter((move) => move.of === "name");
    return { ...circuit, moved: [...circuit.moved, ...lowerNamedMoves(named, objects, report)] };
  });
  const moved = [...circuits.flatMap((circuit) => circuit.moved), ...declarations.moved];

  checkMoved(moved, report);
  checkCreateBeforeDestroy(objects).forEach(report);
  checkTopLevelCalls([...objects.modules.values()], report);
  if (context.options.isModule) warnAboutAnalyzersInModule(objects.analyzers, report);
  else warnAboutUncalledCircuits({ circuits, modules: objects.modules }, report);
  const { beforeOverrides } = lowered;
  return {
    ...addChecks(objects),
    ...(beforeOverrides && { beforeOverrides: addChecks(beforeOverrides) }),
    circuits,
    moved,
  };
}

/** Pass 5: compiles the blocks that configure a whole run, such as `provider` and `backend`. */
function compileSettings(
  declarations: DirectoryDeclarations,
  { circuits }: LoweredCircuits,
  objects: DeclaredObjects,
  { options, report }: CompileContext,
): DirectorySettings {
  const { isModule = false } = options;
  const providerSettings = buildProviderSettings(circuits, objects, declarations.providers, options);
  const providers = withProviderSettings(declarations.providers, providerSettings, report);
  const procedures = listProcedures(declarations.procedures, isModule, report);
  const backend = selectBackend(declarations.backends, report);
  const fleet = declareFleet(declarations.fleets, { backend, isModule }, report);
  const { encryption } = declarations;
  return {
    providers,
    providerSettings: [...providerSettings, ...(isModule ? [] : buildApplyingSetting(circuits, objects))],
    backend,
    ...(procedures.length > 0 && { procedures }),
    ...(fleet && { fleet }),
    ...(encryption.length > 0 && { encryption: orderEncryptionBlocks(encryption, report) }),
  };
}

/** Returns the first backend block. A second block is reported as an error, as in OpenTofu. */
function selectBackend(
  [first, second]: readonly BackendBlock[],
  report: DiagnosticCallback,
): BackendBlock | undefined {
  const detail = "A configuration can have only one backend. Remove one of the blocks.";
  if (second !== undefined)
    report(
      errorDiagnostic("duplicate-backend", "Duplicate backend configuration", detail, {
        range: second.range,
      }),
    );
  return first;
}

/** Returns the resources and module calls of all circuits. */
function collectMembers(
  circuits: readonly CircuitCompileResult[],
  locals: readonly NamedExpression[],
): CompiledMembers {
  const resources = circuits.flatMap((lowered) => lowered.resources);
  const calls = circuits.flatMap((lowered) => lowered.calls);
  const allLocals = [...locals, ...circuits.flatMap((lowered) => lowered.ownLocals)];
  return { resources: adaptSharedFacts({ resources, calls }, allLocals), calls };
}

/** Merges the hand-written and generated declarations. Of those with the same name, only the first is kept. */
function mergeDeclarations(
  declarations: DirectoryDeclarations,
  { circuits, members }: LoweredCircuits,
  { files, report }: CompileContext,
): DeclaredObjects {
  const all = [...members.resources, ...declarations.resources];
  const inOrder = sortBySourceOrder(all, files);
  const resources = [...indexByName(inOrder, (resource) => resource.address, "resource", report).values()];
  const generated = generateModuleInterface(declarations);
  const calls = [...members.calls, ...declarations.modules];
  const allLocals = [
    ...generated.locals,
    ...circuits.flatMap((lowered) => [lowered.hosts, ...lowered.callLocals, ...lowered.ownLocals]),
    ...declarations.locals,
  ];
  const locals = indexByName(allLocals, (local) => local.name, "local value", report);
  const cycles = findCycles(resources, locals.values());
  cycles.diagnostics.forEach(report);
  const ephemeral = indexByName(
    declarations.ephemeralResources,
    ({ address }) => address,
    "ephemeral resource",
    report,
  );
  return {
    resources,
    ...(ephemeral.size > 0 && { ephemeralResources: [...ephemeral.values()] }),
    variables: indexByName(
      [...generated.variables, ...declarations.variables],
      (variable) => variable.name,
      "variable",
      report,
    ),
    locals: new Map([...locals].map(([name, local]) => [name, breakLocalCycle(local, cycles)])),
    outputs: indexByName(
      [...generated.outputs, ...declarations.outputs],
      (output) => output.name,
      "output",
      report,
    ),
    modules: indexByName(calls, (call) => call.name, "module", report),
    checks: [...indexByName(declarations.checks, (check) => check.name, "check", report).values()],
    analyzers: [...indexByName(declarations.analyzers, ({ name }) => name, "analyzer", report).values()],
    unsupportedBlocks: declarations.unsupportedBlocks,
  };
}

/** Reports invalid references. An undeclared name is not reported at a location that already has a diagnostic. */
function checkReferences(
  declared: DeclaredObjects,
  skipped: SkippedDeclarations,
  { kinds, diagnostics, report }: CompileContext,
): ResultReferences {
  const expressions = collectAllExpressions(declared);
  const reported = new Set(diagnostics.map(positionKey));
  for (const problem of findUndeclared(declared, expressions, skipped))
    if (!reported.has(positionKey(problem))) report(problem);
  findUndeclaredDependencies(declared, skipped).forEach(report);
  const completeResources = declared.resources.filter(({ name }) => !skipped.members.has(name));
  findInvalidInstanceReferences(expressions, completeResources, kinds).forEach(report);
  const results = findResultReferences(expressions);
  findUnavailableResults(results, completeResources, kinds).forEach(report);
  findMissingOutputs(expressions, declared.modules).forEach(report);
  return results;
}

/** Wraps `report` to suppress cascading errors, by dropping diagnostics about code that has a syntax error. */
function suppressFollowUpErrors(
  { unclear }: ParsedSources,
  gaps: readonly SourceRange[],
  report: DiagnosticCallback,
): DiagnosticCallback {
  const isNearGap = createOverlapTest(gaps);
  return (diagnostic) => {
    const { range } = diagnostic;
    if (range !== undefined && !unclear.has(range.file) && !isNearGap(range)) report(diagnostic);
  };
}

/** Replaces the expression of a local value that is part of a cycle with an error placeholder. */
const breakLocalCycle = (local: NamedExpression, { members }: DependencyCycles): NamedExpression =>
  members.has(`local.${local.name}`) ? { ...local, expression: buildAt(local.range).broken() } : local;

function lowerEachCircuit(
  { circuits: declared, variables, locals, ephemeralResources, skipped }: DirectoryDeclarations,
  { hostsReferences, sources }: ExpandedSources,
  context: CompileContext,
): readonly CircuitCompileResult[] {
  const { kinds, isModule = false, hostValues, procedure } = context.options;
  // A circuit that seems unknown may exist, but have been skipped after an earlier error.
  const report: DiagnosticCallback = (diagnostic) => {
    if (skipped.blocks.size === 0 || diagnostic.code !== "unknown-circuit") context.report(diagnostic);
  };
  const unique = removeDuplicateNames(declared, "circuit", report).map((circuit) => ({
    ...withModuleHandlers(
      removeConflictingLocals(procedure ? adaptToProcedure(circuit, report) : circuit, locals, report),
      kinds,
      report,
    ),
    hostValues,
    hostsReferences: hostsReferences.filter((reference) => reference.circuit === circuit.name),
  }));
  const circuits = removeCircuitCycles(new Map(unique.map((circuit) => [circuit.name, circuit])), report);
  // The analyses of logins must see that `circuit.NAME.hosts` depends on the other circuit's hosts and facts.
  const hostObjects = unique.flatMap((circuit) => [
    ...buildHostObjects(circuit),
    ...(circuit.hosts ? [{ name: hostsLocalName(circuit.name), expression: circuit.hosts }] : []),
  ]);
  const ephemeralInputs = listEphemeralInputs(ephemeralResources);
  const getValues = (own: readonly NamedExpression[]) => ({
    hostValues,
    variables: new Map(variables.map((variable) => [variable.name, variable])),
    locals: new Map(
      [...hostObjects, ...ephemeralInputs, ...locals, ...own].map(({ name, expression }) => [
        name,
        expression,
      ]),
    ),
  });
  const blocks = sources.flatMap(({ body }) => body.items.filter((item) => item.kind === "block"));
  return [...circuits.values()].map((circuit) =>
    lowerCircuit(circuit, { kinds, blocks, values: getValues(circuit.locals), isModule, circuits }, report),
  );
}

/** Indexes items by name. Duplicates are reported, and only the first item with each name is kept. */
function indexByName<T extends { readonly range: SourceRange }>(
  items: readonly T[],
  getName: (item: T) => string,
  category: string,
  report: DiagnosticCallback,
): ReadonlyMap<string, T> {
  const found = new Map<string, T>();
  for (const item of items) {
    const name = getName(item);
    const first = found.get(name);
    if (first === undefined) found.set(name, item);
    else {
      const summary = `Duplicate ${category} ${quoted(name)}`;
      const detail = `This name is already declared at ${formatFileAndLine(first.range)}. Names must be unique within a module, so rename one of the two.`;
      report(errorDiagnostic("duplicate-declaration", summary, detail, { range: item.range }));
    }
  }
  return found;
}

/** Sorts items by file and position, so that steps stay in the order in which they were written. */
const sortBySourceOrder = <T extends { readonly range: SourceRange }>(
  items: readonly T[],
  files: readonly SourceFile[],
): readonly T[] => {
  const order = new Map(files.map((file, index) => [file, index]));
  const getFileIndex = (item: T) => order.get(item.range.file) ?? files.length;
  return [...items].sort((a, b) => getFileIndex(a) - getFileIndex(b) || a.range.start - b.range.start);
};

const positionKey = ({ range }: Diagnostic): string => `${range?.file.name}:${range?.start}`;

/**
 * Removes duplicate diagnostics. For example, an error in a shared `ssh` block would otherwise be repeated for every
 * step that inherits it.
 */
function deduplicateDiagnostics(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const seen = new Map<string, Diagnostic>();
  for (const diagnostic of diagnostics) {
    const { summary, range } = diagnostic;
    const key = JSON.stringify([summary, range?.file.name, range?.start, range?.end]);
    seen.getOrInsert(key, diagnostic);
  }
  return [...seen.values()];
}
