/** @module Expands `%` tokens and `${…}` variables (ssh_config(5), TOKENS and ENVIRONMENT VARIABLES). */
import { hash } from "node:crypto";
import { hostname } from "node:os";

/** The values that `ssh_config` tokens expand to. */
export interface SshConfigTokenValues {
  /** The host name as the user specified it. */
  readonly originalHost: string;
  /** The name or address to connect to. */
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly localUser: string;
  readonly home: string;
  readonly hostKeyAlias?: string | undefined;
  /** The value of `ProxyJump`, if it applies. */
  readonly jump?: string | undefined;
}

/** Expands the `%` tokens in a string. Unknown tokens are left unchanged. */
export function expandTokens(text: string, values: SshConfigTokenValues): string {
  return text.replace(/%(.)/gs, (token, letter: string) => resolveToken(letter, values) ?? token);
}

function resolveToken(letter: string, values: SshConfigTokenValues): string | undefined {
  switch (letter) {
    case "%":
      return "%";
    case "h":
      return values.host;
    case "n":
      return values.originalHost;
    case "p":
      return String(values.port);
    case "r":
      return values.user;
    case "u":
      return values.localUser;
    case "d":
      return values.home;
    case "k":
      return values.hostKeyAlias ?? values.originalHost;
    case "l":
      return hostname();
    case "L":
      return hostname().split(".")[0]!;
    case "i":
      return String(process.getuid?.() ?? 0);
    case "j":
      return values.jump ?? "";
    case "C":
      return hash("sha1", `${hostname()}${values.host}${values.port}${values.user}${values.jump ?? ""}`);
    default:
      return undefined;
  }
}

/**
 * Expands environment variables, then `~`, then tokens in an `ssh_config` path. Returns undefined if a variable is not
 * set.
 */
export function expandPath(text: string, values: SshConfigTokenValues): string | undefined {
  let missing = false;
  const path = text.replace(/\$\{([^}]*)\}/g, (_, name: string) => {
    const value = process.env[name];
    missing ||= value === undefined;
    return value ?? "";
  });
  if (missing) return undefined;
  return expandTokens(expandTilde(path, { ...values, home: values.home.replaceAll("%", "%%") }), values);
}

/**
 * Expands a leading `~` or `~USER` to the home directory, if USER is the current local user. Paths with other user
 * names are left unchanged, because Node.js cannot look up their home directories.
 */
export const expandTilde = (
  path: string,
  { localUser, home }: Pick<SshConfigTokenValues, "localUser" | "home">,
): string => path.replace(/^~([^/]*)/, (prefix, user) => (user === "" || user === localUser ? home : prefix));
