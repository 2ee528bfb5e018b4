/**
 * @module Compiles parsed configuration files into a {@link Configuration}. This step reads Jinja templates, but does
 * not access hosts, the state or the network.
 */

import type { DiagnosticCallback } from "../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, hasErrors, sortByLocation } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quote-names.ts";
import { createOverlapTest } from "../diagnostics/range-overlap.ts";
import type { SourceFile, SourceRange } from "../diagnostics/source.ts";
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
} from "./check/unavailable-results.ts";
import { warnAboutAnalyzersInModule } from "./declare/analyzer.ts";
import { type DirectoryDeclarations, declareAll } from "./declare/collect-declarations.ts";
import type { KindRegistry } from "./declare/declaration.ts";
import { declareFleet } from "./declare/fleet.ts";
import { formatFileAndLine, removeDuplicateNames } from "./declare/labels.ts";
import { orderEncryptionBlocks } from "./declare/opentofu-blocks/encryption-blocks.ts";
import { listProcedures } from "./declare/procedure.ts";
import { hostsLocalName } from "./generated-names.ts";
import { type CircuitCompileResult, lowerCircuit } from "./lower/circuit.ts";
import { adaptToProcedure } from "./lower/procedure-steps.ts";
import { buildProviderSettings, withProviderSettings } from "./lower/provider-settings.ts";
import { buildAt } from "./lower/syntax-builder.ts";
import type {
  BackendBlock,
  CompiledMembers,
  Configuration,
  NamedExpression,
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

/** Returns the first backend block. A second block is reported as an error, as in OpenTofu. */
function selectBackend(
  [first, second]: readonly BackendBlock[],
  report: DiagnosticCallback,
): BackendBlock | undefined {
  if (second !== undefined)
    report(
      errorDiagnostic(
        "duplicate-backend",
        "Duplicate backend configuration",
        "A configuration can have only one backend. Remove one of the blocks.",
        {
          range: second.range,
        },
      ),
    );
  return first;
}

/**
 * Compiles the parsed files of one directory. Errors are returned in the diagnostics of the result.
 *
 * @param parsed the files in load order, excluding files that the compiler generated
 */
export function compileSources(parsed: ParsedSources, options: CompileOptions): Configuration {
  const { sources } = parsed;
  const files = sources.map((source) => source.file);
  const diagnostics: Diagnostic[] = [...(options.diagnostics ?? []), ...parsed.diagnostics];
  const incomplete = options.incomplete === true || parsed.unclear.size > 0;
  const modules = options.modules ?? new Map();
  const gaps = [
    ...sources.flatMap(({ body }) => findGaps(body)),
    ...[...modules.values()].flatMap((module) => module.gaps ?? []),
  ];
  const add: DiagnosticCallback = (diagnostic) => void diagnostics.push(diagnostic);
  const report =
    incomplete || hasErrors(parsed.diagnostics) ? suppressFollowUpErrors(parsed, gaps, add) : add;
  parsed.merged.diagnostics.forEach(report);
  const context = { kinds: options.kinds, modules, report, procedure: options.procedure?.block };
  const written = parsed.merged.sources;
  const prepared = prepareJinjaSteps(options.isModule ? withModulePaths(written, options.kinds) : written, {
    ...context,
    isModule: options.isModule === true,
  });
  const { sources: withSteps, stepReferences } = resolveCircuitSteps(prepared, context);
  const resolved = resolveCircuitHosts(withSteps, context);
  const found = declareAll(resolved.sources, context);
  const { skipped } = found;
  if (incomplete) skipped.blocks.add("anything");
  const circuits = compileCircuits(found, resolved, options, report);
  const members = collectMembers(circuits, found.locals);
  const overridden = overrideCompiledBlocks(members, parsed.merged.unmatched, found, context);
  const calls = overridden.calls.map((call) =>
    specialiseCall(call, {
      ...context,
      directory: options.directory,
      isMissing: (source) => options.missingModules?.has(source) === true,
      compile: (copy, own) =>
        compileSources(copy, { ...own, kinds: options.kinds, procedure: options.procedure, isModule: true }),
    }),
  );
  const declared = mergeDeclarations(found, circuits, { ...overridden, calls }, files, report);
  const reported = new Set(diagnostics.map(positionKey));
  const reportNew: DiagnosticCallback = (problem) => {
    if (!reported.has(positionKey(problem))) report(problem);
  };
  const results = checkReferences(declared, skipped, options.kinds, { report, reportNew });
  const withSecretChecks = createSkippedSecretChecks(results, declared);
  const addChecks = <T extends Pick<CompiledMembers, "resources">>(objects: T): T => ({
    ...objects,
    resources: objects.resources.map((one) =>
      withResultChecks(withSecretChecks(one), results, options.kinds),
    ),
  });
  const compiled = circuits.map(({ circuit }) => {
    const { moves } = found.circuits.find(({ name }) => name === circuit.name)!;
    const named = moves.filter((move) => move.of === "name");
    return { ...circuit, moved: [...circuit.moved, ...lowerNamedMoves(named, declared, report)] };
  });
  const moved = [...compiled.flatMap((circuit) => circuit.moved), ...found.moved];
  checkMoved(moved, report);
  checkCreateBeforeDestroy(declared).forEach(report);
  checkTopLevelCalls([...declared.modules.values()], report);
  if (options.isModule) warnAboutAnalyzersInModule(declared.analyzers, report);
  else warnAboutUncalledCircuits({ circuits: compiled, modules: declared.modules }, report);
  const providerSettings = buildProviderSettings(circuits, declared, options);
  const providers = withProviderSettings(found.providers, providerSettings, report);
  const procedures = listProcedures(found.procedures, options.isModule === true, report);
  const backend = selectBackend(found.backends, report);
  const fleet = declareFleet(found.fleets, { backend, isModule: options.isModule === true }, report);
  for (const module of modules.values()) diagnostics.push(...module.diagnostics);
  return {
    directory: options.directory,
    files,
    sources,
    circuits: compiled,
    ...(procedures.length > 0 && { procedures }),
    ...(stepReferences.size > 0 && { stepReferences }),
    ...addChecks(declared),
    ...(parsed.merged.unmatched.length > 0 ? { beforeOverrides: addChecks(members) } : {}),
    moved,
    removed: found.removed,
    imports: found.imports,
    backend,
    ...(fleet && { fleet }),
    ...(found.encryption.length > 0 && { encryption: orderEncryptionBlocks(found.encryption, report) }),
    providers,
    providerSettings,
    diagnostics: sortByLocation(deduplicateDiagnostics(diagnostics), files),
    incomplete: incomplete || [...modules.values()].some((module) => module.incomplete),
    ...(gaps.length > 0 ? { gaps } : {}),
    ...(skipped.blocks.size + skipped.members.size > 0 ? { skipped } : {}),
  };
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

/**
 * Merges the hand-written and generated declarations. Duplicate names are reported, and only the first declaration is
 * kept.
 */
function mergeDeclarations(
  found: DirectoryDeclarations,
  circuits: readonly CircuitCompileResult[],
  members: CompiledMembers,
  files: readonly SourceFile[],
  report: DiagnosticCallback,
): DeclaredObjects {
  const all = [...members.resources, ...found.resources];
  const inOrder = sortBySourceOrder(all, files);
  const resources = [...indexByName(inOrder, (resource) => resource.address, "resource", report).values()];
  const generated = generateModuleInterface(found);
  const calls = [...members.calls, ...found.modules];
  const allLocals = [
    ...generated.locals,
    ...circuits.flatMap((lowered) => [lowered.hosts, ...lowered.callLocals, ...lowered.ownLocals]),
    ...found.locals,
  ];
  const locals = indexByName(allLocals, (local) => local.name, "local value", report);
  const cycles = findCycles(resources, locals.values());
  cycles.diagnostics.forEach(report);
  const ephemeral = indexByName(
    found.ephemeralResources,
    ({ address }) => address,
    "ephemeral resource",
    report,
  );
  return {
    resources,
    ...(ephemeral.size > 0 && { ephemeralResources: [...ephemeral.values()] }),
    variables: indexByName(
      [...generated.variables, ...found.variables],
      (variable) => variable.name,
      "variable",
      report,
    ),
    locals: new Map([...locals].map(([name, local]) => [name, breakLocalCycle(local, cycles)])),
    outputs: indexByName([...generated.outputs, ...found.outputs], (output) => output.name, "output", report),
    modules: indexByName(calls, (call) => call.name, "module", report),
    checks: [...indexByName(found.checks, (check) => check.name, "check", report).values()],
    analyzers: [...indexByName(found.analyzers, ({ name }) => name, "analyzer", report).values()],
    unsupportedBlocks: found.unsupportedBlocks,
  };
}

/**
 * Reports invalid references. `reportNew` skips source locations that already have a diagnostic, to avoid duplicate
 * errors.
 */
function checkReferences(
  declared: DeclaredObjects,
  skipped: SkippedDeclarations,
  kinds: KindRegistry,
  { report, reportNew }: { readonly report: DiagnosticCallback; readonly reportNew: DiagnosticCallback },
): ResultReferences {
  const expressions = collectAllExpressions(declared);
  findUndeclared(declared, expressions, skipped).forEach(reportNew);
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

/**
 * Wraps `report` to drop errors about references to unknown `circuit` blocks. The block may exist but have been skipped
 * after an earlier error.
 */
const suppressUnknownCircuits =
  (report: DiagnosticCallback): DiagnosticCallback =>
  (diagnostic) => {
    if (diagnostic.code !== "unknown-circuit") report(diagnostic);
  };

/** Replaces the expression of a local value that is part of a cycle with an error placeholder. */
const breakLocalCycle = (local: NamedExpression, { members }: DependencyCycles): NamedExpression =>
  members.has(`local.${local.name}`) ? { ...local, expression: buildAt(local.range).broken() } : local;

function compileCircuits(
  { circuits: declared, variables, locals, ephemeralResources, skipped }: DirectoryDeclarations,
  { references, sources }: ReturnType<typeof resolveCircuitHosts>,
  { kinds, isModule = false, hostValues, procedure }: CompileOptions,
  reportAll: DiagnosticCallback,
): readonly CircuitCompileResult[] {
  const report = skipped.blocks.size === 0 ? reportAll : suppressUnknownCircuits(reportAll);
  const unique = removeDuplicateNames(declared, "circuit", report).map((circuit) => ({
    ...withModuleHandlers(
      removeConflictingLocals(procedure ? adaptToProcedure(circuit, report) : circuit, locals, report),
      kinds,
      report,
    ),
    hostValues,
    hostsReferences: references.filter((reference) => reference.circuit === circuit.name),
  }));
  const circuits = removeCircuitCycles(new Map(unique.map((circuit) => [circuit.name, circuit])), report);
  // The analyses of logins must see that `circuit.NAME.hosts` depends on the other circuit's hosts and facts.
  const hostObjects = unique.flatMap((circuit) => [
    ...buildHostObjects(circuit),
    ...(circuit.hosts ? [{ name: hostsLocalName(circuit.name), expression: circuit.hosts }] : []),
  ]);
  const ephemeralInputs = listEphemeralInputs(ephemeralResources);
  const getValues = (own: readonly NamedExpression[]) => ({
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
      report(
        errorDiagnostic(
          "duplicate-declaration",
          `Duplicate ${category} ${quoted(name)}`,
          `This name is already declared at ${formatFileAndLine(first.range)}. Names must be unique within a module, so rename one of the two.`,
          { range: item.range },
        ),
      );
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
    if (!seen.has(key)) seen.set(key, diagnostic);
  }
  return [...seen.values()];
}
