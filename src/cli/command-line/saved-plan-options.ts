/** @module Rejects planning options that are combined with a saved plan, because they would have no effect. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { PlanFile } from "../../engine/index.ts";
import { readVariableOption } from "../configuration/variables.ts";
import type { ParsedOptions, RepeatableOptionValues } from "./option.ts";
import type { PlanModeOption, RunOption } from "./shared-options.ts";

const planningLists = [
  "target",
  "circuit",
  "step",
  "tags",
  "skip-tags",
  "exclude",
  "limit",
  "replace",
] as const;
const planningFlags = [
  "destroy",
  "refresh-only",
  "adopt",
  "drift-only",
  "with-earlier",
  "keep-going",
] as const;

/**
 * Rejects planning options, such as `-target`, when a saved plan is applied. Variables are checked separately, by
 * {@link checkSavedPlanVariables} or by OpenTofu or Terraform.
 * @returns an error that lists the conflicting options, or undefined if none were passed
 */
export function checkSavedPlanOptions(
  options: ParsedOptions<RunOption | PlanModeOption>,
  path: string,
): Diagnostic | undefined {
  const given = [
    ...planningLists.filter((name) => options.list(name).length > 0),
    ...planningFlags.filter((name) => options.flag(name)),
    ...(options.value("run-once-on") === undefined ? [] : ["run-once-on"]),
    ...(options.flag("refresh") ? [] : ["refresh=false"]),
  ];
  return createConflictError(given, path);
}

/**
 * Checks that `-var` and `-var-file` do not override the variable values in a saved plan. Ephemeral variables are
 * exempt because they are not saved. Repeating a saved value is also allowed, so that the same variables file works for
 * both plan and apply.
 * @returns an error that lists the conflicting options, or undefined if there are no conflicts
 */
export function checkSavedPlanVariables(
  { lists: given }: RepeatableOptionValues,
  { inputs }: Pick<PlanFile, "inputs">,
  path: string,
): Diagnostic | undefined {
  if (inputs === undefined) return undefined;
  const { ephemeral, variables } = inputs;
  const planned = new Map(variables.map(({ name, text }) => [name, text]));
  const conflicting = given.filter((option) =>
    readVariableOption(option)?.inputs.some(
      // A plan does not store the undeclared variables of an encrypted file.
      ({ name, text, form }) =>
        !ephemeral.includes(name) &&
        planned.get(name) !== text &&
        (form !== "decrypted" || planned.has(name)),
    ),
  );
  return createConflictError([...new Set(conflicting.map(({ name }) => name))], path);
}

function createConflictError(names: readonly string[], path: string): Diagnostic | undefined {
  if (names.length === 0) return undefined;
  const given = names.map((name) => `-${name}`).join(", ");
  const options = names.length === 1 ? "this option" : "these options";
  return errorDiagnostic(
    "option-conflicts-with-saved-plan",
    `Cannot use ${given} with a saved plan`,
    `The saved plan ${path} is applied exactly as it was created, so ${given} would have no effect. Remove ${options}, or pass ${options} to "conn3x plan -out" to create a new plan. No changes were made.`,
  );
}
