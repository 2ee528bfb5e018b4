/** @module Formats the names of steps and handlers for plans, progress lines and diagnostics. */

import { withKey } from "./address.ts";
import type { HostName } from "./host-identifiers.ts";

/**
 * Identifies a resource instance by its step, its host and the enclosing `circuit` block. For a plain OpenTofu
 * resource, only `address` is set.
 */
export interface StepIdentity {
  readonly address: string;
  readonly circuit?: string | undefined;
  /** The name of the step or handler, prefixed with any enclosing module calls, such as `nginx/site`. */
  readonly member?: string | undefined;
  /** The instance's key in the step's `for_each`, if the step has one. */
  readonly ownKey?: string | undefined;
  readonly host?: HostName | undefined;
  /**
   * True for a handler that has the same name as a step. Output then adds `(handler)` to the name to distinguish the
   * two.
   */
  readonly sharesStepName?: true;
  /** Set for a handler that all hosts of its circuit share. Its `host` is the target of its `run_on`. */
  readonly isShared?: true;
}

/**
 * Formats a step path such as `nginx/site` as `nginx / site`. Slashes inside a quoted `for_each` key are left
 * unchanged.
 */
export const formatMemberPath = (member: string): string =>
  member.replace(/"(?:[^"\\]|\\.)*"|\//g, (part) => (part === "/" ? " / " : part));

/**
 * Returns a step's display name, such as `web / nginx / site["blog"] on web1`, or undefined for a plain OpenTofu
 * resource.
 */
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

/** Returns the name to display for a resource instance: its step name if it belongs to a step, or else its address. */
export const displayName = (instance: StepIdentity): string => stepName(instance) ?? instance.address;

/** Returns a step's path as `-step` accepts it, such as `web/nginx/site["blog"]`, or the address of a plain resource. */
export const stepPath = ({ address, circuit, member, ownKey }: StepIdentity): string =>
  circuit === undefined || member === undefined ? address : `${circuit}/${withKey(member, ownKey)}`;
