/** @module Identifies the steps that a local user can make fail, and whose failure must therefore not stop others (rule X6). */

import { getSshBlock } from "../../host/login/index.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { isNull, type Value } from "../../values/value.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Checks whether a user other than root and the login user controls the object of a change. The exceptions exist because
 * later steps may depend on the access of those two.
 */
export function isIsolated(
  context: ProviderContext,
  kind: Kind,
  { prior, planned, login }: { prior: Value; planned: Value; login?: Value | undefined },
): boolean {
  if (kind.role !== "step" || kind.occupies.controllingUser === undefined) return false;
  const object = isNull(planned) ? prior : planned;
  const user = kind.occupies.controllingUser(toObjectRequest(kind, plainObject(object)));
  if (user === undefined || user === "root") return false;
  const session = findSession(context, login ?? getSshBlock(object));
  return session !== undefined && session.login.user !== user && !session.access.actsAs(user);
}
