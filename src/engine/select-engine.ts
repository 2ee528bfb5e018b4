/**
 * @module Selects the engine of a command. No other code distinguishes the embedded engine from the external ones.
 */
import { embeddedEngine } from "./embedded-engine.ts";
import type { Engine } from "./engine.ts";
import { createExternalEngine } from "./external/external-engine.ts";

/**
 * Returns the engine that `-engine` or else `CONN3X_ENGINE` names. The default is the embedded engine. No program is
 * started and no file is read until a method of the result is called.
 *
 * @param option the value of `-engine`: `embedded`, or the name or path of OpenTofu or Terraform
 */
export function selectEngine(option: string | undefined, environment: NodeJS.ProcessEnv): Engine {
  const name = option ?? environment.CONN3X_ENGINE ?? "";
  if (name === "" || name === embeddedEngine.name) return embeddedEngine;
  return createExternalEngine(name, option === undefined ? [] : [`-engine=${option}`]);
}
