/**
 * @module Warns about a step that stops or disables the SSH server.
 */

import { type Diagnostic, lockoutWarning, type PlanContext } from "../../framework/index.ts";
import type { ServiceFacts } from "./init-system.ts";
import type { DesiredServiceState } from "./operations.ts";

const sshServer = /^(?:sshd?|dropbear)(?:\.service|\.socket)?$/;

/**
 * Warns about a possible lockout if a step stops, disables or masks the SSH server. There is no warning if Conn3x does
 * not connect over SSH, or if the server is already stopped and disabled.
 */
export function findSshLockout(
  planned: DesiredServiceState,
  facts: ServiceFacts,
  context?: PlanContext,
): readonly Diagnostic[] {
  if (context?.login === undefined || !sshServer.test(facts.id ?? planned.name)) return [];
  const changes = {
    running: planned.running === false && facts.running,
    enabled: planned.enabled === false && facts.enabled,
    masked: planned.masked === true && (facts.running || facts.enabled),
  };
  const [setting] = Object.entries(changes).find(([, isChanged]) => isChanged) ?? [];
  if (setting === undefined) return [];
  const effect =
    setting === "running"
      ? "will be stopped, so new logins will fail"
      : "will no longer start at boot, so logins will fail after the next reboot";
  return [
    lockoutWarning(
      setting,
      `Conn3x connects to this host over SSH. The SSH server ${effect} unless another unit provides SSH access.`,
    ),
  ];
}
