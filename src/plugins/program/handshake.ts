/**
 * @module Parses the handshake, which is the first line that a plug-in prints. Its format is
 * `conn3x|PROTOCOL|VERSION|unix|PATH` or
 * `conn3x|PROTOCOL|VERSION|tcp|127.0.0.1:PORT`, optionally followed by `|VARIABLE,VARIABLE`.
 */
import { dirname, resolve } from "node:path";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { PluginLaunchOptions } from "./launch-options.ts";
import { pluginError, protocolError } from "./plugin-error.ts";

export const protocolVersion = "1";

export type PluginListenAddress =
  { readonly path: string } | { readonly host: string; readonly port: number };

export interface ParsedPluginHandshake {
  /** The version of the plug-in itself, as opposed to the protocol version. */
  readonly version: string;
  readonly address: PluginListenAddress;
  /** The names of the environment variables that the plug-in needs, in sorted order. */
  readonly variables: readonly string[];
}

/**
 * Parses and validates a plug-in's handshake line.
 *
 * @param directory the plug-in's private working directory
 * @throws PluginError if the format, a version or the address is invalid
 */
export function parseHandshake(
  line: string,
  { name, version: pinned }: Pick<PluginLaunchOptions, "name" | "version">,
  directory: string,
): ParsedPluginHandshake {
  const [, protocol] = /^conn3x\|(\d+)\|/.exec(line) ?? [];
  if (protocol !== undefined && protocol !== protocolVersion)
    throw pluginError(
      name,
      "uses an unsupported protocol version",
      `The plug-in uses protocol version ${protocol}, but this release of Conn3x uses version ${protocolVersion}. Upgrade either the plug-in or Conn3x, whichever uses the older protocol.`,
    );
  const [, version, network, endpoint = "", declared] =
    /^conn3x\|\d+\|([\w.+-]{1,64})\|(unix|tcp)\|([^|\r]+)(?:\|(\w+(?:,\w+)*)?)?\r?$/.exec(line) ?? [];
  if (version === undefined)
    throw protocolError(
      name,
      `The first line of output must be a handshake such as "conn3x|${protocolVersion}|1.0.0|unix|plugin.sock", but it is ${quoted(line.slice(0, 200))}. Plug-ins must write logs to standard error.`,
    );
  if (pinned !== undefined && version !== pinned)
    throw pluginError(
      name,
      "does not match the version in the lock file",
      `The plug-in reports version ${version}, but the lock file requires version ${pinned}. If you trust the plug-in, run "conn3x init -upgrade".`,
    );
  const address =
    network === "unix" ? parseSocketAddress(endpoint, directory) : parseLoopbackAddress(endpoint);
  if (address === undefined)
    throw protocolError(
      name,
      `The plug-in listens on ${quoted(endpoint)}, but it must use a socket in its working directory or a port on 127.0.0.1 or [::1].`,
    );
  return { version, address, variables: declared?.split(",").sort() ?? [] };
}

function parseSocketAddress(endpoint: string, directory: string): PluginListenAddress | undefined {
  const path = resolve(directory, endpoint);
  return dirname(path) === directory ? { path } : undefined;
}

function parseLoopbackAddress(endpoint: string): PluginListenAddress | undefined {
  const [, v4, v6, digits] = /^(?:(127\.0\.0\.1)|\[(::1)\]):(\d+)$/.exec(endpoint) ?? [];
  const [host, port] = [v4 ?? v6, Number(digits)];
  return host !== undefined && port > 0 && port < 65536 ? { host, port } : undefined;
}
