/**
 * @module The text of a step, for circuits that tests put together.
 */

/** @param more of the step itself */
export const step = (name: string, kind: string, settings: readonly string[], more = ""): string =>
  `step "${name}" {\n${kind} {\n${settings.join("\n")}\n}\n${more}\n}\n`;
