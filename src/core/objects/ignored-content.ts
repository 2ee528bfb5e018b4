/** @module Protects content that a step only seeds, and that another program has changed since (rules D2 and G4). */

import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { secretContentFlag } from "../../resources/framework/text/file-content.ts";
import { findIgnoredContent } from "../guards/kind-safeguards.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Checks whether a removal must keep an object, because its ignored content is no longer the one that Conn3x wrote.
 * `-replace` requests the seed again, so it keeps nothing.
 *
 * @throws HostError if the host cannot be queried
 */
export async function keepsModifiedContent(
  { context, session, kind }: StepScope,
  { prior, isRecreated }: Pick<ApplyRequest, "prior" | "isRecreated">,
  data: PrivateData,
  purpose: "plan_removal" | "remove",
): Promise<boolean> {
  const name = findIgnoredContent(prior);
  const applied = plainObject(lastApplied(prior, data));
  if (name === undefined || isRecreated || applied.on_remove === "delete" || kind.removal?.revokes)
    return false;
  // Only the refresh has compared the host's content with the hash of a secret.
  if (name === secretContentFlag) return plainObject(prior)[name] === false;
  const found = await context.facts.read(session, kind, applied, purpose);
  return found.state === "present" && observeObject(kind, applied, found.facts)[name] !== applied[name];
}
