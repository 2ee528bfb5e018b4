/**
 * @module Builds the route to a host. It ignores the SSH user but includes the jump path, because two private networks
 * can use the same address.
 */

import { hash } from "node:crypto";
import type { DeclaredRoute, Route } from "../../values/host-identifiers.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import type { Session } from "../ssh/index.ts";
import { getEndpoint, type SshEndpoint } from "./endpoint.ts";

/** Returns the route of a session. */
export const getRoute = ({ login }: Pick<Session, "login">): Route => readLogin(login);

/** Returns the route that an `ssh` block states, or undefined if it has no address or its address or port is not known yet. */
export const getDeclaredRoute = (ssh: Value | undefined): DeclaredRoute | undefined => ssh && readBlock(ssh);

const readLogin = memoize((login: Session["login"]): Route => {
  const endpoints = [login, ...(login.bastions ?? [])].map(({ address, port = 22 }) => `${address}:${port}`);
  return formatRoute(endpoints, login.proxyJump, login.execCommand?.join(" ") ?? login.proxyCommand) as Route;
});

const readBlock = memoize((ssh: Value): DeclaredRoute | undefined => {
  const endpoint = getEndpoint(ssh);
  if (endpoint === undefined) return undefined;
  const read = (name: string) => getPath(ssh, at(name))?.data ?? null;
  const bastions = read("bastion");
  const jumpHosts = isElements(bastions) ? bastions.flatMap((bastion) => getEndpoint(bastion) ?? []) : [];
  const words = read("exec_command");
  const command = isElements(words) ? words.map(({ data }) => data).join(" ") : read("proxy_command");
  return formatRoute([endpoint, ...jumpHosts], read("proxy_jump"), command) as DeclaredRoute;
});

function formatRoute(endpoints: readonly SshEndpoint[], proxyJump: unknown, proxyCommand: unknown): string {
  const route = endpoints.join(" through ");
  if (endpoints.length > 1) return route;
  if (isEnabled(proxyJump)) return `${route} through ${proxyJump}`;
  if (!isEnabled(proxyCommand)) return route;
  // The command may contain a token, and routes appear in messages.
  return `${route} through proxy ${hash("sha256", proxyCommand).slice(0, 12)}`;
}

const isEnabled = (setting: unknown): setting is string =>
  typeof setting === "string" && setting.toLowerCase() !== "none";
