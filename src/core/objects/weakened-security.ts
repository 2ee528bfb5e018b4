/** @module Describes how a planned removal makes its host less secure, from the kind's `removal.weakens` hook. */
import { formatEndpoint, getEndpoint } from "../../host/login/index.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { kinds } from "../../resources/index.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type PlannedObjectChange, removesObject } from "./object-removal.ts";

/**
 * Returns one sentence for each protection that a change removes from its host. The result is empty for a replacement,
 * because the new object takes the place of the old one.
 */
export function describeWeakening(change: PlannedObjectChange): readonly string[] {
  const { type, decision } = change;
  if (decision.keeps !== undefined || decision.removesNothing || decision.action === "replace") return [];
  const kind = kinds.get(type);
  if (kind?.role !== "step" || kind.removal?.weakens === undefined || removesObject(change) !== "yes")
    return [];
  const prior = plainObject(unmarkDeep(change.before).value);
  return isDeclaredAbsent(prior) ? [] : kind.removal.weakens({ prior: withDefaults(kind, prior) });
}

/** Returns one sentence for each way in which a kept account still gives access, unless another step declares it. */
export const describeLeftAccess = ({ decision }: PlannedObjectChange): readonly string[] =>
  ((decision.keeps ?? "default") === "default" && decision.leavesAccess) || [];

/** The next step for the sentences of {@link describeLeftAccess}. */
export const leftAccessAdvice =
  'To delete the account in one apply, keep a step for it with state = "absent". A user step also needs end_processes = true. To keep the account without this warning, apply its step with on_remove = "keep" before you remove it.';

/** Returns the address of the host that a stored object is on, with its port if that is not 22, or "a host". */
export function describeStoredHost(stored: Value): string {
  const endpoint = getEndpoint(getPath(stored, at("ssh")));
  return endpoint === undefined ? "a host" : formatEndpoint(endpoint);
}
