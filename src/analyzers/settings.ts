/** @module Parses the arguments of an `analyzer` block into common settings and analyzer-specific settings. */

import { type GenericSchema, message, nonEmpty, optional, pipe, string, trim } from "valibot";
import { mapOf } from "../values/json/json-schemas.ts";
import { isWhollyKnown } from "../values/nested-values.ts";
import { toPlain } from "../values/plain-data.ts";
import type { Value } from "../values/value.ts";
import type { JsonObject, RuleDescription } from "./analyzer.ts";
import { AnalyzerError } from "./loaded-analyzer.ts";
import { checkFields, severityField } from "./loaders/validation.ts";

export interface AnalyzerSettings {
  /** The severity overrides, keyed by rule ID. */
  readonly severity: Readonly<Record<string, RuleDescription["severity"]>>;
  /**
   * The waived findings, as a map of rule ID to address to justification. The address can name a module, resource or
   * instance. Plain `resource` blocks need this setting, because only steps support `allow_findings`.
   */
  readonly exceptions: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The highest severity to report when a rule cannot be evaluated because a value is unknown until apply. */
  readonly undecided: NonNullable<RuleDescription["severity"]>;
  /** The timeout for each request to the analyzer, in seconds. */
  readonly timeout: number;
  /** The analyzer-specific settings, which are passed to the rules. */
  readonly ruleSettings: JsonObject;
}

/** The timeout for loading an analyzer, and the default timeout for each request, in seconds. */
export const defaultTimeout = 60;

/**
 * Validates the evaluated arguments of an `analyzer` block and applies the defaults.
 *
 * @throws AnalyzerError if an argument is unknown or invalid
 */
export function parseAnalyzerSettings(
  values: ReadonlyMap<string, Value>,
  rules: readonly RuleDescription[],
): AnalyzerSettings {
  const entries = [...values]
    .filter(([, { data }]) => data !== null)
    .map(([name, value]) => [name, settingToJson(name, value)]);
  const {
    severity = {},
    exceptions = {},
    undecided = "warning",
    timeout = defaultTimeout,
    ...ruleSettings
  } = Object.fromEntries(entries);
  // Every plan runs the security rules without arguments, and must not load valibot for that.
  if (entries.length > 0) {
    const byRule = (field: GenericSchema) => Object.fromEntries(rules.map(({ id }) => [id, optional(field)]));
    const reasons = message(
      mapOf(string(), pipe(string(), trim(), nonEmpty())),
      "a map from addresses to reasons",
    );
    checkFields('The "severity" setting', severity, byRule(severityField));
    checkFields("The analyzer block", { undecided }, { undecided: severityField });
    checkFields('The "exceptions" setting', exceptions, byRule(reasons));
  }
  if (typeof timeout !== "number" || timeout <= 0 || timeout > 86_400)
    throw new AnalyzerError(
      'The "timeout" setting must be a number of seconds that is greater than 0 and at most 86400.',
    );
  return { severity, exceptions, undecided, timeout, ruleSettings };
}

function settingToJson(name: string, value: Value): unknown {
  if (!isWhollyKnown(value))
    throw new AnalyzerError(
      `The value of "${name}" is not known. Analyzer settings can refer to local values and to variables that have a value, but not to resources.`,
    );
  return JSON.parse(
    JSON.stringify(toPlain(value), (_, inner) => (typeof inner === "bigint" ? Number(inner) : inner)),
  );
}
