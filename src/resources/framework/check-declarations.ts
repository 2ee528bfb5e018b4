/** @module Checks the settings that a kind declares. */
import { reservedSettingNames } from "./settings.ts";
import type { SettingDeclarations } from "./typed-settings.ts";

/**
 * Thrown if a resource type is defined incorrectly. The message never contains configuration values, so it is safe to
 * display.
 */
export class KindDefinitionError extends TypeError {
  override readonly name = "KindDefinitionError";
}

/**
 * Checks the names and flags of a kind's settings.
 *
 * @throws KindDefinitionError if a setting has a reserved name, or is neither required, optional nor computed
 */
export function checkDeclarations(kindName: string, settings: SettingDeclarations): void {
  const invalid = (name: string, problem: string) =>
    new KindDefinitionError(`The setting "${name}" of the kind "${kindName}" ${problem}.`);
  for (const name in settings) {
    const { required, optional, computed } = settings[name]!;
    if (reservedSettingNames.has(name))
      throw invalid(name, "has a name that Conn3x or OpenTofu reserves. Choose another name");
    if (!(required || optional || computed))
      throw invalid(name, "must be declared as required, optional or computed");
  }
}
