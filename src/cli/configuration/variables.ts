/**
 * @module Collects the values of input variables in OpenTofu's order of precedence: `TF_VAR_*`, `terraform.tfvars`,
 * `*.auto.tfvars`, and then `-var` and `-var-file` in command-line order.
 * Source: https://opentofu.org/docs/language/values/variables/#variable-definition-precedence
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withUnsavedNames } from "../../platform/files/unsaved-files.ts";
import { compareText } from "../../values/set-order.ts";
import type { RepeatableOptionValues } from "../command-line/option.ts";
import type { DeclaredVariables } from "./encrypted-variables.ts";
import { readVariablesFile } from "./variables-file.ts";
import { type CollectedVariables, createFailedResult } from "./variables-syntax.ts";

const environmentPrefix = "TF_VAR_";

/**
 * Collects variable values from all sources, ordered from lowest to highest precedence.
 * @param directory the configuration directory
 * @param lists the `-var` and `-var-file` options in command-line order
 * @param declared the variables of the configuration, to which the values of an encrypted file are limited
 */
export function collectVariables(
  directory: string,
  environment: Readonly<Record<string, string | undefined>>,
  lists: RepeatableOptionValues["lists"],
  declared?: DeclaredVariables,
): CollectedVariables {
  const parts: CollectedVariables[] = [
    readEnvironmentVariables(environment),
    ...findAutoLoadedFiles(directory).map((path) => readVariablesFile(path)),
    ...lists.flatMap((option) => readVariableOption(option, declared) ?? []),
  ];
  return {
    inputs: parts.flatMap(({ inputs }) => inputs),
    diagnostics: parts.flatMap(({ diagnostics }) => diagnostics),
    incomplete: parts.some(({ incomplete }) => incomplete),
  };
}

/** Returns the variables that a `-var` or `-var-file` option sets, or undefined for any other option. */
export function readVariableOption(
  { name, value }: RepeatableOptionValues["lists"][number],
  declared?: DeclaredVariables,
): CollectedVariables | undefined {
  if (name === "var") return parseVarOption(value);
  return name === "var-file" ? readVariablesFile(value, true, declared) : undefined;
}

function readEnvironmentVariables(
  environment: Readonly<Record<string, string | undefined>>,
): CollectedVariables {
  const inputs = Object.entries(environment)
    .filter(([name]) => name.startsWith(environmentPrefix))
    .map(([name, text = ""]) => ({ name: name.slice(environmentPrefix.length), text, source: name }));
  return { inputs, diagnostics: [], incomplete: false };
}

function parseVarOption(argument: string): CollectedVariables {
  const equals = argument.indexOf("=");
  if (equals > 0) {
    const [written, text] = [argument.slice(0, equals), argument.slice(equals + 1)];
    const name = written.trim();
    if (name !== written) return createFailedResult(paddedNameError(name));
    return { inputs: [{ name, text, source: "-var" }], diagnostics: [], incomplete: false };
  }
  // The message omits the argument, because it may be a secret that was passed without a name.
  const detail =
    "The -var option requires a variable name and a value, separated by an equals sign: -var NAME=VALUE.";
  return createFailedResult(
    errorDiagnostic("missing-var-option-name", "Missing variable name in -var option", detail),
  );
}

/**
 * Creates the error for `-var 'name = value'`, which would otherwise add an unintended space to the start of the value.
 */
const paddedNameError = (name: string): Diagnostic =>
  errorDiagnostic(
    "invalid-var-option-name",
    "Invalid variable name in -var option",
    `The variable name has leading or trailing spaces. Do not put spaces around the equals sign. Use -var '${name}=…'.`,
  );

/**
 * Returns the variables files that are loaded automatically: first `terraform.tfvars`, then `*.auto.tfvars` sorted by
 * name. Their JSON variants are included.
 */
function findAutoLoadedFiles(directory: string): string[] {
  const names = listDirectory(directory);
  const always = ["terraform.tfvars", "terraform.tfvars.json"].filter((name) => names.includes(name));
  const automatic = names.filter((name) => /\.auto\.tfvars(?:\.json)?$/.test(name));
  return [...always, ...automatic].map((name) => join(directory, name));
}

/**
 * Returns the sorted entries of a directory. An unreadable directory yields an empty list, because the configuration
 * loader reports that error.
 */
function listDirectory(directory: string): readonly string[] {
  try {
    return withUnsavedNames(directory, readdirSync(directory)).sort(compareText);
  } catch {
    return [];
  }
}
