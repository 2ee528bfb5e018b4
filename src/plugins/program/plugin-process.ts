/**
 * @module Starts a resource or analyzer plug-in, performs the handshake, and makes gRPC calls with time and size
 * limits.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { type PemCertificate, selfSignedCertificate } from "../../platform/grpc/certificate.ts";
import { type GrpcCallResult, unaryCall } from "../../platform/grpc/client.ts";
import type { GrpcMethod } from "../../platform/grpc/protobuf.ts";
import { type PluginChildProcess, startChild } from "./child-process.ts";
import { connectToPlugin } from "./connection.ts";
import { decodeResponse, methodName } from "./grpc-method-call.ts";
import { type ParsedPluginHandshake, parseHandshake, protocolVersion } from "./handshake.ts";
import { type PluginLaunchOptions, restrictEnvironment } from "./launch-options.ts";
import { type PluginError, pluginError, protocolError } from "./plugin-error.ts";
import { PluginSupervisor } from "./supervisor.ts";

/** The version and environment variables that a plug-in declares in its handshake. */
type PluginManifest = Omit<ParsedPluginHandshake, "address">;

export interface PluginProcess {
  readonly pid: number;
  readonly manifest: PluginManifest;
  /**
   * Calls a gRPC method of the plug-in. Calls can run concurrently, and each call has its own timeout.
   *
   * @throws PluginError if the call fails
   */
  call<Request extends DescMessage, Response extends DescMessage>(
    method: GrpcMethod<Request, Response>,
    request: NoInfer<MessageInitShape<Request>>,
  ): Promise<MessageShape<Response>>;
  /** Calls a gRPC method with an encoded request and returns the encoded response. */
  send(path: string, request: Uint8Array): Promise<Uint8Array>;
  /** Stops the plug-in process. Node.js does not exit while the plug-in is still running. */
  close(): Promise<void>;
}

const mebibyte = 2 ** 20;
const maxResponseBytes = 64 * mebibyte;

/**
 * Starts a plug-in and connects to it.
 *
 * @throws PluginError if startup fails, in which case the process and its directory are cleaned up
 */
export const startPlugin = async (launch: PluginLaunchOptions): Promise<PluginProcess> =>
  startPluginWithCertificate(launch, selfSignedCertificate());

/**
 * Starts a plug-in with a TLS certificate that the caller has generated. This keeps the X.509 library out of the worker
 * thread's bundle.
 *
 * @throws PluginError if startup fails
 */
export async function startPluginWithCertificate(
  launch: PluginLaunchOptions,
  certificate: PemCertificate,
): Promise<PluginProcess> {
  const { name } = launch;
  const child = await startChild(launch, {
    CONN3X_PLUGIN_PROTOCOLS: protocolVersion,
    CONN3X_PLUGIN_CERTIFICATE: certificate.certificatePem,
    CONN3X_PLUGIN_KEY: certificate.privateKeyPem,
  });
  const supervisor = new PluginSupervisor(launch, child);
  const started = supervisor.watch("startup", async () => {
    const { address, ...manifest } = parseHandshake(await child.firstLine, launch, child.directory);
    supervisor.markStarted();
    return { manifest, session: await connectToPlugin(name, address, certificate) };
  });
  const { manifest, session } = await started.catch(async (error: unknown) => {
    await child.end();
    throw error;
  });
  void child.ended.then(() => session.destroy());
  const send: PluginProcess["send"] = (path, request) =>
    supervisor.watch(methodName(path), async () => {
      supervisor.hasReceivedValues ||= request.length > 0;
      const result = await unaryCall(session, path, request, maxResponseBytes);
      await waitForSupervisor(result, child);
      if (result.is === "answer") return result.message;
      throw callError(name, methodName(path), result, supervisor);
    });
  return {
    pid: child.pid,
    manifest,
    send,
    call: async (method, request) =>
      decodeResponse(name, method, await send(method.path, method.request.encode(request))),
    close: child.end,
  };
}

/**
 * Starts a plug-in just long enough to read its version and the names of the environment variables that it needs. PATH
 * is the only variable that is passed from the user's environment.
 *
 * @throws PluginError if the plug-in fails to start
 */
export async function readManifest(launch: PluginLaunchOptions): Promise<PluginManifest> {
  const { manifest, close } = await startPlugin(restrictEnvironment(launch, []));
  await close();
  return manifest;
}

/**
 * Delays reporting a failed call. This gives the process supervisor time to report the root cause instead, such as a
 * crash that broke the connection.
 */
const waitForSupervisor = (result: GrpcCallResult, child: PluginChildProcess): Promise<unknown> =>
  result.is === "broken" ? Promise.race([child.ended, sleep(5000, undefined, { ref: false })]) : nextTurn();

function callError(
  name: string,
  method: string,
  result: Exclude<GrpcCallResult, { is: "answer" }>,
  supervisor: PluginSupervisor,
): PluginError {
  switch (result.is) {
    case "status":
      return pluginError(
        name,
        "failed",
        `The ${method} call returned the gRPC status ${result.status}.${supervisor.formatOutput(result.details)}`,
        result.status,
      );
    case "too_large":
      return protocolError(
        name,
        `The plug-in's ${method} response is ${Math.ceil(result.bytes / mebibyte)} MiB, but the limit is ${maxResponseBytes / mebibyte} MiB.`,
      );
    case "malformed":
      return protocolError(
        name,
        `The plug-in's ${method} response is not a single uncompressed gRPC message.`,
      );
    case "broken":
      return protocolError(name, `The plug-in aborted the ${method} call without a gRPC status.`);
  }
}
