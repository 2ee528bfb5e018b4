/**
 * @module A running plug-in, whatever its role: the handshake, and calls with limits of time and size.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { type PemCertificate, selfSignedCertificate } from "../../platform/grpc/certificate.ts";
import { type CallResult, unaryCall } from "../../platform/grpc/client.ts";
import type { Method } from "../../platform/grpc/protobuf.ts";
import { type Child, startChild } from "./child.ts";
import { connectTo } from "./connection.ts";
import { type Handshake, parseHandshake, protocolVersion } from "./handshake.ts";
import { type Launch, withDeclared } from "./launch.ts";
import { decodeAnswer, methodName } from "./method.ts";
import { type PluginError, pluginError, protocolError } from "./plugin-error.ts";
import { Supervisor } from "./supervisor.ts";

/** What a plug-in says about itself in its first line. */
type Manifest = Omit<Handshake, "address">;

export interface PluginProcess {
  readonly pid: number;
  readonly manifest: Manifest;
  /** Calls may overlap; the time of each counts from when it is made. @throws PluginError */
  call<Request extends DescMessage, Response extends DescMessage>(
    method: Method<Request, Response>,
    request: NoInfer<MessageInitShape<Request>>,
  ): Promise<MessageShape<Response>>;
  /** The same with encoded messages. */
  send(path: string, request: Uint8Array): Promise<Uint8Array>;
  /** Ends it. Until then it keeps the event loop alive. */
  close(): Promise<void>;
}

const mebibyte = 2 ** 20;
const largestAnswer = 64 * mebibyte;

/** @throws PluginError; nothing is then left of it */
export const startPlugin = async (launch: Launch): Promise<PluginProcess> =>
  startPluginWith(launch, selfSignedCertificate());

/**
 * Starts a plug-in with a certificate that was created for it. The worker thread uses this function, so that its bundle does not
 * contain the X.509 library.
 *
 * @throws PluginError
 */
export async function startPluginWith(launch: Launch, certificate: PemCertificate): Promise<PluginProcess> {
  const { name } = launch;
  const child = await startChild(launch, {
    CONN3X_PLUGIN_PROTOCOLS: protocolVersion,
    CONN3X_PLUGIN_CERTIFICATE: certificate.certificatePem,
    CONN3X_PLUGIN_KEY: certificate.privateKeyPem,
  });
  const supervisor = new Supervisor(launch, child);
  const started = supervisor.watch("startup", async () => {
    const { address, ...manifest } = parseHandshake(await child.firstLine, launch, child.directory);
    supervisor.markStarted();
    return { manifest, session: await connectTo(name, address, certificate) };
  });
  const { manifest, session } = await started.catch(async (error: unknown) => {
    await child.end();
    throw error;
  });
  void child.ended.then(() => session.destroy());
  const send: PluginProcess["send"] = (path, request) =>
    supervisor.watch(methodName(path), async () => {
      supervisor.knowsValues ||= request.length > 0;
      const result = await unaryCall(session, path, request, largestAnswer);
      await causesNoticed(result, child);
      if (result.is === "answer") return result.message;
      throw callError(name, methodName(path), result, supervisor);
    });
  return {
    pid: child.pid,
    manifest,
    send,
    call: async (method, request) =>
      decodeAnswer(name, method, await send(method.path, method.request.encode(request))),
    close: child.end,
  };
}

/** Starts it without any variable that it would have to declare, and ends it. @throws PluginError */
export async function readManifest(launch: Launch): Promise<Manifest> {
  const { manifest, close } = await startPlugin(withDeclared(launch, []));
  await close();
  return manifest;
}

/** Lets the supervisor report first: output that came with the answer, or the crash behind a broken connection. */
const causesNoticed = (result: CallResult, child: Child): Promise<unknown> =>
  result.is === "broken" ? Promise.race([child.ended, sleep(5000, undefined, { ref: false })]) : nextTurn();

function callError(
  name: string,
  method: string,
  result: Exclude<CallResult, { is: "answer" }>,
  supervisor: Supervisor,
): PluginError {
  switch (result.is) {
    case "status":
      return pluginError(
        name,
        "failed",
        `The ${method} call returned the gRPC status ${result.status}.${supervisor.quote(result.details)}`,
        result.status,
      );
    case "too_large":
      return protocolError(
        name,
        `The plug-in's ${method} response is ${Math.ceil(result.bytes / mebibyte)} MiB, but the limit is ${largestAnswer / mebibyte} MiB.`,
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
