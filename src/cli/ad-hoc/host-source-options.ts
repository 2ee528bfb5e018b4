/** @module Declares the options that give a command such as `conn3x run` its hosts and their logins. */
import type { OptionSpec, ParsedOptions } from "../command-line/option.ts";
import { flag } from "../command-line/shared-options.ts";

/** Splits `[USER@]ADDRESS[:PORT]` as in the URIs of ssh(1). An IPv6 address needs brackets if a port follows. */
export function parseDestination(text: string) {
  const [, user, bracketed, plain, port] =
    /^(?:(.+)@)?(?:\[([^\]]+)\]|([^:@]+|[\da-f]*:[\da-f]*:[\da-f:.]*))(?::(\d{1,5}))?$/i.exec(text) ?? [];
  const address = bracketed ?? plain;
  return address === undefined
    ? undefined
    : { address, port: port === undefined ? undefined : Number(port), user };
}

/** Splits a value of `-host` at commas and white space, so that it can be the content of a file with one host per line. */
export const splitDestinations = (text: string): readonly string[] => text.match(/[^\s,]+/g) ?? [];

function checkDestinations(text: string): string | undefined {
  const destinations = splitDestinations(text);
  if (destinations.length === 0) return "must name at least one host";
  const invalid = destinations.find((one) => parseDestination(one) === undefined);
  return invalid && `must list hosts in the form [USER@]ADDRESS[:PORT], not "${invalid}"`;
}

export const keyFileOptions = [
  {
    kind: "value",
    name: "private-key",
    value: "FILE",
    description: "Private key to log in with (default: the keys that ssh would use)",
  },
  {
    kind: "value",
    name: "known-hosts",
    value: "FILE",
    description: "File that contains the host keys (default ~/.ssh/known_hosts)",
  },
] as const satisfies readonly OptionSpec[];

export const hostSourceOptions = [
  {
    kind: "list",
    name: "circuit",
    value: "NAME",
    description: "Select only the hosts of this circuit. Can be repeated",
  },
  {
    kind: "list",
    name: "host",
    value: "HOSTS",
    description:
      "Use these hosts instead of the configuration. Each is [USER@]ADDRESS[:PORT] or an alias from ~/.ssh/config. Separate them with commas",
    check: checkDestinations,
  },
  {
    kind: "value",
    name: "inventory",
    value: "PATH",
    description: "Use the hosts of this Ansible inventory instead of the configuration",
  },
  {
    kind: "value",
    name: "vault-password-file",
    value: "FILE",
    description: "File that contains the Ansible Vault password of the inventory",
  },
  {
    kind: "value",
    name: "user",
    value: "NAME",
    description: "User to log in as, unless the host names one (default: the user that ssh would use)",
  },
  ...keyFileOptions,
  flag(
    "become",
    "Use sudo, or the host's become settings. With -host or -inventory, only access, health, freeze and unfreeze do so by default",
  ),
] as const satisfies readonly OptionSpec[];

export type HostSourceOption = (typeof hostSourceOptions)[number];

/** Checks whether the hosts come from the command line. The command then has no state and no history. */
export const hasCommandLineHosts = (options: ParsedOptions<HostSourceOption>): boolean =>
  options.list("host").length > 0 || options.value("inventory") !== undefined;
