/**
 * @module Makes unary gRPC calls to a local program over a single HTTP/2 connection.
 *
 * It does not use `@grpc/grpc-js`, because the client is bundled a second time for a worker thread and must never
 * reconnect, retry or use a proxy.
 * Source: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md.
 */
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from "node:http2";
import { unescape as percentDecoded } from "node:querystring";
import type { Duplex } from "node:stream";

/** The outcome of a unary gRPC call, which is either the response message or the type of failure. */
export type GrpcCallResult =
  | { readonly is: "answer"; readonly message: Buffer }
  /** The server returned a status other than OK. `status` is its name, such as `UNIMPLEMENTED`. */
  | { readonly is: "status"; readonly status: string; readonly details: string }
  | { readonly is: "too_large"; readonly bytes: number }
  /**
   * The response was not exactly one uncompressed message (`malformed`), or the connection ended or is not gRPC
   * (`broken`).
   */
  | { readonly is: "malformed" | "broken" };

const statusNames =
  "OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED".split(
    " ",
  );

/** The length of the prefix of each gRPC message, which is a one-byte compression flag and a four-byte length. */
const prefixLength = 5;

/**
 * Starts an HTTP/2 session on an existing socket. Connection errors are not thrown, but show up as failed gRPC calls.
 */
export const connectOverSocket = (socket: Duplex): ClientHttp2Session =>
  // Node resets streams if the pending data exceeds maxSessionMemory, which is in megabytes and defaults to 10.
  connect("http://localhost", { createConnection: () => socket, maxSessionMemory: 4096 }).on(
    "error",
    () => undefined,
  );

/**
 * Makes a unary gRPC call. The promise never rejects. There is no timeout, so destroy the session to abort the call.
 *
 * @param path the method path, in the form `/package.Service/Method`
 * @param maxResponseBytes the size limit of the response. A larger response is cancelled without being read.
 */
export function unaryCall(
  session: ClientHttp2Session,
  path: string,
  request: Uint8Array,
  maxResponseBytes: number,
): Promise<GrpcCallResult> {
  return new Promise((resolve) => {
    if (session.closed || session.destroyed) return resolve({ is: "broken" });
    const stream = session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
    });
    const headers: IncomingHttpHeaders = {};
    const chunks: Buffer[] = [];
    let received = 0;
    let announced: number | undefined;
    const cancel = (result: GrpcCallResult): void => {
      resolve(result);
      stream.close(constants.NGHTTP2_CANCEL);
    };
    stream.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      received += chunk.length;
      if (received < prefixLength) return;
      announced ??= Buffer.concat(chunks, prefixLength).readUInt32BE(1);
      if (announced > maxResponseBytes) cancel({ is: "too_large", bytes: announced });
      else if (received > prefixLength + announced) cancel({ is: "malformed" });
    });
    for (const event of ["response", "trailers"]) stream.on(event, (more) => Object.assign(headers, more));
    for (const event of ["end", "error", "close"])
      stream.on(event, () => resolve(toCallResult(headers, Buffer.concat(chunks.splice(0)))));
    const prefix = Buffer.alloc(prefixLength);
    prefix.writeUInt32BE(request.length, 1);
    stream.end(Buffer.concat([prefix, request]));
  });
}

function toCallResult(headers: IncomingHttpHeaders, body: Buffer): GrpcCallResult {
  const { "grpc-status": code, "grpc-message": details = "" } = headers;
  if (code === undefined) return { is: "broken" };
  if (code !== "0")
    return {
      is: "status",
      status: statusNames[Number(code)] ?? "UNKNOWN",
      details: percentDecoded(String(details)),
    };
  const isWhole =
    body.length >= prefixLength && body[0] === 0 && body.readUInt32BE(1) === body.length - prefixLength;
  return isWhole ? { is: "answer", message: body.subarray(prefixLength) } : { is: "malformed" };
}
