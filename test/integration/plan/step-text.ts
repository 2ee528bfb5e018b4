/** @module Generates the source of a step for test circuits. */

/** Returns a step block. `settings` are placed in the kind's block, and `more` directly in the step. */
export const step = (name: string, kind: string, settings: readonly string[], more = ""): string =>
  `step "${name}" {\n${kind} {\n${settings.join("\n")}\n}\n${more}\n}\n`;
