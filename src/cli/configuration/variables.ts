/**
 * @module Values of input variables from outside, in OpenTofu's order of precedence: `TF_VAR_*`, `terraform.tfvars`,
 * `*.auto.tfvars`, then `-var` and `-var-file` as given.
 * Source: https://opentofu.org/docs/language/values/variables/#variable-definition-precedence
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { compareText } from "../../values/set-order.ts";
import type { ListOptionValues } from "../command-line/option.ts";
import { type CollectedVariables, createFailedResult, readVariablesFile } from "./variables-file.ts";

const environmentPrefix = "TF_VAR_";

/**
 * @param directory of the configuration
 * @param lists `-var` and `-var-file`, in the order given
 */
export function collectVariables(
  directory: string,
  environment: Readonly<Record<string, string | undefined>>,
  lists: ListOptionValues["lists"],
): CollectedVariables {
  const parts: CollectedVariables[] = [
    readEnvironmentVariables(environment),
    ...findAutoLoadedFiles(directory).map((path) => readVariablesFile(path)),
    ...lists.flatMap((option) => readVariableOption(option) ?? []),
  ];
  return {
    inputs: parts.flatMap(({ inputs }) => inputs),
    diagnostics: parts.flatMap(({ diagnostics }) => diagnostics),
    incomplete: parts.some(({ incomplete }) => incomplete),
  };
}

/** The variables of one option; undefined for other options. */
export function readVariableOption({
  name,
  value,
}: ListOptionValues["lists"][number]): CollectedVariables | undefined {
  if (name === "var") return parseVarOption(value);
  return name === "var-file" ? readVariablesFile(value, true) : undefined;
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
  // The argument may be a secret whose name was forgotten: it is not repeated.
  const detail =
    "The -var option requires a variable name and a value, separated by an equals sign: -var NAME=VALUE.";
  return createFailedResult(
    errorDiagnostic("missing-var-option-name", "Missing variable name in -var option", detail),
  );
}

/** Who writes `-var 'name = value'` means no space at the start of the value, but would get one. */
const paddedNameError = (name: string): Diagnostic =>
  errorDiagnostic(
    "invalid-var-option-name",
    "Invalid variable name in -var option",
    `The variable name has leading or trailing spaces. Spaces after the equals sign would become part of the value. Use -var '${name}=…'.`,
  );

/** `terraform.tfvars` before `*.auto.tfvars`, those by name; each in its native and its JSON form. */
function findAutoLoadedFiles(directory: string): string[] {
  const names = listDirectory(directory);
  const always = ["terraform.tfvars", "terraform.tfvars.json"].filter((name) => names.includes(name));
  const automatic = names.filter((name) => /\.auto\.tfvars(?:\.json)?$/.test(name));
  return [...always, ...automatic].map((name) => join(directory, name));
}

/** Empty for an unreadable directory, which is reported with the configuration. */
function listDirectory(directory: string): readonly string[] {
  try {
    return readdirSync(directory).sort(compareText);
  } catch {
    return [];
  }
}
