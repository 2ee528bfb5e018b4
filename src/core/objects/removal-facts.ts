/** @module Reads the facts for which a removal keeps an object that Conn3x created (rules D2 and G4). */

import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { secretContentFlag } from "../../resources/framework/text/file-content.ts";
import type { RemovalFacts } from "../../revision/decide-removal.ts";
import { findIgnoredContent } from "../guards/kind-safeguards.ts";
import { findClaimingPackage } from "../ownership/claiming-package.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

type RemovalRequest = Pick<ApplyRequest, "prior" | "isRecreated">;

/**
 * Returns the facts for `decideRemoval`. The host is not read for `on_remove = "delete"`, which outranks all of them.
 *
 * @throws HostError if the host cannot be queried
 */
export async function readRemovalFacts(
  scope: StepScope,
  request: RemovalRequest,
  data: PrivateData,
  purpose: "plan_removal" | "remove",
): Promise<RemovalFacts> {
  const prior = plainObject(request.prior);
  if (prior.on_remove === "delete") return {};
  const [claimingPackage, isModified] = await Promise.all([
    findClaimingPackage(scope, prior),
    hasModifiedContent(scope, request, data, purpose),
  ]);
  return { package: claimingPackage, isModified };
}

/** Checks whether ignored content is no longer the one that Conn3x wrote. `-replace` requests that content again. */
async function hasModifiedContent(
  { context, session, kind }: StepScope,
  { prior, isRecreated }: RemovalRequest,
  data: PrivateData,
  purpose: "plan_removal" | "remove",
): Promise<boolean> {
  const name = findIgnoredContent(prior);
  // Any content of a sudoers file may grant access.
  if (name === undefined || isRecreated || kind.removal?.revokes) return false;
  // Only the refresh has compared the host's content with the hash of a secret.
  if (name === secretContentFlag) return plainObject(prior)[name] === false;
  const applied = plainObject(lastApplied(prior, data));
  const found = await context.facts.read(session, kind, applied, purpose);
  return found.state === "present" && observeObject(kind, applied, found.facts)[name] !== applied[name];
}
