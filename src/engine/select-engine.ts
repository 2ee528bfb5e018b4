/**
 * @module Chooses whether a command runs on the embedded engine or on OpenTofu or Terraform. The rest of the code uses
 * the same `Engine` interface for all of them.
 */
import { embeddedEngine } from "./embedded/embedded-engine.ts";
import type { Engine } from "./engine.ts";
import { createExternalEngine } from "./external/external-engine.ts";

/**
 * Returns the engine specified by `-engine`, falling back to `CONN3X_ENGINE` and then to the embedded engine. This does
 * not start any program or read any file.
 * @param option the value of `-engine`: `embedded`, or the name or path of an OpenTofu or Terraform executable
 * @param fallback the engine to use instead of the embedded engine if none is specified
 */
export function selectEngine(
  option: string | undefined,
  environment: NodeJS.ProcessEnv,
  fallback = embeddedEngine.name,
): Engine {
  const name = (option ?? environment.CONN3X_ENGINE) || fallback;
  if (name === embeddedEngine.name) return embeddedEngine;
  return createExternalEngine(name, option === undefined ? [] : [`-engine=${option}`]);
}
