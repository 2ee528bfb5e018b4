/**
 * @module The life of a provider process that OpenTofu started: handshake, serving, and an end that leaves nothing
 * behind.
 */
import type { Provider } from "../src/core/index.ts";
import { formatStackTrace } from "../src/diagnostics/internal-error.ts";
import { systemErrorText } from "../src/diagnostics/system-error.ts";
import { type Certificate, selfSignedCertificate } from "../src/platform/grpc/certificate.ts";
import { createSocketDirectory, type SocketDirectory } from "../src/platform/grpc/socket.ts";
import { type Handshake, handshakeLine, protocolVersion, readHandshake } from "./handshake.ts";
import { createLog } from "./log.ts";
import { type ProviderServer, serve } from "./serve.ts";
import { createUncaughtErrorGuard } from "./uncaught-error-guard.ts";

export interface ProviderProcessOptions {
  /** Makes the provider; called after the handshake, which need not wait for it. */
  readonly openProvider: () => Provider | Promise<Provider>;
  /** Returns the version for the message that a user sees after starting the program by hand. */
  readonly loadVersion: () => Promise<string>;
}

/** go-plugin kills a process that has not ended two seconds after it was asked to. */
const shutdownTimeoutMs = 1500;
/** How often it is looked whether OpenTofu is still there, in milliseconds. */
const parentCheckIntervalMs = 2000;

/** Runs until OpenTofu asks the process to end; then the process exits. */
export async function runProviderProcess({
  openProvider,
  loadVersion,
}: ProviderProcessOptions): Promise<void> {
  const handshake = readHandshake(process.env);
  if (handshake === undefined) {
    process.stderr.write(directRunMessage(await loadVersion()));
    process.exitCode = 1;
    return;
  }
  // When OpenTofu is gone, nobody reads, and that must not end us before we have cleaned up.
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
  const faults = createUncaughtErrorGuard();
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
    // Shown to the user as it is, unlike what is on stderr.
    process.stdout.write(`The Conn3x provider failed to listen on a socket: ${systemErrorText(error)}\n`);
    end(1);
  }
}

function tlsOptions(handshake: Handshake, certificate: Certificate | undefined) {
  const { clientCertificatePem } = handshake;
  if (clientCertificatePem === undefined || certificate === undefined) return {};
  return { tls: { certificate, clientCertificatePem } };
}

/** Ends the process in order: connections first, then the socket. What takes too long is left. */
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
  // ^C goes to the whole process group. OpenTofu then asks us to stop, and what is in flight must be able to end.
  process.on("SIGINT", () => undefined);
  // Statuses as a shell gives them: 128 and the signal's number.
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
