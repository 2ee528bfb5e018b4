/** @module Detects hosts whose address has changed since their instances were created. */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint, type SshEndpoint } from "../../../host/login/index.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { findRegisteredSecrets } from "../../../values/secrets/secret-registry.ts";
import type { Value } from "../../../values/value.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";

/** Returns the endpoint of a stored object if it differs from the configured endpoint, and undefined otherwise. */
export function previousEndpoint(stored: Value, configured: Value | undefined): SshEndpoint | undefined {
  const [old, now] = [getEndpoint(getPath(stored, at("ssh"))), getEndpoint(configured)];
  return old !== undefined && now !== undefined && old !== now ? old : undefined;
}

/** An instance whose host may have a different address now than when the instance was created. */
interface InstanceWithChangedHost {
  readonly subject: InstanceIdentity;
  /** The configured `ssh` block. */
  readonly login: Value | undefined;
  readonly movedFrom: SshEndpoint | undefined;
}

/**
 * Returns a warning that the object at the host's old address is no longer managed. Returns undefined for a handler, or
 * if the address has not changed.
 */
export function hostAddressChangedWarning({
  subject,
  login,
  movedFrom,
}: InstanceWithChangedHost): Diagnostic | undefined {
  if (movedFrom === undefined || subject.role === "handler") return undefined;
  const { host } = subject;
  const now = getEndpoint(login) ?? "";
  // If the new address is sensitive, hide the old one too. It may not have been registered for redaction.
  const before = findRegisteredSecrets([now]).length > 0 ? "another address" : formatEndpoint(movedFrom);
  return warningDiagnostic(
    "host-address-changed",
    "Host address changed",
    `The address of ${host ?? subject.address} changed from ${before} to ${formatEndpoint(now)}. If this is a different machine, the objects at ${before} stay there and are no longer managed. To remove them, restore the old address, destroy them, and then change the address.`,
    host === undefined ? { address: subject.address } : { host },
  );
}
