/**
 * @module Hosts whose address changed since their instances were made.
 */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Endpoint, endpointOf, endpointText } from "../../../host/login/index.ts";
import { at } from "../../../values/path.ts";
import { secretParts } from "../../../values/secrets/secret-registry.ts";
import type { Value } from "../../../values/value.ts";
import { getPath } from "../../../values/walk.ts";
import type { Subject } from "../../evaluate/resources/subject.ts";

/** Where a stored object is, when that is not where it is configured. */
export function movedFrom(stored: Value, configured: Value | undefined): Endpoint | undefined {
  const [old, now] = [endpointOf(getPath(stored, at("ssh"))), endpointOf(configured)];
  return old !== undefined && now !== undefined && old !== now ? old : undefined;
}

/** An instance that may have been made elsewhere than its host is configured to be now. */
interface MovedInstance {
  readonly subject: Subject;
  /** The configured `ssh` block. */
  readonly login: Value | undefined;
  readonly movedFrom: Endpoint | undefined;
}

/** A warning that the object at the old location is no longer managed; undefined for what did not move. */
export function leftBehind({ subject, login, movedFrom }: MovedInstance): Diagnostic | undefined {
  if (movedFrom === undefined || subject.role === "handler") return undefined;
  const { host } = subject;
  const now = endpointOf(login) ?? "";
  // The old value of a sensitive address is not registered if the instance was not refreshed.
  const before = secretParts([now]).length > 0 ? "another address" : endpointText(movedFrom);
  return warningDiagnostic(
    "host-address-changed",
    "Host address changed",
    `The address of ${host ?? subject.address} changed from ${before} to ${endpointText(now)}. If this is a different machine, the objects at ${before} stay there and are no longer managed. To remove them, restore the old address, destroy them, and then change the address.`,
    host === undefined ? { address: subject.address } : { host },
  );
}
