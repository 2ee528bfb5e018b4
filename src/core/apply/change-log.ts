/** @module Builds the line that a step writes to the system log of the host that it changes. */
import { formatLogLine, type Session } from "../../host/ssh/index.ts";
import { stepPath } from "../../values/step-name.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";

/**
 * Returns a function that logs a step's change with the session's next request. Only its first call has an effect.
 * The line contains no settings, because OpenTofu and Terraform do not report which ones are sensitive.
 */
export function createChangeLogger(
  { sessions: { attribution } }: ProviderContext,
  { type, instance }: ApplyRequest,
  action: "apply" | "remove" = "apply",
): (session: Session) => void {
  let isLogged = false;
  return (session) => {
    if (attribution === undefined || isLogged) return;
    isLogged = true;
    session.logWithNextChange?.(
      formatLogLine(attribution, { action, type, step: instance && stepPath(instance) }),
    );
  };
}
