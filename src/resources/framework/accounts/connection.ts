/**
 * @module The run's connection as the host sees it, which behind NAT or a jump host is not what the controller sees.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Script, script } from "../../../host/shell/script.ts";
import { trialDirectory } from "../../../host/shell/trial.ts";
import { warningAt } from "../obstacles.ts";
import type { Sections } from "../sections.ts";

export interface SshConnection {
  readonly clientAddress: string;
  readonly serverPort: number;
}

/** A part of `askSections`. sudo and su clear `SSH_CONNECTION`, but still have it in their own environment. */
export const askConnection: Script = script`connection=$SSH_CONNECTION pid=$PPID
for level in 1 2 3; do
  [ -z "$connection" ] && [ -r "/proc/$pid/environ" ] || break
  connection=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=//p')
  read -r x x x pid x <"/proc/$pid/stat"
done
c3x_section connection "$connection"`;

/** Undefined where the host does not show it. */
export function parseConnection(sections: Sections): SshConnection | undefined {
  const [, clientAddress, port] =
    /^([\da-f.:]+)\S* \d+ \S+ (\d+)$/.exec(sections.get("connection") ?? "") ?? [];
  return clientAddress === undefined ? undefined : { clientAddress, serverPort: Number(port) };
}

/** The key under which trials take turns: a host has one at a time. */
export const trialLock = (): string => trialDirectory;

export const lockoutWarning = (setting: string, detail: string): Diagnostic =>
  warningAt(setting, "login-access-removed", "Takes away what this run is logged in by", detail);
