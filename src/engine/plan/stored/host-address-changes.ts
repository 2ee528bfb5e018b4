/** @module Detects hosts whose address has changed since their instances were created. */

import { addressChangedWarning } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { compareHostIds, formatEndpoint, getEndpoint, type SshEndpoint } from "../../../host/login/index.ts";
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
  /** The stored object. */
  readonly before: Value;
  /** The configured `ssh` block. */
  readonly login: Value | undefined;
  readonly movedFrom: SshEndpoint | undefined;
  readonly rebuilt?: boolean;
}

/**
 * Returns a warning that a host's SSH address has changed, so objects at the old address are no longer managed. Returns
 * undefined if the address is unchanged, `host_id` shows that the machine is the same, or the instance is a handler.
 */
export function hostAddressChangedWarning({
  subject,
  before: stored,
  login,
  movedFrom,
  rebuilt,
}: InstanceWithChangedHost): Diagnostic | undefined {
  if (movedFrom === undefined || subject.role === "handler") return undefined;
  if (!rebuilt && compareHostIds(getPath(stored, at("ssh")), login) === "same") return undefined;
  const { host } = subject;
  const now = getEndpoint(login) ?? "";
  // If the new address is sensitive, hide the old one too. It may not have been registered for redaction.
  const before = findRegisteredSecrets([now]).length > 0 ? "another address" : formatEndpoint(movedFrom);
  const change = `The address of ${host ?? subject.address} changed from ${before} to ${formatEndpoint(now)}.`;
  return {
    ...addressChangedWarning(change, before),
    ...(host === undefined ? { address: subject.address } : { host }),
  };
}
