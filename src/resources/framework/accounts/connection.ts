/**
 * @module The run's connection as the host sees it, which behind NAT or a jump host is not what the controller sees.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { abortLeftTrial, isOnTrial, trialDirectory } from "../../../host/shell/trial.ts";
import { warningAt } from "../obstacles.ts";
import type { Sections } from "../sections.ts";
import connectionQuery from "./connection.sh";

export interface SshConnection {
  readonly clientAddress: string;
  readonly serverPort: number;
}

/** A part of `askSections` that prints the section for {@link parseConnection}. */
export const askConnection: Script = raw(connectionQuery);

/** Undefined where the host does not show it. */
export function parseConnection(sections: Sections): SshConnection | undefined {
  const [, clientAddress, port] =
    /^([\da-f.:]+)\S* \d+ \S+ (\d+)$/.exec(sections.get("connection") ?? "") ?? [];
  return clientAddress === undefined ? undefined : { clientAddress, serverPort: Number(port) };
}

/**
 * Returns a part of `askSections` that handles an unconfirmed change which a killed run has left. It must precede the parts that
 * read the changed objects. An apply rolls the change back, and other reads only report it.
 */
export const askTrial = (acts = false): Script =>
  acts ? abortLeftTrial : script`if ${isOnTrial}; then c3x_section trial; fi`;

/** Returns whether {@link askTrial} found an unconfirmed change. */
export const parseTrial = (sections: Sections): boolean => sections.has("trial");

/** The key under which trials take turns: a host has one at a time. */
export const trialLock = (): string => trialDirectory;

export const lockoutWarning = (setting: string, detail: string): Diagnostic =>
  warningAt(setting, "login-access-removed", "Change removes access for the current login", detail);
