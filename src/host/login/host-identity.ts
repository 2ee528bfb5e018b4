/** @module Builds the key under which Conn3x records anything about a host. */

import { hash } from "node:crypto";
import { memoize } from "../../values/memoize.ts";
import { getPath, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { Session } from "../ssh/index.ts";
import { getEndpoint, type SshEndpoint } from "./endpoint.ts";

/**
 * Returns the key of a host, such as `192.0.2.5:22 through 192.0.2.1:22`. It ignores the SSH user but includes the route,
 * because two private networks can use the same address.
 *
 * @param host a session, or an `ssh` block. Only a session reflects the provider's defaults and `ssh_config`, so keys
 *   from the two sources must not be mixed.
 * @returns undefined if the block has no address, or if its address or port is not known yet
 */
export function getHostIdentity(host: Pick<Session, "login">): string;
export function getHostIdentity(host: Value | undefined): string | undefined;
export function getHostIdentity(host: Pick<Session, "login"> | Value | undefined): string | undefined {
  return host && ("login" in host ? identifyLogin(host.login) : identifyBlock(host));
}

const identifyLogin = memoize((login: Session["login"]): string =>
  formatRoute(
    [login, ...(login.bastions ?? [])].map(({ address, port = 22 }) => `${address}:${port}`),
    login.proxyJump,
    login.execCommand?.join(" ") ?? login.proxyCommand,
  ),
);

const identifyBlock = memoize((ssh: Value): string | undefined => {
  const read = (name: string) => getPath(ssh, at(name))?.data ?? null;
  const [endpoint, bastions] = [getEndpoint(ssh), read("bastion")];
  const jumpHosts = isElements(bastions) ? bastions.flatMap((bastion) => getEndpoint(bastion) ?? []) : [];
  const words = read("exec_command");
  const command = isElements(words) ? words.map(({ data }) => data).join(" ") : read("proxy_command");
  return endpoint && formatRoute([endpoint, ...jumpHosts], read("proxy_jump"), command);
});

function formatRoute(endpoints: readonly SshEndpoint[], proxyJump: unknown, proxyCommand: unknown): string {
  const route = endpoints.join(" through ");
  if (endpoints.length > 1) return route;
  if (isEnabled(proxyJump)) return `${route} through ${proxyJump}`;
  if (!isEnabled(proxyCommand)) return route;
  // The command may contain a token, and keys appear in messages.
  return `${route} through proxy ${hash("sha256", proxyCommand).slice(0, 12)}`;
}

const isEnabled = (setting: unknown): setting is string =>
  typeof setting === "string" && setting.toLowerCase() !== "none";
