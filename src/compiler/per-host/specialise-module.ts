/**
 * @module Compiles a private copy of a module for a call whose arguments differ between hosts.
 *
 * An OpenTofu variable has one value for each module instance, so the copy declares these variables as maps by host
 * name. The module's own compiled files stay the same for all callers. The source of a module is not part of any
 * address, so a call can switch between the module and its copy without a change to the state.
 */
import { join } from "node:path";
import {
  type Diagnostic,
  type DiagnosticCallback,
  errorDiagnostic,
  hasErrors,
} from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { type DirectoryDeclarations, declareAll } from "../declare/collect-declarations.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import type { Configuration, ModuleCall, VariableBlock } from "../model.ts";
import { mergeOverrideFiles } from "../overrides/merge-override-files.ts";
import { generatedModulesDirectory, isLocalSource } from "../source/module-source.ts";
import type { ParsedSources } from "../source/parse-sources.ts";
import { analyseModule } from "./analyse-module.ts";
import { type CalledCircuit, isHostCondition, toHostCondition } from "./host-conditions.ts";
import type { ModuleHostValues } from "./host-values.ts";
import { rejectHostValues, specialiseBlock } from "./specialise-block.ts";

interface SpecialisationContext {
  /** The directory of the calling module. */
  readonly directory: string;
  readonly kinds: KindRegistry;
  readonly report: DiagnosticCallback;
  /** Checks whether the loader has already reported that the module with this source is not available. */
  readonly isMissing: (source: string) => boolean;
  /** Compiles the rewritten files of a module. */
  readonly compile: (
    parsed: ParsedSources,
    options: {
      readonly directory: string;
      readonly modules: ReadonlyMap<string, Configuration>;
      readonly hostValues: ModuleHostValues;
    },
  ) => Configuration;
}

/**
 * Replaces the configuration of a call with a copy that accepts the call's per-host arguments. Other calls are returned
 * unchanged. Reports an error if the sources of the module are not available to the compiler.
 */
export function specialiseCall(call: ModuleCall, context: SpecialisationContext): ModuleCall {
  const { configuration: original, member } = call;
  const names = member?.hostArguments ?? [];
  if (names.length === 0) return call;
  if (original === undefined) {
    if (call.source === undefined || !(isLocalSource(call.source) || context.isMissing(call.source)))
      for (const name of names) context.report(downloadedModuleError(call, name));
    return call;
  }
  // Without a copy, the per-host arguments have the wrong types, and those errors would bury the list of manual tasks.
  const listFaults = ({ diagnostics }: Configuration) =>
    diagnostics.filter(({ code }) => code !== "manual-task");
  const isValid = !hasErrors(listFaults(original)) && names.every((name) => original.variables.has(name));
  if (!isValid || member?.called === undefined) return call;
  const hostValues = analyseModule(original, names, createDeclarationReader(context.kinds));
  const directory = join(context.directory, generatedModulesDirectory, call.name);
  const copy = compileCopy(original, { name: member.called, hostValues }, { ...context, directory });
  // The warnings of the copy repeat those of the original.
  for (const problem of listFaults(copy)) if (problem.severity === "error") context.report(problem);
  return { ...call, configuration: copy };
}

function compileCopy(
  original: Configuration,
  circuit: CalledCircuit,
  { directory, report, compile }: SpecialisationContext,
): Configuration {
  const { hostValues } = circuit;
  const merged = mergeOverrideFiles(original.sources);
  for (const item of merged.unmatched)
    rejectHostValues(item, "an override of a compiled block", circuit, report);
  const sources = merged.sources.map((source) => {
    const items = source.body.items.map((item) =>
      item.kind === "block" ? specialiseBlock(item, circuit, original.variables, report) : item,
    );
    return { ...source, body: { ...source.body, items } };
  });
  // The copy has no override files, so its compiled files must contain the overridden blocks.
  const { beforeOverrides: _unused, ...copy } = compile(
    { sources, merged: { ...merged, sources }, diagnostics: [], unclear: new Set() },
    { directory, modules: listCalledModules(original), hostValues },
  );
  return {
    ...copy,
    original,
    ...(original.downloads && { downloads: original.downloads }),
    variables: withHostValidations(original.variables, circuit),
    locals: new Map(
      [...copy.locals].map(([name, local]) => [
        name,
        hostValues.locals.has(name) ? { ...local, isPerHost: true } : local,
      ]),
    ),
  };
}

/**
 * Returns the variables in the form that the embedded engine evaluates host by host. The rules of a shared variable
 * that refer to a per-host value move to the per-host variables, so that they run whenever a host's value is known.
 */
function withHostValidations(
  variables: ReadonlyMap<string, VariableBlock>,
  circuit: CalledCircuit,
): ReadonlyMap<string, VariableBlock> {
  const { hostValues } = circuit;
  const rules = [...variables.values()].flatMap(({ name, validations }) =>
    validations
      .filter((rule) => isHostCondition(rule, hostValues))
      .map((rule) => ({ name, validations: [toHostCondition(rule, circuit)] })),
  );
  return new Map(
    [...variables].map(([name, variable]) => [
      name,
      {
        ...variable,
        validations: variable.validations.filter((rule) => !isHostCondition(rule, hostValues)),
        ...(hostValues.variables.has(name) && {
          hostValidations: rules.filter((rule) => rule.name === name || !hostValues.variables.has(rule.name)),
        }),
      },
    ]),
  );
}

/** Returns the local modules that a configuration calls, as written and keyed by `source`. */
const listCalledModules = ({ modules }: Configuration): ReadonlyMap<string, Configuration> =>
  new Map(
    [...modules.values()].flatMap(({ source, configuration }) =>
      source === undefined || configuration === undefined
        ? []
        : [[source, configuration.original ?? configuration] as const],
    ),
  );

/** Creates a memoised function that reads the declarations of a module that has compiled without errors. */
function createDeclarationReader(kinds: KindRegistry): (module: Configuration) => DirectoryDeclarations {
  const cache = new Map<Configuration, DirectoryDeclarations>();
  return (module) => {
    const context = { kinds, modules: listCalledModules(module), report: () => undefined };
    return cache.getOrInsertComputed(module, () =>
      declareAll(mergeOverrideFiles(module.sources).sources, context),
    );
  };
}

const downloadedModuleError = ({ member, inputs }: ModuleCall, argument: string): Diagnostic =>
  errorDiagnostic(
    "unsupported-module-argument",
    `Unsupported per-host argument ${quoted(argument)} for a downloaded module`,
    `Conn3x needs the sources of module "${member!.name}" to compile it for an argument that differs between hosts. Use a local directory, a Git repository or an HTTPS archive that contains the .circuit.hcl files, or pass the same value for all hosts.`,
    { range: inputs.get(argument)! },
  );
