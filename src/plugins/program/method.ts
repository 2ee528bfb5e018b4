/**
 * @module A unary method of a plug-in's gRPC service.
 */
import { PlainError } from "../../diagnostics/unexpected-error.ts";
import type { Message } from "../../platform/grpc/protobuf.ts";
import { protocolError } from "./plugin-error.ts";

export interface Method<Request, Response> {
  /** `/conn3x.resource.v1.Resource/Plan` */
  readonly path: string;
  readonly request: Message<Request>;
  readonly response: Message<Response>;
}

/** A synchronous call with encoded messages. @throws PluginError */
export type Send = (path: string, request: Uint8Array) => Uint8Array;

export const methodName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/** @throws PluginError when the bytes are not the method's response */
export function decodeAnswer<Request, Response>(
  plugin: string,
  method: Method<Request, Response>,
  bytes: Uint8Array,
): Response {
  try {
    return method.response.decode(bytes);
  } catch (error) {
    const why = error instanceof PlainError ? `: ${error.message}` : "";
    throw protocolError(plugin, `Its answer to ${methodName(method.path)} cannot be decoded${why}.`);
  }
}
