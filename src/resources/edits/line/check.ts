/** @module Validates the combination of settings in a `conn3x_line` step. */

import {
  at,
  type Config,
  checkLineLength,
  compileRegexp,
  type Diagnostic,
  errorDiagnostic,
  findUnknownBackreference,
  warningDiagnostic,
} from "../../framework/index.ts";
import type { LineSettings } from "./schema.ts";

/** Validates the settings of a line step. Warnings are only returned if there are no errors. */
export function checkLine(config: Config<LineSettings>): readonly Diagnostic[] {
  const secretErrors = checkSecretLine(config);
  const errors = [
    ...(secretErrors.length > 0 ? secretErrors : findSettingErrors(config)),
    ...(typeof config.line === "string" ? checkLineLength(config, "line", config.line) : []),
  ];
  return errors.length > 0 ? errors : warnIfRegexpMissesLine(config);
}

/** Checks that `regexp` alone identifies a secret line, because a refresh and a removal do not receive the secret. */
function checkSecretLine({
  secret_line: line,
  regexp,
  state,
  backrefs,
}: Config<LineSettings>): readonly Diagnostic[] {
  // An unknown value may turn out to be null.
  if (typeof line !== "string") return [];
  const invalid = (attribute: string, detail: string) => [
    errorDiagnostic("invalid-secret-line", "Invalid settings for a secret line", detail, {
      attribute: at(attribute),
    }),
  ];
  if (state === "absent")
    return invalid(
      "secret_line",
      'With state = "absent", "regexp" selects the lines to remove. Remove "secret_line".',
    );
  if (backrefs === true)
    return invalid(
      "backrefs",
      'The setting "secret_line" cannot contain backreferences. Remove "backrefs", and specify the whole line.',
    );
  const isMissed = typeof regexp === "string" && !compileRegexp(regexp).test(line);
  if (regexp !== null && !isMissed) return [];
  return invalid(
    regexp === null ? "secret_line" : "regexp",
    'Conn3x does not store "secret_line", so it needs "regexp" to find the line again. Set "regexp" to a pattern that matches the line without containing the secret, such as "^DB_PASSWORD=".',
  );
}

/**
 * Warns if `regexp` does not match `line`. A later change to `line` would then add a second line instead of replacing
 * the first.
 */
function warnIfRegexpMissesLine({
  line,
  regexp,
  state,
  backrefs,
}: Config<LineSettings>): readonly Diagnostic[] {
  const isKnown = typeof line === "string" && typeof regexp === "string" && backrefs !== true;
  if (!isKnown || state !== "present" || compileRegexp(regexp).test(line)) return [];
  return [
    warningDiagnostic(
      "regexp-does-not-match-line",
      "Regular expression does not match the line",
      'The pattern in "regexp" does not match the value of "line". If you change "line" later, the new line will be added and the old line will remain in the file. Use a pattern that matches both the original line and its replacement.',
      { attribute: at("regexp") },
    ),
  ];
}

function findSettingErrors(config: Config<LineSettings>): readonly Diagnostic[] {
  const settingError = (attribute: string, code: string, summary: string, detail: string) => [
    errorDiagnostic(code, summary, detail, { attribute: at(attribute) }),
  ];
  const { line, regexp, state, backrefs } = config;
  if (line === null && regexp === null) {
    return settingError(
      "line",
      "missing-argument",
      "Missing line",
      'Set "line", "regexp" or both to identify the line.',
    );
  }
  if (line === null && state === "present") {
    return settingError(
      "line",
      "missing-argument",
      "Missing line",
      'The setting "line" is required when "state" is "present". Set "line", or set state = "absent" to remove the matching lines.',
    );
  }
  if (typeof regexp === "string" && matchesEveryLine(regexp)) {
    return settingError(
      "regexp",
      "regexp-matches-every-line",
      "Regular expression matches every line",
      state === "absent"
        ? 'The pattern in "regexp" would remove every line of the file. To empty the file, use a file step with empty content.'
        : 'The pattern in "regexp" does not identify a specific line. Use a pattern that matches only the line to replace, or omit "regexp" to add the line.',
    );
  }
  if (backrefs !== true) return [];
  if (regexp === null) {
    return settingError(
      "backrefs",
      "backreferences-without-groups",
      "Missing regular expression for backreferences",
      'The setting "backrefs" requires "regexp", which defines the capture groups that "line" refers to. Set "regexp" or remove "backrefs".',
    );
  }
  if (typeof line !== "string" || typeof regexp !== "string") return [];
  const unknown = findUnknownBackreference(line, compileRegexp(regexp));
  if (unknown === undefined) return [];
  return settingError(
    "line",
    "unknown-capture-group",
    "Unknown capture group",
    `The setting "line" refers to ${unknown}, but "regexp" does not define that capture group. Add the group to "regexp", or correct the reference.`,
  ).map((found) => ({
    ...found,
    withoutValues: 'The setting "line" refers to a capture group that "regexp" does not define.',
  }));
}

/** Checks whether a regular expression appears to match every line, by testing it against a few unrelated strings. */
function matchesEveryLine(source: string): boolean {
  const regexp = compileRegexp(source);
  return ["", "\u0001", "conn3x 0 #"].every((text) => regexp.test(text));
}
