/** @module Detects hosts whose address has changed since their instances were created. */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint, type SshEndpoint } from "../../../host/login/index.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { findRegisteredSecrets } from "../../../values/secrets/secret-registry.ts";
import type { Value } from "../../../values/value.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";

/**
 * Returns the SSH endpoint recorded in the state if it differs from the configured endpoint, and undefined otherwise.
 */
export function previousEndpoint(stored: Value, configured: Value | undefined): SshEndpoint | undefined {
  const [old, now] = [getEndpoint(getPath(stored, at("ssh"))), getEndpoint(configured)];
  return old !== undefined && now !== undefined && old !== now ? old : undefined;
}

/** A resource instance whose host may have changed its SSH address since the instance was created. */
interface InstanceWithChangedHost {
  readonly subject: InstanceIdentity;
  /** The configured `ssh` block. */
  readonly login: Value | undefined;
  readonly movedFrom: SshEndpoint | undefined;
}

/**
 * Returns a warning that a host's SSH address has changed, so objects at the old address are no longer managed. Returns
 * undefined if the address is unchanged or the instance is a handler.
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
