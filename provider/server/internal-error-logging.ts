/**
 * @module Writes the stack traces of internal errors to the log, because diagnostics in the plugin protocol cannot
 * carry them.
 */
import type { Provider } from "../../src/core/index.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getStackTrace } from "../../src/diagnostics/internal-error.ts";
import type { LogWriter } from "./log.ts";

interface ResponseWithDiagnostics {
  readonly diagnostics: readonly Diagnostic[];
}

/** Wraps a provider so that every internal error in its diagnostics is logged with its stack trace. */
export function withInternalErrorLogging(provider: Provider, log: LogWriter): Provider {
  const logging =
    <Arguments extends readonly unknown[], Response extends ResponseWithDiagnostics>(
      name: string,
      call: (...request: Arguments) => Promise<Response>,
    ) =>
    async (...request: Arguments): Promise<Response> => {
      const response = await call(...request);
      for (const diagnostic of response.diagnostics) {
        const trace = getStackTrace(diagnostic);
        if (trace !== undefined) log("error", `internal error while ${name}`, { error: trace });
      }
      return response;
    };
  return {
    ...provider,
    readResource: logging("reading a resource", provider.readResource),
    readData: logging("reading a data source", provider.readData),
    planResource: logging("planning a resource", provider.planResource),
    applyResource: logging("applying a resource", provider.applyResource),
    importResource: logging("importing a resource", provider.importResource),
    ...(provider.listResources && { listResources: logging("listing resources", provider.listResources) }),
  };
}
