/**
 * @module Manages the lifecycle of the provider process. It performs the handshake with OpenTofu, serves requests and
 * cleans up on exit.
 */
import type { Provider } from "../../src/core/index.ts";
import { formatStackTrace } from "../../src/diagnostics/internal-error.ts";
import { systemErrorText } from "../../src/diagnostics/system-error.ts";
import { type Certificate, selfSignedCertificate } from "../../src/platform/grpc/certificate.ts";
import { createSocketDirectory, type SocketDirectory } from "../../src/platform/grpc/socket.ts";
import { handshakeLine, type PluginHandshake, protocolVersion, readHandshake } from "./handshake.ts";
import { createLog } from "./log.ts";
import { type ProviderServer, serve } from "./serve.ts";
import { createUncaughtErrorHandler } from "./uncaught-error-handler.ts";

/**
 * The time limit for a graceful shutdown, in milliseconds. go-plugin kills a process two seconds after its shutdown
 * request.
 */
const shutdownTimeoutMs = 1500;
/** The interval between checks that the parent process is still running, in milliseconds. */
const parentCheckIntervalMs = 2000;

/**
 * Starts serving the plugin protocol. The process keeps running until the engine requests a shutdown or exits.
 *
 * @param openProvider creates the provider. It is called after the handshake, so it does not delay startup.
 */
export async function runProviderProcess(openProvider: () => Provider | Promise<Provider>): Promise<void> {
  const handshake = readHandshake(process.env);
  if (handshake === undefined) {
    // A static import would have to go through `src/core/index.ts`, which loads every resource type.
    const { version } = await import("../../src/core/version.ts");
    process.stderr.write(directRunMessage(version));
    process.exitCode = 1;
    return;
  }
  // Ignore write errors on stdout and stderr. They occur once OpenTofu has exited, and would otherwise crash the
  // provider before it can clean up.
  process.stdout.on("error", () => undefined);
  process.stderr.on("error", () => undefined);
  const log = createLog(process.env, (line) => process.stderr.write(line));
  if (!handshake.compatible) {
    log(
      "error",
      `the engine does not support version ${protocolVersion} of the plugin protocol; upgrade OpenTofu or Terraform`,
    );
  }
  let socketDirectory: SocketDirectory | undefined;
  let serving: ProviderServer | undefined;
  const end = createShutdown(
    () => socketDirectory,
    () => serving,
  );
  exitOnSignalOrParentExit(end);
  const faults = createUncaughtErrorHandler();
  const onFault = (error: unknown): void => {
    log("error", "uncaught error", { error: formatStackTrace(error) });
    faults.raise(error);
  };
  process.on("uncaughtException", onFault);
  process.on("unhandledRejection", onFault);

  try {
    const certificate = handshake.clientCertificatePem === undefined ? undefined : selfSignedCertificate();
    socketDirectory = await createSocketDirectory(handshake.socketDirectory);
    serving = await serve({
      openProvider,
      socketPath: socketDirectory.path,
      ...tlsOptions(handshake, certificate),
      log,
      faults,
      onShutdown: () => end(0),
    });
    process.stdout.write(handshakeLine(socketDirectory.path, certificate));
  } catch (error) {
    // Write the error to stdout, because OpenTofu shows a failed provider's stdout to the user but hides its stderr.
    process.stdout.write(`The Conn3x provider failed to listen on a socket: ${systemErrorText(error)}\n`);
    end(1);
  }
}

function tlsOptions(handshake: PluginHandshake, certificate: Certificate | undefined) {
  const { clientCertificatePem } = handshake;
  if (clientCertificatePem === undefined || certificate === undefined) return {};
  return { tls: { certificate, clientCertificatePem } };
}

/**
 * Returns a function that closes the connections, removes the socket and exits the process. It stops waiting for
 * connections after a timeout.
 */
function createShutdown(
  socketDirectory: () => SocketDirectory | undefined,
  serving: () => ProviderServer | undefined,
): (status: number) => void {
  let ending = false;
  process.on("exit", () => socketDirectory()?.remove());
  return (status) => {
    if (ending) return;
    ending = true;
    setTimeout(() => process.exit(status), shutdownTimeoutMs);
    void Promise.resolve(serving()?.close()).finally(() => process.exit(status));
  };
}

function exitOnSignalOrParentExit(end: (status: number) => void): void {
  // Ignore SIGINT, which Ctrl-C sends to the whole process group. OpenTofu sends a stop request instead, which lets
  // running operations finish cleanly.
  process.on("SIGINT", () => undefined);
  // The exit statuses follow the shell convention of 128 plus the signal number.
  process.on("SIGTERM", () => end(143));
  process.on("SIGHUP", () => end(129));
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid !== parent) end(1);
  }, parentCheckIntervalMs);
  timer.unref();
}

const directRunMessage = (version: string): string => `\
This is the Conn3x provider for OpenTofu and Terraform, version ${version}. It is not meant to be
run directly. OpenTofu and Terraform start it when a configuration uses a conn3x resource.
To plan and apply circuits, use the conn3x command. Run "conn3x help" for details.
`;
