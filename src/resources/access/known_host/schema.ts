/**
 * @module Settings of `conn3x_known_host`.
 */

import { bool, canonicalHostName, onRemove, partPresence, sameSet, string } from "../../framework/index.ts";
import { badKeys } from "../shared/openssh/public-key.ts";
import { locationSettings } from "../shared/openssh/ssh-file.ts";
import { wantedKeys } from "./edit.ts";

export const systemFile = "/etc/ssh/ssh_known_hosts";

function badName(name: string): string | undefined {
  if (/^[^:[]+:\d+$|\]:22$/.test(name))
    return 'must be written as ssh looks it up: "[host]:2222" with a port, and the name alone for port 22';
  const canonical = canonicalHostName(name);
  // A single number is more likely a HostKeyAlias, which ssh does not parse as an address.
  if (canonical !== name.toLowerCase() && !/^\d+$/.test(name))
    return `must be written as "${canonical}", because ssh looks up an address in its canonical form`;
  return /^[\w.:%*?[\]-]+$/.test(name) ? undefined : "must be one host name, address or pattern";
}

export type KnownHostSettings = typeof knownHostSettings;

export const knownHostSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Name or address of the other host, `[name]:2222` for another port than 22, or a pattern.",
    check: badName,
    equivalent: (a, b) => a.toLowerCase() === b.toLowerCase(),
  }),
  key: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "All its keys, one on each line, as a `.pub` file or `ssh-keyscan` has them; after `@cert-authority`, the key that signs its certificate. Other keys of that name are removed. Needed unless `state` is `absent`.",
    check: (text) =>
      badKeys(text) ??
      (/^\s*@(?!cert-authority\s)/m.test(text)
        ? "must have no other marker than @cert-authority"
        : undefined),
    equivalent: (a, b) => sameSet(wantedKeys(a), wantedKeys(b)),
  }),
  state: partPresence("all keys of that name are removed."),
  hash: bool({
    optional: true,
    hostEffect: false,
    description: "Whether new entries have the name hashed, as with `HashKnownHosts`. Default false.",
  }),
  ...locationSettings("known_hosts", systemFile),
  on_remove: onRemove,
};
