/** @module Parses lists of jump hosts in the syntax of `ssh -J` and ProxyJump. */
import { HostError } from "../host-error.ts";
import { checkHostName, checkUserName } from "./check-names.ts";
import type { Bastion, SshLoginSettings } from "./login.ts";

/**
 * Parses a comma-separated list of jump hosts. Returns an empty list for undefined or `none`.
 * @throws HostError with code `login_settings` if an entry is malformed or has an unsafe name
 */
export function parseJumpHosts(login: SshLoginSettings, text: string | undefined): readonly Bastion[] {
  if (text === undefined || text.toLowerCase() === "none") return [];
  return text.split(",").map((word) => parseJumpHost(login, word.trim()));
}

/** Parses a jump host of the form `[user@]host[:port]`, with an optional `ssh://` prefix. */
function parseJumpHost(login: SshLoginSettings, word: string): Bastion {
  const [, user, bracketed, plain, port] =
    /^(?:ssh:\/\/)?(?:(.+)@)?(?:\[([^\]]+)\]|([^:@/]+))(?::(\d+))?\/?$/.exec(word) ?? [];
  const address = bracketed ?? plain;
  if (address === undefined) {
    throw new HostError(
      "login_settings",
      login.host,
      `${JSON.stringify(word)} is not a valid jump host`,
      "Use the form [user@]host[:port], and separate multiple jump hosts with commas.",
    );
  }
  checkHostName(login, "the name of a jump host", address);
  if (user) checkUserName(login, "the user of a jump host", user);
  return { address, ...(user && { user }), ...(port && { port: Number(port) }) };
}
