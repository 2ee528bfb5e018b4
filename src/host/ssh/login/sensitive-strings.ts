/**
 * @module Finds the sensitive values in login settings that are not secrets themselves, such as the address or proxy command.
 */
import { shortestHidden } from "../../../diagnostics/hidden-texts.ts";
import { secretParts } from "../../../values/secrets/secret-registry.ts";
import type { Login } from "./login.ts";

/** An ssh_config(5) token such as `%h`, or a character that separates shell words, option values or `user@host:port`. */
const separator = /%.|[\s"'`$\\|&;<>()[\]=,:@]/;

/**
 * Returns the strings that must be masked in messages about a login. A secret in `proxy_command` or `proxy_jump` is split
 * before a program sees it, so each of its words is included too.
 */
export function sensitiveStrings(login: Login): readonly string[] {
  const settings = [login, ...(login.bastions ?? [])].flatMap((hop) => Object.values(hop));
  const parsed = [login.proxyCommand, login.proxyJump];
  const words = secretParts(parsed.filter(isString)).flatMap((secret) => secret.split(separator));
  return [
    ...secretParts(settings.filter(isString)),
    ...words.filter(({ length }) => length >= shortestHidden),
  ];
}

const isString = (value: unknown): value is string => typeof value === "string";
