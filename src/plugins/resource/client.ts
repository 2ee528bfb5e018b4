/** @module Calls the methods of a resource plug-in, and converts invalid responses to errors that name the plug-in. */
import { type DescMessage, isMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { GrpcMethod } from "../../platform/grpc/protobuf.ts";
import { decodeResponse, type GrpcRequestSender } from "../program/grpc-method-call.ts";
import { PluginError, protocolError } from "../program/plugin-error.ts";
import { ErrorSchema, type Error as WireError } from "./resource.generated.ts";

/**
 * An error that indicates an invalid plug-in response. The message completes the sentence "The plug-in's METHOD
 * response …" and must not include attribute values.
 */
export class InvalidPluginResponseError extends Error {}

/** An error that a plug-in deliberately returned in the `error` field of a response. */
export class PluginReportedError extends PluginError {}

/**
 * Calls a method of a resource plug-in and returns the converted response.
 *
 * @param read validates and converts the response, and throws {@link InvalidPluginResponseError} if it is invalid
 * @throws PluginError if the call fails, or if the response is an error or is invalid
 */
export type PluginMethodCaller = <Request extends DescMessage, Response extends DescMessage, Result>(
  method: GrpcMethod<Request, Response>,
  request: NoInfer<MessageInitShape<Request>>,
  read: (response: NoInfer<MessageShape<Response>>) => Result,
) => Result;

export const createCaller =
  (plugin: string, send: GrpcRequestSender): PluginMethodCaller =>
  (method, request, read) => {
    const response = decodeResponse(plugin, method, send(method.path, method.request.encode(request)));
    if ("error" in response && isMessage(response.error, ErrorSchema))
      throw toReportedError(plugin, response.error);
    try {
      return read(response);
    } catch (error) {
      if (!(error instanceof InvalidPluginResponseError)) throw error;
      throw protocolError(plugin, `The plug-in's ${method.name} response ${error.message}.`);
    }
  };

function toReportedError(plugin: string, { summary, detail, hostUnsafe }: WireError): PluginError {
  const warning = hostUnsafe
    ? " The plug-in reports that the host is in an unsafe state. Inspect the host before you continue."
    : "";
  return new PluginReportedError(
    errorDiagnostic(
      "plugin-error",
      `Plug-in ${plugin}: ${sanitizeLine(summary)}`,
      `${sanitizeText(detail)}${warning}`.trim(),
    ),
  );
}
