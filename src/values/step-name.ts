/** @module Formats the names of steps and handlers for plans, progress lines and diagnostics. */
import { withKey } from "./address.ts";

/**
 * Identifies the circuit, step and host of a resource instance. For a plain resource outside any circuit, only
 * `address` is set.
 */
export interface StepIdentity {
  readonly address: string;
  readonly circuit?: string | undefined;
  /** The step or handler, preceded by the module calls that contain it: `nginx/site`. */
  readonly member?: string | undefined;
  /** The instance's key in the step's `for_each`, if the step has one. */
  readonly ownKey?: string | undefined;
  readonly host?: string | undefined;
  /** Set for a handler that has the same name as a step of its circuit. Its name gets the suffix `(handler)`. */
  readonly sharesStepName?: true;
}

/** Formats `nginx/site` as `nginx / site`. A slash inside the key of a module call is not changed. */
export const formatMemberPath = (member: string): string =>
  member.replace(/"(?:[^"\\]|\\.)*"|\//g, (part) => (part === "/" ? " / " : part));

/** Returns a name such as `web / nginx / site["blog"] on web1`, or undefined for a resource outside of circuits. */
export function stepName({
  circuit,
  member,
  ownKey,
  host,
  sharesStepName,
}: StepIdentity): string | undefined {
  if (circuit === undefined || member === undefined) return undefined;
  const suffix = sharesStepName ? " (handler)" : "";
  return `${circuit} / ${withKey(formatMemberPath(member), ownKey)}${suffix}${host === undefined ? "" : ` on ${host}`}`;
}

/** Returns the name of an instance for human-readable output: its {@link stepName} if it has one, and otherwise its address. */
export const displayName = (instance: StepIdentity): string => stepName(instance) ?? instance.address;
