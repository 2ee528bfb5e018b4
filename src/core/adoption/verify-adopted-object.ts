/**
 * @module Fails the apply if the plan adopts an existing object, such as a database, that has since disappeared.
 * Silently creating an empty replacement would hide the data loss.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { hasAdoptedOwner, isSharedSecret } from "../../resources/framework/text/secret-form.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { hostChangedError } from "../preflight/host-changed-error.ts";
import type { ApplyRequest } from "../provider.ts";
import { InstanceFailure } from "../provider-context.ts";
import { isOnHost } from "../read/step-facts.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Checks whether the plan adopts an object that already exists on the host. Replacements never count, because the
 * existing object may be the one that is being replaced.
 */
export const plansAdoption = (decision: Decision | undefined): boolean =>
  decision?.found !== undefined && (decision.action === "create" || decision.action === "update");

/**
 * Checks at apply time whether the object that the plan adopts has vanished from the host. Resource types without
 * `on_remove`, such as `command`, have nothing to adopt.
 */
export function isMissingObject(kind: StepKind, desired: PlainObject, found: ReadResult<unknown>): boolean {
  // Read failures are reported by the resource implementation, so they are ignored here.
  if (!("on_remove" in kind.schema.attributes) || found.state === "unreadable") return false;
  return !isOnHost(kind, found, desired);
}

/** Returns the error for an object that has vanished since its adoption was planned. */
export const missingObjectError = (kind: StepKind, desired: PlainObject): Diagnostic =>
  errorDiagnostic(
    "adoption-object-not-found",
    "Missing object to adopt",
    `Conn3x planned to adopt the existing ${kind.name} ${formatId(kind, desired)}, but it no longer exists on the host. It was removed after the plan was created, possibly by an earlier step of this run. Conn3x did not create a new one. Restore it if you need its contents, then run plan and apply again. If it is still missing, the new plan will create it.`,
  );

/**
 * Fails if only the final plan of a saved plan has found the file for a secret, and has planned to keep its owner.
 * @throws InstanceFailure
 */
export function assertPlannedRecipient(
  kind: StepKind,
  { decision, config }: ApplyRequest,
  desired: PlainObject,
  facts: unknown,
): void {
  if (decision?.action !== "create" || plansAdoption(decision) || !isSharedSecret(desired, facts)) return;
  if (hasAdoptedOwner(plainObject(config), desired))
    throw new InstanceFailure(hostChangedError(String(formatId(kind, desired)), ["owner"], "stopped"));
}
