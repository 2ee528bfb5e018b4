/**
 * @module Implements the startup handshake between OpenTofu and the provider. OpenTofu passes its parameters in
 * environment variables, and the provider replies with one line on stdout. To use a provider that is already running,
 * OpenTofu reads `TF_REATTACH_PROVIDERS` instead.
 * Source: the plugin protocol of OpenTofu and go-plugin's documentation of its handshake.
 */
import type { Certificate } from "../../src/platform/grpc/certificate.ts";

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

/** The connection parameters that OpenTofu or Terraform passes to the provider in environment variables. */
export interface PluginHandshake {
  /** The certificate that the client will present, or undefined if the client does not use TLS. */
  readonly clientCertificatePem: string | undefined;
  /** The directory in which the socket must be created, if the client specifies one. */
  readonly socketDirectory: string | undefined;
  /**
   * Whether OpenTofu supports this provider's protocol version. If it does not, OpenTofu reports the mismatch itself
   * after the handshake.
   */
  readonly compatible: boolean;
}

/**
 * Reads the plugin handshake parameters from the environment. Returns undefined if the process was not started by
 * OpenTofu or Terraform.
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

/** Formats the go-plugin handshake line, from which OpenTofu reads the provider's socket path and TLS certificate. */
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
 * Builds the `TF_REATTACH_PROVIDERS` value that makes OpenTofu connect to an already running provider, without TLS.
 *
 * @param pid the provider's process ID, which OpenTofu monitors to detect that the provider has exited
 * @param addresses the source addresses for which OpenTofu uses the provider
 */
export function reattachVariable(
  socketPath: string,
  pid = process.pid,
  addresses: readonly string[] = [providerAddress],
): string {
  const connection = {
    Protocol: "grpc",
    ProtocolVersion: protocolVersion,
    Pid: pid,
    // This flag prevents OpenTofu from terminating the provider process.
    Test: true,
    Addr: { Network: "unix", String: socketPath },
  };
  return JSON.stringify(Object.fromEntries(addresses.map((address) => [address, connection])));
}
