/** @module Compares the configured parameters of a loaded module with their values in `/sys/module`. */
import { knownEntries, type PartialValues, type Stored } from "../../framework/index.ts";
import type { KernelModuleSettings } from "./schema.ts";

/** Returns a value in a form that is equal for all spellings of a boolean or an integer. */
function normalizeParameter(value: string): string {
  if (/^(?:y|yes|on)$/i.test(value)) return "1";
  if (/^(?:n|no|off)$/i.test(value)) return "0";
  return /^0x[\da-f]+$/i.test(value) ? BigInt(value).toString() : value;
}

/** Returns whether the kernel reports a value for the parameter that differs from the configured one. */
export const differsInKernel = (live: ReadonlyMap<string, string>, key: string, value: string): boolean =>
  live.has(key) && normalizeParameter(live.get(key)!) !== normalizeParameter(value);

/**
 * Returns the drift of a module's parameters in the running kernel, or records their values after an apply. A module
 * may round a value, so a parameter has drifted only if it differs from both the configured and the recorded value.
 */
export function observeParameters(
  { options, effective }: Stored<KernelModuleSettings>,
  live: ReadonlyMap<string, string>,
): PartialValues<KernelModuleSettings> {
  const configured = knownEntries(options);
  const current = (entries: typeof configured) =>
    Object.fromEntries(entries.flatMap(([key]) => (live.has(key) ? [[key, live.get(key)!]] : [])));
  if (effective === null) return { effective: current(configured) };
  const drifted = configured.filter(
    ([key, value]) => differsInKernel(live, key, value) && live.get(key) !== effective[key],
  );
  return drifted.length === 0 ? {} : { options: { ...options, ...current(drifted) } };
}
