/** @module Calls the methods of a resource plug-in, and converts invalid responses to errors that name the plug-in. */
import { type DescMessage, isMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { Method } from "../../platform/grpc/protobuf.ts";
import { decodeAnswer, type Send } from "../program/method.ts";
import { PluginError, protocolError } from "../program/plugin-error.ts";
import { ErrorSchema, type Error as WireError } from "./resource.generated.ts";

/**
 * An error that indicates an invalid plug-in response. The message completes the sentence "The plug-in's METHOD
 * response …" and must not include attribute values.
 */
export class BadAnswer extends Error {}

/** An error that a plug-in deliberately returned in the `error` field of a response. */
export class ReportedError extends PluginError {}

/**
 * Calls a method of a resource plug-in and returns the converted response.
 *
 * @param read validates and converts the response, and throws {@link InvalidResponseError} if it is invalid
 * @throws PluginError if the call fails, or if the response is an error or is invalid
 */
export type Call = <Request extends DescMessage, Response extends DescMessage, Result>(
  method: Method<Request, Response>,
  request: NoInfer<MessageInitShape<Request>>,
  read: (answer: NoInfer<MessageShape<Response>>) => Result,
) => Result;

export const callerOf =
  (plugin: string, send: Send): Call =>
  (method, request, read) => {
    const answer = decodeAnswer(plugin, method, send(method.path, method.request.encode(request)));
    if ("error" in answer && isMessage(answer.error, ErrorSchema)) throw reported(plugin, answer.error);
    try {
      return read(answer);
    } catch (error) {
      if (!(error instanceof BadAnswer)) throw error;
      throw protocolError(plugin, `The plug-in's ${method.name} response ${error.message}.`);
    }
  };

function reported(plugin: string, { summary, detail, hostUnsafe }: WireError): PluginError {
  const warning = hostUnsafe
    ? " The plug-in reports that the host is in an unsafe state. Inspect the host before you continue."
    : "";
  return new ReportedError(
    errorDiagnostic(
      "plugin-error",
      `Plug-in ${plugin}: ${sanitizeLine(summary)}`,
      `${sanitizeText(detail)}${warning}`.trim(),
    ),
  );
}
