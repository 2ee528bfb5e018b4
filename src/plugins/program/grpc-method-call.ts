/** @module Helpers for calling a plug-in's gRPC methods and decoding the responses. */
import type { DescMessage, MessageShape } from "@bufbuild/protobuf";
import { DisplayableError } from "../../diagnostics/internal-error.ts";
import type { GrpcMethod } from "../../platform/grpc/protobuf.ts";
import { protocolError } from "./plugin-error.ts";

/**
 * Sends an encoded gRPC request synchronously and returns the encoded response.
 *
 * @throws PluginError if the call fails
 */
export type GrpcRequestSender = (path: string, request: Uint8Array) => Uint8Array;

export const methodName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/**
 * Decodes a plug-in's response to a gRPC method.
 *
 * @throws PluginError if the bytes are not a valid response message
 */
export function decodeResponse<Request extends DescMessage, Response extends DescMessage>(
  plugin: string,
  method: GrpcMethod<Request, Response>,
  bytes: Uint8Array,
): MessageShape<Response> {
  try {
    return method.response.decode(bytes);
  } catch (error) {
    const why = error instanceof DisplayableError ? `: ${error.message}` : "";
    throw protocolError(plugin, `The plug-in's ${method.name} response could not be decoded${why}.`);
  }
}
