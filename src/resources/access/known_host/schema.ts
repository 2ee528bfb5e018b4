/**
 * @module Settings of `conn3x_known_host`.
 */

import { bool, canonicalHostName, isSameSet, onRemove, partPresence, string } from "../../framework/index.ts";
import { validatePublicKeys } from "../shared/openssh/public-key.ts";
import { locationSettings } from "../shared/openssh/ssh-file.ts";
import { parseHostKeys } from "./edit.ts";

export const systemFile = "/etc/ssh/ssh_known_hosts";

function validateHostName(name: string): string | undefined {
  if (/^[^:[]+:\d+$|\]:22$/.test(name))
    return 'must use the format that ssh looks up: "[host]:2222" for a custom port, or only the host name for port 22';
  const canonical = canonicalHostName(name);
  // Allow a plain number such as `1234`. It is more likely a HostKeyAlias than an IP address, and ssh does not
  // normalise aliases.
  if (canonical !== name.toLowerCase() && !/^\d+$/.test(name))
    return `must be written as "${canonical}", because ssh looks up an address in its canonical form`;
  return /^[\w.:%*?[\]-]+$/.test(name) ? undefined : "must be a single host name, address or pattern";
}

export type KnownHostSettings = typeof knownHostSettings;

export const knownHostSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name or address of the remote host, or a pattern. For a port other than 22, use the form `[name]:2222`.",
    check: validateHostName,
    equivalent: (a, b) => a.toLowerCase() === b.toLowerCase(),
  }),
  key: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "All public keys of the remote host, one per line, in the format of a `.pub` file or of `ssh-keyscan` output. Prefix a key with `@cert-authority` if it signs the host's certificate. Any other keys for this name are removed. Required unless `state` is `absent`.",
    check: (text) =>
      validatePublicKeys(text) ??
      (/^\s*@(?!cert-authority\s)/m.test(text)
        ? "must not contain a marker other than @cert-authority"
        : undefined),
    equivalent: (a, b) => isSameSet(parseHostKeys(a), parseHostKeys(b)),
  }),
  state: partPresence("all keys for this name are removed."),
  hash: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to hash the host name in new entries, as `HashKnownHosts` does. Defaults to `false`.",
  }),
  ...locationSettings("known_hosts", systemFile),
  on_remove: onRemove,
};
