/** @module Detects references to variables in the values of an `environment` setting, which nothing expands. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Plain } from "../../../values/plain-data.ts";
import { knownEntries } from "../known-setting-values.ts";
import { warningAt } from "../setting-diagnostics.ts";

/** Matches `$NAME` or `${NAME}` at the start of a word or path component. The fields of a password hash do not match. */
const referencePattern = /(?<![^\s:=/])\$\{?([A-Za-z_]\w*)(?![\w$])/g;

const loginVariables = ["PATH", "HOME", "USER", "LOGNAME", "PWD"];

/**
 * Returns a warning if a value refers to a variable of the same map or of a login session. Any other `$` is probably meant
 * literally. The warning quotes nothing from the map, which may be sensitive.
 */
export function warnOfUnexpandedVariables(environment: Plain): readonly Diagnostic[] {
  const variables = knownEntries(environment);
  const names = new Set([...loginVariables, ...variables.map(([name]) => name)]);
  const references = variables.flatMap(([, value]) => [...value.matchAll(referencePattern)]);
  if (!references.some(([, name]) => names.has(name!))) return [];
  const detail =
    'A value in "environment" refers to a variable, but the command receives the value literally, including the dollar sign. Write the complete value, or set the variable in the command, as in: export PATH=/opt/bin:$PATH; COMMAND';
  return [warningAt("environment", "unexpanded-variable", "Environment variable is not expanded", detail)];
}
