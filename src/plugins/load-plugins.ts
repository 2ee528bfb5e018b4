/**
 * @module Loads the plug-ins listed in `conn3x.json`. A plug-in is a JavaScript module or an executable that adds
 * resource types.
 */
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quote-names.ts";
import { sanitizeLine } from "../diagnostics/terminal-text.ts";
import { kinds } from "../resources/index.ts";
import { attributeHookErrors } from "./hook-errors.ts";
import { checkPluginsAllowed, type EnvironmentVariables, type PluginLoadContext } from "./plugin-opt-in.ts";
import { PluginSet } from "./plugin-set.ts";
import { readSettings, resourcePrefix, settingsFile } from "./settings-file.ts";
import { validateExportedKinds } from "./validate-resource-types.ts";

export interface LoadedPlugins extends AsyncDisposable {
  /** The diagnostics from loading the plug-ins. The list is empty if `conn3x.json` does not exist. */
  readonly problems: readonly Diagnostic[];
  /**
   * Unregisters the plug-ins' resource types and stops their processes, unless another run still uses them. If this
   * method is never called, the plug-ins stop when Conn3x exits.
   */
  close(): Promise<void>;
}

/**
 * The plug-ins of one configuration directory. Concurrent runs share them, because a process has only one registry of
 * resource types.
 */
interface PluginsSharedByRuns {
  readonly set: PluginSet;
  readonly problems: Promise<readonly Diagnostic[]>;
  readonly runs: Set<PluginLoadContext>;
}

const pluginsByDirectory = new Map<string, PluginsSharedByRuns>();

/**
 * Loads the plug-ins listed in a directory's `conn3x.json` and registers their resource types. Call this function
 * before looking up any resource type.
 * @param refused the reason why plug-ins are disabled, such as `-no-exec is set`, or undefined if they are not
 */
export async function loadPlugins(
  directory: string,
  environment: EnvironmentVariables,
  refused?: string,
): Promise<LoadedPlugins> {
  const run = { directory: resolve(directory), environment, refused };
  const { set, problems, runs } = pluginsByDirectory.get(run.directory) ?? loadSharedPlugins(run);
  runs.add(run);
  return {
    problems: await problems,
    async close() {
      if (!runs.delete(run) || runs.size > 0) return;
      pluginsByDirectory.delete(run.directory);
      await set.close();
    },
    [Symbol.asyncDispose](this: LoadedPlugins) {
      return this.close();
    },
  };
}

function loadSharedPlugins(context: PluginLoadContext): PluginsSharedByRuns {
  const set = new PluginSet();
  const shared: PluginsSharedByRuns = { set, problems: addPlugins(context, set), runs: new Set() };
  pluginsByDirectory.set(context.directory, shared);
  return shared;
}

async function addPlugins(context: PluginLoadContext, set: PluginSet): Promise<readonly Diagnostic[]> {
  const settings = readSettings(context.directory);
  if (!("plugins" in settings)) return [settings];
  const programs = Object.keys(settings.programs).filter((name) => name.startsWith(resourcePrefix));
  const refusal = checkPluginsAllowed([...settings.plugins, ...programs], context);
  if (refusal !== undefined) return [refusal];
  const load = createRequire(resolve(context.directory, settingsFile));
  const problems = settings.plugins.flatMap((name) => loadPlugin(name, load, set));
  if (problems.length > 0 || programs.length === 0) return problems;
  const { loadPrograms } = await import("./resource/load-executable-plugins.ts");
  return loadPrograms(programs, context, set);
}

function loadPlugin(name: string, load: NodeJS.Require, set: PluginSet): readonly Diagnostic[] {
  let exported: unknown;
  try {
    exported = load(name);
  } catch (error) {
    return [createLoadError(name, error)];
  }
  const pluginKinds = validateExportedKinds(exported, new Set(kinds.keys()));
  if (typeof pluginKinds === "string")
    return [
      errorDiagnostic(
        "invalid-plugin-kinds",
        "Invalid plug-in kinds",
        `The plug-in ${quoted(name)} ${pluginKinds}.`,
      ),
    ];
  for (const kind of pluginKinds) set.addKind(attributeHookErrors(name, kind));
  return [];
}

/**
 * Explains why a plug-in module failed to load. Arbitrary exception messages are omitted because they may contain
 * secrets.
 */
function describeLoadFailure(name: string, error: unknown): string {
  const { code } = error as Partial<NodeJS.ErrnoException>;
  if (code === "MODULE_NOT_FOUND" || code === "ERR_MODULE_NOT_FOUND")
    return "The module or one of its imports was not found. Paths must start with ./ and are relative to conn3x.json. Packages must be installed in the same directory.";
  // Compare the name instead of using `instanceof`, because the plug-in has its own copy of the class.
  if (error instanceof Error && error.name === "KindDefinitionError") return sanitizeLine(error.message);
  return `The module threw ${error instanceof Error ? `an exception (${error.name})` : "an exception"}. To see the full error, run: node -e 'require(${JSON.stringify(name)})'`;
}

function createLoadError(name: string, error: unknown): Diagnostic {
  return errorDiagnostic(
    "plugin-load-failed",
    "Failed to load plug-in",
    `Could not load the plug-in ${quoted(name)}. ${describeLoadFailure(name, error)}`,
  );
}
