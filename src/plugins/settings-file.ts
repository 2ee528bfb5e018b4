/**
 * @module Reads `conn3x.json`, which holds the plug-in and history settings of a configuration directory.
 *
 * These settings cannot be part of the provider block, because OpenTofu and Terraform request a provider's schema
 * before they configure it. They start the provider in the configuration directory, so it can read this file just as
 * the CLI does.
 */
import { resolve } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { quoted } from "../diagnostics/quote-names.ts";
import { didYouMean } from "../diagnostics/suggestions.ts";
import { isJsonObject, isStringArray } from "../values/json/json-tree.ts";
import { readJsonFile } from "./json-file.ts";

export const settingsFile = "conn3x.json";

export interface PluginSettings {
  /**
   * The JavaScript plug-ins that provide additional resource types. Each entry is a package name or a path that starts
   * with `./` or `../`.
   */
  readonly plugins: readonly string[];
  /** The settings of executable plug-ins, keyed by a name such as `conn3x-resource-motd`. */
  readonly programs: Readonly<Record<string, ExecutablePluginSettings>>;
  readonly history?: HistorySettings;
}

/** The settings of the run history, which `docs/guides/drift-and-history.md` describes. */
interface HistorySettings {
  readonly enabled?: boolean;
  readonly directory?: string;
  readonly retention_days?: number;
}

export interface ExecutablePluginSettings {
  /**
   * The environment variables that the user allows the plug-in to receive. A variable is only passed if the plug-in
   * also requests it.
   */
  readonly environment?: readonly string[];
  /** The timeout for startup and for each call, in seconds. */
  readonly timeout?: number;
}

/** The prefix of a resource plug-in's executable name, as in `conn3x-resource-motd`. */
export const resourcePrefix = "conn3x-resource-";

export const isProgramName = (name: string): boolean =>
  /^conn3x-(?:resource|analyzer)-[a-z][\w-]*$/.test(name);

/**
 * Reads `conn3x.json` from a directory. Returns empty settings if the file does not exist, and a diagnostic if it is
 * invalid.
 */
export function readSettings(directory: string): PluginSettings | Diagnostic {
  const read = readJsonFile(resolve(directory, settingsFile));
  if (!("json" in read)) return read;
  const { json = {} } = read;
  const problem = findSettingsProblem(json);
  if (problem !== undefined)
    return errorDiagnostic("invalid-plugin-settings", `Invalid ${settingsFile}`, problem);
  return { plugins: [], programs: {}, ...(json as Partial<PluginSettings>) };
}

/** Reads the history settings of a directory. An invalid file is reported when the plug-ins are loaded. */
export function readHistorySettings(directory: string): HistorySettings {
  const settings = readSettings(directory);
  // A file that became invalid during the run must not cause records to be deleted.
  return "plugins" in settings ? (settings.history ?? {}) : { retention_days: 0 };
}

function findSettingsProblem(json: unknown): string | undefined {
  if (!isJsonObject(json))
    return 'The file must contain a JSON object, such as { "plugins": ["./kinds/motd.js"] }.';
  const { plugins = [], programs = {}, history = {} } = json;
  if (!isStringArray(plugins, /./))
    return 'The "plugins" setting must be a list of package names or paths, such as "./kinds/motd.js".';
  if (!isJsonObject(programs))
    return 'The "programs" setting must be an object, such as { "conn3x-resource-motd": {} }.';
  for (const [name, settings] of Object.entries(programs)) {
    const problem = findProgramProblem(name, settings);
    if (problem !== undefined) return `The entry for the program ${quoted(name)} is invalid. ${problem}`;
  }
  return findHistoryProblem(history) ?? findUnknownSetting(json, ["plugins", "programs", "history"]);
}

function findHistoryProblem(history: unknown): string | undefined {
  if (!isJsonObject(history))
    return 'The "history" setting must be an object, such as { "retention_days": 90 }.';
  const { enabled = true, directory = ".", retention_days: days = 0 } = history;
  if (typeof enabled !== "boolean") return 'The "enabled" setting of the history must be true or false.';
  if (typeof directory !== "string" || directory === "")
    return 'The "directory" setting of the history must be a path.';
  if (typeof days !== "number" || !Number.isInteger(days) || days < 0)
    return 'The "retention_days" setting must be a whole number of days, or 0 to keep all records.';
  return findUnknownSetting(history, ["enabled", "directory", "retention_days"]);
}

function findProgramProblem(name: string, settings: unknown): string | undefined {
  if (!isProgramName(name))
    return "The name must be conn3x-resource-NAME or conn3x-analyzer-NAME, without a directory.";
  if (!isJsonObject(settings)) return "The value must be an object, which may be empty.";
  const { environment = [], timeout = 1 } = settings;
  if (!isStringArray(environment, /^[A-Za-z_]\w*$/))
    return 'The "environment" setting must be a list of environment variable names.';
  const reserved = environment.find((variable) => /^(?:CONN3X|SSH|TF_VAR)_/.test(variable));
  if (reserved !== undefined)
    return `The variable ${reserved} cannot be passed to a plug-in because it may grant access to hosts.`;
  if (typeof timeout !== "number" || timeout <= 0 || timeout > 3600)
    return 'The "timeout" setting must be a number of seconds that is greater than 0 and at most 3600.';
  return findUnknownSetting(settings, ["environment", "timeout"]);
}

function findUnknownSetting(json: object, known: readonly string[]): string | undefined {
  const name = Object.keys(json).find((one) => !known.includes(one));
  return name === undefined
    ? undefined
    : `The setting ${quoted(name)} is not supported.${didYouMean(name, known)}`;
}
