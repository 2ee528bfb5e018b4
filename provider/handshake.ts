/**
 * @module The handshake between OpenTofu and a provider process. The engine passes environment variables, and the
 * provider responds with one line on stdout. A provider that is already running is announced in `TF_REATTACH_PROVIDERS`
 * instead.
 * Source: the plugin protocol of OpenTofu and go-plugin's documentation of its handshake.
 */
import type { Certificate } from "../src/platform/grpc/certificate.ts";

/**
 * The go-plugin "magic cookie": an environment variable that OpenTofu sets when it starts a provider. It is missing if
 * a user runs the executable by hand. The value is not secret.
 */
export const magicCookie = {
  name: "TF_PLUGIN_MAGIC_COOKIE",
  value: "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
} as const;

/** The major version of the plugin protocol. Minor versions are not negotiated. */
export const protocolVersion = 6;
/** The format version of the handshake line. */
const handshakeVersion = 1;

/** The connection parameters that the engine passes in environment variables. */
export interface PluginHandshake {
  /** The certificate that the client will present, or undefined if the client does not use TLS. */
  readonly clientCertificatePem: string | undefined;
  /** The directory in which the socket must be created, if the client specifies one. */
  readonly socketDirectory: string | undefined;
  /**
   * Whether the client supports this provider's protocol version. If not, the client reports the error after reading
   * the handshake line.
   */
  readonly compatible: boolean;
}

/**
 * Reads the handshake parameters from the environment. Returns undefined if the process was not started by an engine.
 */
export function readHandshake(environment: NodeJS.ProcessEnv): PluginHandshake | undefined {
  if (environment[magicCookie.name] !== magicCookie.value) return undefined;
  const versions = (environment.PLUGIN_PROTOCOL_VERSIONS ?? "").split(",").map(Number);
  return {
    clientCertificatePem: environment.PLUGIN_CLIENT_CERT || undefined,
    socketDirectory: environment.PLUGIN_UNIX_SOCKET_DIR || undefined,
    compatible: versions.includes(protocolVersion),
  };
}

/** Formats the line that gives the client the socket path and the server certificate to expect. */
export function handshakeLine(socketPath: string, certificate: Certificate | undefined): string {
  const encoded = certificate?.der.toString("base64").replace(/=+$/, "") ?? "";
  return `${handshakeVersion}|${protocolVersion}|unix|${socketPath}|grpc|${encoded}\n`;
}

/**
 * The provider's source address. It includes the registry host so that OpenTofu and Terraform can use each other's
 * state files.
 */
export const providerAddress = "registry.opentofu.org/conn3x/conn3x";

/**
 * Returns the value of `TF_REATTACH_PROVIDERS` that attaches an engine to a socket opened by `serve` without TLS.
 *
 * @param pid the ID of the serving process, which OpenTofu monitors to detect that the provider has exited
 */
export function reattachVariable(socketPath: string, pid = process.pid): string {
  return JSON.stringify({
    [providerAddress]: {
      Protocol: "grpc",
      ProtocolVersion: protocolVersion,
      Pid: pid,
      // This flag prevents OpenTofu from terminating the provider process.
      Test: true,
      Addr: { Network: "unix", String: socketPath },
    },
  });
}
