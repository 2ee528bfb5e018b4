/** @module Defines the errors that report a failure of an executable plug-in. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { ThirdPartyCodeError } from "../../diagnostics/internal-error.ts";

export class PluginError extends ThirdPartyCodeError {
  readonly status: string | undefined;

  /**
   * Creates an error from a diagnostic.
   *
   * @param status the gRPC status that the plug-in returned, if any, such as `UNIMPLEMENTED`
   */
  constructor(diagnostic: Diagnostic, status?: string) {
    super(diagnostic);
    this.status = status;
  }
}

/**
 * Creates an error whose summary names the plug-in.
 *
 * @param problem the phrase that follows the name in the summary, such as `did not respond`
 */
export const pluginError = (name: string, problem: string, detail: string, status?: string): PluginError =>
  new PluginError(errorDiagnostic("plugin-failed", `Plug-in ${name} ${problem}`, detail), status);

/**
 * Creates an error that reports a violation of the plug-in protocol.
 *
 * @param detail a description of the violation
 */
export const protocolError = (name: string, detail: string): PluginError =>
  pluginError(name, "violated the protocol", detail);
