/** @module Refuses the removals that a renamed or misspelled inventory group would cause. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { isPlainObject, type Plain } from "../../values/plain-data.ts";

/**
 * Returns an error for each group that a circuit tests and that its inventory does not have.
 *
 * @param usage the lists of groups that the circuit tests in `hosts` and in `when`, and of the `populated` and the
 *   `empty` groups of the inventory. Nothing is reported unless the inventory is known.
 * @param argument the argument that causes a removal
 */
export function checkGroupsExist(
  circuit: string,
  usage: Plain,
  argument: "hosts" | "when",
): readonly Diagnostic[] {
  const { populated, empty, [argument]: tested } = isPlainObject(usage) ? usage : {};
  const declared = [populated, empty].flat();
  if (!Array.isArray(tested) || !declared.every((name) => typeof name === "string")) return [];
  return [...new Set(tested)].flatMap((name) =>
    typeof name !== "string" || name === "ungrouped" || declared.includes(name)
      ? []
      : errorDiagnostic(
          "inventory-group-missing",
          `Group "${name}" is not in the inventory`,
          `Circuit "${circuit}" tests this group in "${argument}", and the plan would remove objects.${didYouMean(name, declared)} Correct the name in the circuit or the inventory. If you intend the removal, declare the group without hosts in the Ansible inventory${argument === "hosts" ? ", or set hosts = {}" : ""}.`,
        ),
  );
}
