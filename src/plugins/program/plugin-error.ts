/**
 * @module Errors about a plug-in that is a program. Each names it.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { ExternalCodeError } from "../../diagnostics/internal-error.ts";

export class PluginError extends ExternalCodeError {
  /** @param status of gRPC, if the plug-in answered a call with one: `UNIMPLEMENTED` */
  constructor(
    diagnostic: Diagnostic,
    readonly status?: string,
  ) {
    super(diagnostic);
  }
}

/** @param what the rest of the summary, after the name: `does not answer` */
export const pluginError = (name: string, what: string, detail: string, status?: string): PluginError =>
  new PluginError(errorDiagnostic("plugin-failed", `Plug-in ${name} ${what}`, detail), status);

/** @param detail which rule, and how */
export const protocolError = (name: string, detail: string): PluginError =>
  pluginError(name, "violated the protocol", detail);
