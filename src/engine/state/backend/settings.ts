/**
 * @module Reads and converts backend settings. As in OpenTofu, `-backend-config` overrides the `backend` block, which
 * overrides environment variables.
 */

import type { BackendBlock } from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { didYouMean } from "../../../diagnostics/suggestions.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createScope, type Scope } from "../../../lang/eval/scope.ts";
import type { HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { convert, isConversionError } from "../../../values/convert.ts";
import { asObject } from "../../../values/json/json-tree.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { type Plain, toPlain } from "../../../values/plain-data.ts";
import type { Type } from "../../../values/type.ts";
import { isNull, stringValue, type Value } from "../../../values/value.ts";

export interface BackendSettingSpec {
  readonly type: Type;
  /** The environment variable that supplies the value if the setting is not configured. */
  readonly variable?: string;
}

/** The settings that a backend type accepts, keyed by name. */
export type BackendSettingsSchema = Readonly<Record<string, BackendSettingSpec>>;

/** The values of a backend's settings, keyed by name. Unset settings are omitted. */
export type BackendSettingValues = Readonly<Record<string, Plain>>;

/** Returns the value of a string setting, or undefined if it is unset or empty. */
export const getStringSetting = (settings: BackendSettingValues, name: string): string | undefined =>
  (settings[name] as string | undefined) || undefined;

/** Evaluates the settings in a `backend` block. */
export function readBlockSettings(
  { type, body }: BackendBlock,
  spec: BackendSettingsSchema,
  report: DiagnosticCallback,
): BackendSettingValues {
  return readBodySettings(body, { type, spec, scope: createScope({}) }, report);
}

interface BackendSettingsContext {
  readonly type: string;
  readonly spec: BackendSettingsSchema;
  /**
   * The scope for evaluating the settings. It is empty, because the backend is configured before variables are
   * evaluated.
   */
  readonly scope: Scope;
}

/** Evaluates the settings in an HCL body. Invalid settings are reported and omitted. */
export function readBodySettings(
  body: HclBody,
  { type, spec, scope }: BackendSettingsContext,
  report: DiagnosticCallback,
): BackendSettingValues {
  const settings: Record<string, Plain> = {};
  for (const item of body.items) {
    const name = item.kind === "block" ? item.type : item.name;
    const range = item.kind === "block" ? item.header : item.nameRange;
    const known = findSettingSpec(spec, name);
    if (known === undefined || item.kind === "block") {
      report({ ...unsupportedSettingError(type, name, spec), range });
      continue;
    }
    const { value, diagnostics } = evaluate(item.expression, scope);
    if (diagnostics.length > 0 || !isWhollyKnown(value)) {
      const detail =
        'Backend settings must be literal values, because the state is loaded before the rest of the configuration is evaluated. To vary a setting between environments, use "conn3x init -backend-config=NAME=VALUE" or an environment variable.';
      report(
        errorDiagnostic(
          "backend-setting-not-constant",
          `Literal value required for ${quoted(name)}`,
          detail,
          {
            range: item.expression,
          },
        ),
      );
      continue;
    }
    const plain = convertSetting(value, known, (detail) =>
      report({ ...incorrectTypeError(name, detail), range: item.expression }),
    );
    if (plain !== undefined && plain !== null) settings[name] = plain;
  }
  return settings;
}

/** Converts the name and value pairs of `-backend-config=NAME=VALUE` options to typed settings. */
export function parseStringSettings(
  texts: Iterable<readonly [name: string, text: string]>,
  { type, spec }: Omit<BackendSettingsContext, "scope">,
  report: DiagnosticCallback,
): BackendSettingValues {
  const settings: Record<string, Plain> = {};
  for (const [name, text] of texts) {
    const known = findSettingSpec(spec, name);
    const reportInvalid = (detail: string): void =>
      report(errorDiagnostic("invalid-backend-config-option", "Invalid -backend-config option", detail));
    if (known === undefined) reportInvalid(describeUnknownSetting(type, name, spec));
    else {
      const plain = convertSetting(stringValue(text), known, (detail) =>
        reportInvalid(`${quoted(name)}: ${detail}`),
      );
      if (plain !== undefined) settings[name] = plain;
    }
  }
  return settings;
}

/** Converts evaluated values to typed settings. Invalid settings are reported and omitted. */
export function convertSettings(
  values: Iterable<readonly [name: string, value: Value]>,
  { type, spec }: Omit<BackendSettingsContext, "scope">,
  report: DiagnosticCallback,
): BackendSettingValues {
  const settings: Record<string, Plain> = {};
  for (const [name, value] of values) {
    const known = findSettingSpec(spec, name);
    if (known === undefined) report(unsupportedSettingError(type, name, spec));
    const plain = known && convertSetting(value, known, (detail) => report(incorrectTypeError(name, detail)));
    if (plain !== undefined && plain !== null) settings[name] = plain;
  }
  return settings;
}

const unsupportedSettingError = (type: string, name: string, spec: BackendSettingsSchema) =>
  errorDiagnostic(
    "unsupported-argument",
    `Unsupported backend setting ${quoted(name)}`,
    describeUnknownSetting(type, name, spec),
  );

const incorrectTypeError = (name: string, detail: string) =>
  errorDiagnostic("incorrect-value-type", `Incorrect value type for ${quoted(name)}`, detail);

/** Returns the settings with unset values filled in from environment variables. */
export function withEnvironment(
  settings: BackendSettingValues,
  spec: BackendSettingsSchema,
  environment: NodeJS.ProcessEnv,
  report: DiagnosticCallback,
): BackendSettingValues {
  const filled: Record<string, Plain> = { ...settings };
  for (const [name, { type, variable }] of Object.entries(spec)) {
    const text = variable === undefined ? undefined : environment[variable];
    if (name in settings || text === undefined || text === "") continue;
    const plain = convertSetting(stringValue(text), { type }, (detail) =>
      report(
        errorDiagnostic("invalid-backend-environment-variable", `Invalid value for ${variable}`, detail),
      ),
    );
    if (plain !== undefined) filled[name] = plain;
  }
  return filled;
}

function convertSetting(
  value: Value,
  { type }: BackendSettingSpec,
  reportInvalid: (detail: string) => void,
): Plain | undefined {
  const { value: given } = unmarkDeep(value);
  // A conversion drops unknown attributes, so a misspelt endpoint would silently select the default server.
  const known = type.kind === "object" ? Object.keys(type.attributes) : undefined;
  const unknown = known && Object.keys(asObject(toPlain(given))).find((name) => !known.includes(name));
  if (known !== undefined && unknown !== undefined) {
    reportInvalid(`The object has no attribute ${quoted(unknown)}.${didYouMean(unknown, known)}`);
    return undefined;
  }
  const converted = convert(given, type);
  if (isConversionError(converted)) {
    reportInvalid(`The value must be ${typeDescriptions[type.kind] ?? type.kind}.`);
    return undefined;
  }
  return isNull(converted.value) ? null : toPlain(converted.value);
}

const typeDescriptions: Readonly<Partial<Record<Type["kind"], string>>> = {
  string: "a string",
  number: "a number",
  bool: "true or false",
  map: "a map of strings, set in the backend block or in a -backend-config file",
  set: "a list of strings, set in the backend block or in a -backend-config file",
  object:
    "an object with attributes of the documented types, set in the backend block or in a -backend-config file",
};

const findSettingSpec = (spec: BackendSettingsSchema, name: string): BackendSettingSpec | undefined =>
  Object.hasOwn(spec, name) ? spec[name] : undefined;

const describeUnknownSetting = (type: string, name: string, spec: BackendSettingsSchema): string =>
  `The backend ${quoted(type)} has no setting ${quoted(name)}.${didYouMean(name, Object.keys(spec))}`;
