/** @module Formats the last column of a plan row for a step or handler of a procedure. */
import type { PlannedChange } from "../../../engine/index.ts";

type ProcedureCondition = NonNullable<PlannedChange["condition"]>;

const conditionTexts: Readonly<Record<ProcedureCondition, string>> = {
  always: "",
  when: " if its condition is true",
  outdated: " if an earlier step changes it",
  notified: " if it is notified",
  before_change: " before the first change",
  on_error: " if a step fails",
  finally: " even if a step fails",
};

/**
 * Appends the condition to a planned action, as in `will run if a step fails`.
 *
 * @param guards the description of a command's `creates`, `unless` and `only_if` settings, or an empty string
 */
export const describeProcedureAction = (
  action: string,
  condition: ProcedureCondition,
  guards: string,
): string => `${action}${conditionTexts[condition]}${guards && `, ${guards}`}`;
