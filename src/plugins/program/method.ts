/**
 * @module Calls to a plug-in's gRPC service: sending requests and decoding responses.
 */
import type { DescMessage, MessageShape } from "@bufbuild/protobuf";
import { PlainError } from "../../diagnostics/internal-error.ts";
import type { Method } from "../../platform/grpc/protobuf.ts";
import { protocolError } from "./plugin-error.ts";

/** A synchronous call with encoded messages. @throws PluginError */
export type Send = (path: string, request: Uint8Array) => Uint8Array;

export const methodName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/** @throws PluginError when the bytes are not the method's response */
export function decodeAnswer<Request extends DescMessage, Response extends DescMessage>(
  plugin: string,
  method: Method<Request, Response>,
  bytes: Uint8Array,
): MessageShape<Response> {
  try {
    return method.response.decode(bytes);
  } catch (error) {
    const why = error instanceof PlainError ? `: ${error.message}` : "";
    throw protocolError(plugin, `The plug-in's ${method.name} response could not be decoded${why}.`);
  }
}
