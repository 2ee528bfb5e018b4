/**
 * @module Decrypts a variables file that is encrypted with sops. The values get no source ranges, so that no diagnostic
 * can quote them.
 */

import { resolve } from "node:path";
import type { Configuration } from "../../compiler/index.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import type { VariableInput } from "../../engine/index.ts";
import { quote } from "../../lang/hcl/print/quote.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import {
  DecryptionError,
  decryptSopsContent,
  parseSopsCiphertext,
  previewSopsContent,
} from "../../secrets/index.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { fromPlain, isPlainObject, type Plain } from "../../values/plain-data.ts";
import { dynamicType } from "../../values/type.ts";
import { type CollectedVariables, createFailedResult, parseVariables } from "./variables-syntax.ts";

export type DeclaredVariables = Configuration["variables"];

/**
 * Returns the variables in a sops file. Its top-level keys are the names of variables. A file that was encrypted in the
 * binary format contains HCL. If the file cannot be decrypted, its variables are unknown.
 *
 * @param declared the variables of the configuration. Other values are dropped, so that no plan can store them.
 * @param absolutePath the location of the file, if `path` is only its name for messages
 */
export function decryptVariables(
  path: string,
  content: Buffer,
  declared?: DeclaredVariables,
  absolutePath = resolve(path),
): CollectedVariables {
  const file = { path, absolutePath, content };
  let names = [...(declared?.keys() ?? [])];
  const leaveUnknown = (problem: Diagnostic): CollectedVariables => ({
    inputs: names.map((name) => ({ name, text: "", form: "broken", source: path })),
    diagnostics: [problem],
    incomplete: false,
  });
  try {
    const structure = previewSopsContent(file);
    if (isPlainObject(structure)) names = names.filter((name) => Object.hasOwn(structure, name));
    const ciphertexts = parseSopsCiphertext(file);
    const withCiphertext = (input: VariableInput): VariableInput => ({
      ...input,
      ciphertext: isPlainObject(ciphertexts) ? ciphertexts[input.name]! : `${input.name} in ${ciphertexts}`,
    });
    if (isCheckoutUntrusted()) {
      const unknown = leaveUnknown(untrustedWarning(path));
      return { ...unknown, inputs: unknown.inputs.map(withCiphertext) };
    }
    const decrypted = toInputs(decryptSopsContent(file), path);
    if (decrypted === undefined) return createFailedResult(invalidContentError(path));
    const inputs = decrypted.filter(({ name }) => declared?.has(name) ?? true);
    const undeclared = decrypted.filter((input) => !inputs.includes(input));
    const visible = inputs.filter(({ name }) => {
      const variable = declared?.get(name);
      const isEncrypted = !isPlainObject(structure) || !isKnown(structure[name]);
      return isEncrypted && variable !== undefined && !variable.sensitive && !variable.ephemeral;
    });
    const diagnostics = [
      ...(undeclared.length > 0 ? [undeclaredWarning(path, undeclared)] : []),
      ...(visible.length > 0 ? [notSensitiveWarning(path, visible)] : []),
    ];
    return { inputs: inputs.map(withCiphertext), diagnostics, incomplete: false };
  } catch (error) {
    if (!(error instanceof DecryptionError)) throw error;
    return leaveUnknown(
      errorDiagnostic(
        "variables-file-not-decrypted",
        "Failed to decrypt variables file",
        `${error.message}.`,
      ),
    );
  }
}

/** Turns each failure to decrypt a variables file into a warning, for a command that may not need the values. */
export const tolerateUndecrypted = (diagnostics: readonly Diagnostic[]): readonly Diagnostic[] =>
  diagnostics.map((diagnostic) =>
    diagnostic.code === "variables-file-not-decrypted" && diagnostic.severity === "error"
      ? {
          ...diagnostic,
          severity: "warning",
          detail: `${diagnostic.detail}\n\nThe file's variables are treated as unknown.`,
        }
      : diagnostic,
  );

/** Returns undefined if the content of a binary file is not a valid variables file. */
function toInputs(decrypted: Plain, source: string): readonly VariableInput[] | undefined {
  const toInput = (name: string, text: string): VariableInput => ({ name, text, form: "decrypted", source });
  if (isPlainObject(decrypted))
    return Object.entries(decrypted).map(([name, value]) => toInput(name, formatLiteral(value)));
  const text = String(decrypted);
  const { inputs, diagnostics } = parseVariables(
    new SourceFile(source, text),
    text.trimStart().startsWith("{"),
  );
  return hasErrors(diagnostics) ? undefined : inputs.map((input) => toInput(input.name, input.text));
}

function formatLiteral(value: Plain): string {
  if (typeof value === "string") return quote(value);
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(",")}]`;
  if (!isPlainObject(value)) return String(value);
  return `{${Object.entries(value)
    .map(([key, item]) => `${quote(key)}=${formatLiteral(item)}`)
    .join(",")}}`;
}

const isKnown = (value: Plain | undefined): boolean => isWhollyKnown(fromPlain(value, dynamicType));

const listNames = (inputs: readonly VariableInput[]): string =>
  inputs.map(({ name }) => quote(name)).join(", ");

const untrustedWarning = (path: string): Diagnostic =>
  warningDiagnostic(
    "variables-file-not-decrypted",
    "Variables file is not decrypted with -untrusted",
    `The configuration could print the secrets in ${path}, so its variables are treated as unknown.`,
  );

const invalidContentError = (path: string): Diagnostic =>
  errorDiagnostic(
    "invalid-variables-file",
    "Invalid variables file",
    `The decrypted content of ${path} has a syntax error or contains a block. Details are not shown because they could reveal a secret. Correct the file with "sops edit".`,
  );

const undeclaredWarning = (path: string, inputs: readonly VariableInput[]): Diagnostic =>
  warningDiagnostic(
    "undeclared-variable",
    "Values for undeclared variables",
    `${path} sets variables that are not declared: ${listNames(inputs)}. Declare the variables, or remove the values.`,
  );

const notSensitiveWarning = (path: string, inputs: readonly VariableInput[]): Diagnostic =>
  warningDiagnostic(
    "decrypted-variable-not-sensitive",
    "Encrypted value for a variable that is not sensitive",
    `Plans will show these variables from ${path} in clear text: ${listNames(inputs)}. Declare each secret with sensitive = true, and move the other values to a file that is not encrypted.`,
  );
